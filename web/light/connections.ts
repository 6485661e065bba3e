// The connections of the light node. The page keeps them for it, because workers have no WebRTC.
import type { BrowserConnection, ConnectionEnd } from '../../node/browsers/connection.ts'
import { type Method, type RequestFailed, RequestRefused } from '../../node/port/stack.ts'
import type { PageSocket } from '../command/socket.ts'
import type { FollowedChain, WholeAnswer, WorkerEnd } from './messages.ts'
import { relayedConnection } from './relay.ts'

/** This is twice the largest block, which is enough because a light node asks for one body at a time. */
const MAX_ANSWER_BYTES = 16 * 1024 * 1024

/** The connections, by the names of nodes. The light node limits their number (sources.ts). */
export class NodeConnections {
  readonly #socket: PageSocket
  readonly #open = new Map<string, BrowserConnection>()
  #isStopped = false

  constructor(socket: PageSocket) {
    this.#socket = socket
  }

  /** Connects to a node. If that fails, it rejects with an error that gives the reason. */
  async connect(node: string, chain: FollowedChain, worker: WorkerEnd): Promise<void> {
    const connection = await this.#dial(node, {
      ...chain,
      async *onRequest(method, bytes) {
        if (method !== 'status') throw new RequestRefused('unknown', 'a browser serves only its status')
        yield* await worker.answerStatus(node, bytes)
      },
    })
    if (this.#isStopped) return connection.close()
    this.#open.set(node, connection)
    void connection.closed.then(async () => {
      if (this.#open.get(node) === connection) await worker.disconnected(node).catch(() => {})
    })
  }

  async request(node: string, method: Method, bytes: Uint8Array, timeoutMs: number): Promise<WholeAnswer> {
    const connection = this.#open.get(node)
    if (!connection) return { code: 'closed', message: 'it is not connected' }
    const frames: Uint8Array[] = []
    let length = 0
    try {
      for await (const frame of connection.request(method, bytes, { timeoutMs })) {
        length += frame.length
        if (length > MAX_ANSWER_BYTES) return { code: 'oversized', message: 'its answer is too long' }
        frames.push(frame)
      }
      return { frames }
    } catch (error) {
      // `instanceof` would not work, because the error may come from the bundle that dials, which has its own copy of
      // the class.
      const { name, code, message } = error as RequestFailed
      return { code: name === 'RequestFailed' ? code : 'closed', message }
    }
  }

  disconnect(node: string): void {
    this.#open.get(node)?.close()
    this.#open.delete(node)
  }

  stop(): void {
    this.#isStopped = true
    for (const node of this.#open.keys()) this.disconnect(node)
  }

  async #dial(node: string, end: ConnectionEnd): Promise<BrowserConnection> {
    const { ask, greeting } = this.#socket
    if (greeting.transport === 'relay') return relayedConnection(ask, node, end.maxBlockBytes)
    const { dialFromBrowser } = await import('../../node/browsers/dial.ts')
    return await dialFromBrowser(await ask({ kind: 'listen', node }), end)
  }
}
