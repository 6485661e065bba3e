// Starts the web worker that runs the page's light node, and serves the worker's calls in the page.
import { ConnectionLost, connectRpc, type RpcConnection } from '../../foundation/rpc/connection.ts'
import { webWorkerChannel } from '../../foundation/rpc/web-channels.ts'
import type { PageSocket } from '../command/socket.ts'
import type { LookupItem } from '../model/lookup.ts'
import { NodeConnections } from './connections.ts'
import type { LightState, PageEnd, ShownTestnet, WorkerEnd } from './messages.ts'

export class LightHandle {
  /** The page keeps this up to date. The worker polls it, to learn which nodes to follow and which blocks to verify. */
  shown: ShownTestnet = { nodes: [], blocks: [] }
  readonly #connections: NodeConnections
  readonly #onState: (state: LightState) => void
  readonly #node: RpcConnection<WorkerEnd>

  constructor(socket: PageSocket, onState: (state: LightState) => void) {
    this.#onState = onState
    this.#connections = new NodeConnections(socket)
    const worker = new Worker('/light.js', { type: 'module' })
    worker.onerror = ({ message }) => this.stop(message ?? 'its program could not be loaded')
    const page: PageEnd = {
      genesis: () => socket.ask({ kind: 'genesis' }),
      isRelayed: async () => socket.greeting.transport === 'relay',
      shown: async () => this.shown,
      report: status => onState({ kind: 'running', status }),
      failed: reason => this.stop(reason),
      declined: () => this.#end({ kind: 'absent' }),
      connect: (node, chain) => this.#connections.connect(node, chain, this.#node.call),
      request: (...request) => this.#connections.request(...request),
      disconnect: node => this.#connections.disconnect(node),
    }
    this.#node = connectRpc(webWorkerChannel(worker), page)
  }

  /**
   * Resolves with the proven item. It resolves with undefined if there is no proof, as when the light node does
   * not run.
   */
  prove(query: string | number): Promise<LookupItem | undefined> {
    return this.#node.call
      .prove(query)
      .catch(error => (error instanceof ConnectionLost ? undefined : Promise.reject(error)))
  }

  stop(reason: string): void {
    this.#end({ kind: 'stopped', reason })
  }

  #end(state: LightState): void {
    this.#node.close()
    this.#connections.stop()
    this.#onState(state)
  }
}
