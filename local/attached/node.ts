// A node that already runs, in the place of a supervised one. Its observer runs in the supervisor's own process.

import { UNKNOWN_PID } from '../../api/observation.ts'
import type { ProcessAct } from '../../chaos/target/target.ts'
import type { AttachedObserver } from '../../clients/observer/attached-observer.ts'
import type { ObservedNode } from '../../clients/observer/observed-node.ts'
import type { RunningServer } from '../../foundation/http-listener.ts'
import { pause } from '../../foundation/pause.ts'
import { Log } from '../../runtime/observe/log.ts'
import type { NodeAction } from '../../runtime/supervisor/supervised-process.ts'
import type { NodeRecord } from '../record.ts'
import { nodeConfigFile, readJson } from '../state-folder.ts'
import type { SupervisedNodeOptions } from '../supervised-node.ts'

const STATE_EVERY_MS = 250

type AttachedNodeOptions = Pick<SupervisedNodeOptions, 'folder' | 'record' | 'onChange'>

export class AttachedNode {
  readonly #options: AttachedNodeOptions
  readonly #stopped = new AbortController()
  #attached: AttachedObserver | undefined
  #observing: Promise<void> | undefined
  record: NodeRecord

  constructor(options: AttachedNodeOptions) {
    this.#options = options
    this.record = options.record
  }

  get hasStarted(): boolean {
    return this.record.state === 'ready'
  }

  output(): string[] {
    return []
  }

  /** Begins to observe the node. Never throws: errors are in the record. */
  start(): void {
    this.#setState('starting')
    this.#observing = this.#observe().then(
      () => this.#setState('stopped'),
      (error: Error) => this.#setState('failed', error.message),
    )
  }

  /** Ends the observation, and leaves the node alone. */
  async stop(): Promise<void> {
    this.#stopped.abort()
    await this.#observing
  }

  /** Confirms a kill or a pause that a command of the user has made. @throws Error when the node still answers */
  async act(action: NodeAction): Promise<ProcessAct> {
    if (await this.#attached?.confirmSilence(action !== 'pause')) return { pid: UNKNOWN_PID }
    throw new Error('the node still answers')
  }

  /** It has no log and no limits to check. */
  async poll(): Promise<void> {}

  async #observe(): Promise<void> {
    // The supervisors of other testnets need none of these modules.
    const { AttachedObserver } = await import('../../clients/observer/attached-observer.ts')
    const { loadApi } = await import('../../clients/families/readers.ts')
    const { startPublicServer } = await import('../../runtime/http/public.ts')
    const { startAdminServer } = await import('../../runtime/http/admin.ts')
    const { walletRoutes } = await import('../../clients/observer/wallet-routes.ts')
    const { commandsUntil } = await import('./configs.ts')
    const [{ name, address }, { signal }] = [this.record, this.#stopped]
    const config = readJson(nodeConfigFile(this.#options.folder, name)) as ObservedNode
    const log = new Log({ write: () => {} })
    const createApi = await loadApi(config.client)
    this.#attached = new AttachedObserver({ config, log, createApi, node: commandsUntil(signal) })
    const { view, metrics, events } = this.#attached.observer
    const routes = walletRoutes(this.#attached.observer.wallet())
    // A request that the node fails to answer is reported to its sender.
    const place = { host: address.host, onDefect: () => {} }
    const servers: RunningServer[] = []
    try {
      const shown = { view, metrics, events: { events, startedAt: Date.now() } }
      servers.push(await startPublicServer({ ...place, ...shown, port: address.http }))
      servers.push(await startAdminServer({ ...place, routes, port: address.admin }))
      for (; !signal.aborted; await pause(STATE_EVERY_MS, signal)) {
        const problem = view.problem()
        if (view.ready()) this.#setState('ready')
        else if (problem !== undefined) this.#setState('unable', problem)
        else if (this.record.state !== 'starting') this.#setState('silent', view.waitsFor())
        else if (view.storeFailure()) this.#setState('unable', view.storeFailure())
      }
    } finally {
      await Promise.all(servers.map(server => server.close()))
      this.#attached.stop()
    }
  }

  #setState(state: NodeRecord['state'], reason?: string): void {
    if (state === this.record.state && reason === this.record.reason) return
    this.record = { ...this.record, state, reason }
    this.#options.onChange()
  }
}
