// The page's end of the worker that runs the light node.
import { expose } from 'comlink'
import type { LookupItem } from '../model/lookup.ts'
import type { PageSocket } from '../socket.ts'
import { NodeConnections } from './connections.ts'
import type { LightState, PageEnd, ShownTestnet, WorkerEnd } from './messages.ts'

export class LightHandle {
  shown: ShownTestnet = { nodes: [], blocks: [] }
  readonly #worker = new Worker('/light.js', { type: 'module' })
  readonly #stopped = Promise.withResolvers<undefined>()
  readonly #connections: NodeConnections
  readonly #onState: (state: LightState) => void
  #node: WorkerEnd | undefined

  constructor(socket: PageSocket, onState: (state: LightState) => void) {
    this.#onState = onState
    this.#connections = new NodeConnections(socket)
    this.#worker.onerror = ({ message }) => this.stop(message ?? 'its program could not be loaded')
    const page: PageEnd = {
      genesis: () => socket.ask({ kind: 'genesis' }),
      isRelayed: async () => socket.greeting.transport === 'relay',
      shown: async () => this.shown,
      started: node => {
        this.#node = node
      },
      report: status => onState({ kind: 'running', status }),
      failed: reason => this.stop(reason),
      declined: () => this.#end({ kind: 'absent' }),
      connect: (node, chain) => this.#connections.connect(node, chain, this.#node!),
      request: (...request) => this.#connections.request(...request),
      disconnect: node => this.#connections.disconnect(node),
    }
    expose(page, this.#worker)
  }

  /** Undefined without a proof, as when the light node does not run. */
  prove(query: string | number): Promise<LookupItem | undefined> {
    return Promise.race([this.#stopped.promise, this.#node?.prove(query)])
  }

  stop(reason: string): void {
    this.#end({ kind: 'stopped', reason })
  }

  #end(state: LightState): void {
    this.#worker.terminate()
    this.#connections.stop()
    this.#stopped.resolve(undefined)
    this.#onState(state)
  }
}
