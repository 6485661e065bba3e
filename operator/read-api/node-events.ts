// Follows the events of nodes while there are listeners, with one stream for each node however many listen.

import type { NodeEvent } from '../../api/observation.ts'
import { NodeStream } from '../../chaos/target/node-stream.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type { ReadSource, TestnetName } from './source.ts'

/** Nodes followed at the same time, for all listeners together. */
const MAX_FOLLOWED_NODES = 512
/** A mesh event of a node with all the peers it may have takes a quarter of it. */
const MAX_EVENT_CHARS = 64 * 1024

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

  /** Returns the function that ends it. @throws HttpError 503 when too many nodes are followed */
  listen(of: TestnetName, nodes: readonly string[], listener: Listener): () => void {
    const keys = nodes.map(node => ({ node, key: `${of.namespace}/${of.name}/${node}` }))
    const added = keys.filter(({ key }) => !this.#followed.has(key)).length
    if (this.#followed.size + added > MAX_FOLLOWED_NODES)
      throw new HttpError('busy', `the events of ${this.#followed.size} nodes are being followed; ask for fewer nodes`)
    for (const { node, key } of keys)
      this.#followed.getOrInsertComputed(key, () => this.#follow(of, node)).listeners.add(listener)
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

  #follow(of: TestnetName, node: string): Subscription {
    const [listeners, stop, source] = [new Set<Listener>(), new AbortController(), this.#source]
    const endpoint = {
      get statusUrl() {
        return source.nodes(of)?.find(({ name }) => name === node)?.url ?? ''
      },
    }
    const onEvent = (event: NodeEvent): void => {
      for (const listener of listeners) listener(node, event)
    }
    new NodeStream(endpoint, { signal: stop.signal, onEvent, maxMessageChars: MAX_EVENT_CHARS })
    return { listeners, stop }
  }
}
