// Watches nodes for the operator, the supervisor of one machine, the commands and the dashboard (ADR 9). The watcher
// keeps one stream to a node while anybody listens to its events, and then gets the node's statuses over that stream
// too. It keeps no connection to other nodes.
import pLimit from 'p-limit'
import type { NodeEvent, NodeStatus } from '../../api/observing/observation.ts'
import { MAX_STATUS_BYTES } from '../../api/observing/read-node.ts'
import { requestText } from '../../foundation/net/http-request.ts'
import { truncated } from '../../foundation/text/truncated.ts'
import { NodeClient, NodeRefused } from './node-client.ts'

/**
 * These limit the concurrent requests. The limit for one round keeps silent nodes from delaying the rounds of other
 * testnets.
 */
export const MAX_STATUS_REQUESTS = { ofRound: 64, inAll: 512 }
const MAX_STREAMS = 512
/**
 * A mesh event of a node with the maximum number of peers takes a quarter of this limit. A status that exceeds the
 * limit is fetched with a separate request.
 */
const MAX_MESSAGE_CHARS = 64 * 1_024
const MAX_ERROR_CHARS = 512
const BAD_ANSWER = 502

export interface PollTarget {
  readonly name: string
  readonly host: string
  readonly port: number
}

/** The result of the last request for a status. `at` is its time in milliseconds since the epoch. */
export interface StatusAnswer {
  readonly at: number
  /** This is undefined if the node did not answer, and `error` then says why. */
  readonly status: NodeStatus | undefined
  readonly error?: string
  /** Present when `error` is a mistake in the adapter of a client, which names the field and the fix. */
  readonly isMistake?: true
}

export interface AskOptions {
  /** The node must belong to the testnet with this name. */
  readonly testnet: string
  /** The answer keeps at most this many of the node's recent blocks. */
  readonly maxRecent: number
  readonly withinMs: number
}

type Listener = (node: string, event: NodeEvent) => void

/** Watches the nodes of several testnets. In its methods, `key` identifies the testnet. */
export class NodeWatcher {
  readonly #followed = new Map<string, ReturnType<typeof follow>>()
  readonly #limit = pLimit(MAX_STATUS_REQUESTS.inAll)

  /**
   * Passes the events of the nodes to the listener. Returns a function that stops listening, or undefined if the
   * watcher would need more than `MAX_STREAMS` streams.
   */
  listen(key: string, nodes: readonly string[], urlOf: (node: string) => string, listener: Listener) {
    const ids = new Map(nodes.map(node => [`${key}/${node}`, node]))
    if (new Set(ids.keys()).union(this.#followed).size > MAX_STREAMS) return undefined
    for (const [id, node] of ids)
      this.#followed.getOrInsertComputed(id, () => follow(clientOf(node, urlOf))).listeners.add(listener)
    return (): void => {
      for (const id of ids.keys()) {
        const followed = this.#followed.get(id)
        if (!followed?.listeners.delete(listener) || followed.listeners.size > 0) continue
        followed.stop.abort()
        this.#followed.delete(id)
      }
    }
  }

  /**
   * Requests the status of each target, and returns the answers by name. A target is left out if its request was still
   * queued when `leftMs` reached zero.
   */
  async round(key: string, targets: readonly PollTarget[], options: AskOptions, leftMs = () => Infinity) {
    const ask = async (target: PollTarget): Promise<[string, StatusAnswer][]> => {
      const withinMs = Math.min(options.withinMs, leftMs())
      const client = this.#followed.get(`${key}/${target.name}`)?.client
      // The stream's client is used only if it has the target's address. After a pod was replaced, it may still have
      // the old one.
      const current = client?.endpoint.statusUrl === baseUrl(target) ? client : undefined
      return withinMs > 0 ? [[target.name, await askNode(target, { ...options, withinMs }, current)]] : []
    }
    const answers = await pLimit(MAX_STATUS_REQUESTS.ofRound).map(targets, target => this.#limit(ask, target))
    return new Map(answers.flat())
  }
}

/** Requests the status of one node, and never rejects. */
export async function askNode(
  target: PollTarget,
  { testnet, maxRecent, withinMs }: AskOptions,
  client = clientOf(target.name, () => baseUrl(target)),
): Promise<StatusAnswer> {
  try {
    const status = await client.status({ signal: new AbortController().signal, timeoutMs: withinMs })
    // The address of a deleted pod may be given to another one.
    if (status.testnet !== testnet || status.name !== target.name)
      throw new Error(`its address belongs to ${status.name} of testnet ${status.testnet}`)
    return { at: Date.now(), status: { ...status, recent: status.recent.slice(0, maxRecent) } }
  } catch (cause) {
    const isMistake = cause instanceof NodeRefused && cause.status === BAD_ANSWER
    const error = truncated((cause as Error).message, MAX_ERROR_CHARS)
    return { at: Date.now(), status: undefined, error, ...(isMistake && { isMistake }) }
  }
}

const baseUrl = ({ host, port }: PollTarget): string => `http://${host.includes(':') ? `[${host}]` : host}:${port}`

const clientOf = (name: string, urlOf: (node: string) => string): NodeClient =>
  new NodeClient({
    name,
    adminUrl: '',
    get statusUrl() {
      return urlOf(name)
    },
    // Thousands of idle connections between two rounds would cost more than they save.
    request: (url, options) => requestText(url, { ...options, agent: false, maxBytes: MAX_STATUS_BYTES }),
  })

/** Opens the stream of one node. Returns its listeners, which are empty at first, and the means to stop it. */
function follow(client: NodeClient) {
  const listeners = new Set<Listener>()
  const stop = new AbortController()
  const onEvent = (event: NodeEvent): void => {
    for (const listener of listeners) listener(client.name, event)
  }
  void client.follow({ signal: stop.signal, onEvent, maxMessageChars: MAX_MESSAGE_CHARS })
  return { client, listeners, stop }
}
