// Follows the events of nodes while there are listeners, with one stream for each node however many listen.

import type { NodeEvent } from '../../api/observation.ts'
import { exponentialDelayMs } from '../../foundation/backoff.ts'
import { pause } from '../../foundation/pause.ts'
import { followEvents } from './node-http.ts'
import { ReadError } from './read-error.ts'
import type { ReadSource, TestnetName } from './source.ts'

/** Nodes followed at the same time, for all listeners together. */
const MAX_FOLLOWED_NODES = 512
const backoff = { baseMs: 500, maxMs: 10_000 }

type Listener = (node: string, event: NodeEvent) => void

interface Subscription {
  readonly listeners: Set<Listener>
  readonly stop: AbortController
}

export class NodeEvents {
  readonly #source: ReadSource
  readonly #followed = new Map<string, Subscription>()

  constructor(source: ReadSource) {
    this.#source = source
  }

  /** Returns the function that ends it. @throws ReadError 503 when too many nodes are followed */
  listen(of: TestnetName, nodes: readonly string[], listener: Listener): () => void {
    const keys = nodes.map(node => ({ node, key: `${of.namespace}/${of.name}/${node}` }))
    const added = keys.filter(({ key }) => !this.#followed.has(key)).length
    if (this.#followed.size + added > MAX_FOLLOWED_NODES)
      throw new ReadError(503, `the events of ${this.#followed.size} nodes are being followed`, 'ask for fewer nodes')
    for (const { node, key } of keys) {
      const followed = this.#followed.get(key) ?? this.#follow(of, node, key)
      followed.listeners.add(listener)
    }
    return () => {
      for (const { key } of keys) {
        const followed = this.#followed.get(key)
        followed?.listeners.delete(listener)
        if (followed?.listeners.size === 0) {
          followed.stop.abort()
          this.#followed.delete(key)
        }
      }
    }
  }

  #follow(of: TestnetName, node: string, key: string): Subscription {
    const followed: Subscription = { listeners: new Set(), stop: new AbortController() }
    this.#followed.set(key, followed)
    void this.#run(of, node, followed)
    return followed
  }

  async #run(of: TestnetName, node: string, { listeners, stop }: Subscription): Promise<void> {
    let failures = 0
    while (!stop.signal.aborted) {
      // Looked up for each attempt, because a replaced pod has another address.
      const url = this.#source.nodes(of)?.find(({ name }) => name === node)?.url
      if (url)
        await followEvents(url, stop.signal, event => {
          failures = 0
          for (const listener of listeners) listener(node, event)
        })
      await pause(exponentialDelayMs(backoff, ++failures), stop.signal)
    }
  }
}
