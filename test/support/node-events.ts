// Collects the events of all nodes of a network in one list, for a test or a benchmark. Their times can be compared,
// because the nodes share one machine's clock.
import { createParser } from 'eventsource-parser'
import type { NodeEvent } from '../../api/observing/observation.ts'
import type { Network, TestNode } from './network.ts'

interface HeardEvent {
  readonly node: string
  readonly event: NodeEvent
}

export class NodeEvents {
  readonly heard: HeardEvent[] = []
  readonly #stop = new AbortController()

  /** Follows nodes that run; resolves when every stream is open. */
  async follow(network: Network, kinds: string): Promise<void> {
    await Promise.all(
      network.running().map(async name => {
        const node = network.node(name)
        const response = await fetch(urlOf(node, kinds), { signal: this.#stop.signal })
        void this.#read(name, response)
      }),
    )
  }

  stop(): void {
    this.#stop.abort()
  }

  async #read(node: string, response: Response): Promise<void> {
    const parser = createParser({
      onEvent: ({ event, data }) => {
        if (event !== 'gap') this.heard.push({ node, event: JSON.parse(data) as NodeEvent })
      },
    })
    const decoder = new TextDecoder()
    try {
      for await (const chunk of response.body!) parser.feed(decoder.decode(chunk, { stream: true }))
    } catch (error) {
      if (!this.#stop.signal.aborted) throw error
    }
  }
}

function urlOf({ config: { listen } }: TestNode, kinds: string): string {
  return `http://${listen.host}:${listen.http}/v1/events?kinds=${kinds}`
}
