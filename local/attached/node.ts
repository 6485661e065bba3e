// A node that somebody else has started. It takes the place of a `LocalNode`, but has no node supervisor and no
// sidecar. Its observer runs in the process of the testnet supervisor.

import type { ActionOptions, NodeAction, ProcessAct } from '../../api/control/node-action.ts'
import { UNKNOWN_PID } from '../../api/observing/observation.ts'
import type { AttachedObserver } from '../../clients/observer/attached-observer.ts'
import type { ObservedNode } from '../../clients/observer/observed-node.ts'
import { pause } from '../../foundation/async/pause.ts'
import { readNodeConfig } from '../state/node-config.ts'
import type { NodeRecord } from '../state/record.ts'
import type { LocalNodeOptions } from '../supervisor/local-node.ts'

const STATE_EVERY_MS = 250

export type AttachedNodeOptions = Pick<LocalNodeOptions, 'folder' | 'record' | 'onChange'>

/** Observes a node that somebody else has started, and keeps its state in its record. */
export class AttachedNode {
  readonly #options: AttachedNodeOptions
  readonly #stopped = new AbortController()
  protected attached: AttachedObserver | undefined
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

  /**
   * Confirms a kill or a pause that a command of the user has made.
   * @throws Error if the node still answers.
   */
  async act(action: NodeAction, _options?: ActionOptions): Promise<ProcessAct> {
    if (await this.attached?.confirmSilence(action !== 'pause')) return { pid: UNKNOWN_PID }
    throw new Error('the node still answers')
  }

  /** Does nothing, because such a node has no log and no limits to check. */
  async poll(): Promise<void> {}

  /** Lets a subclass act once the observer runs. */
  protected onObserving(): void {}

  /** Lets a subclass report the state and its reason, if it knows them from another source than the node's answers. */
  protected knownState(): [NodeRecord['state'], (string | undefined)?] | undefined {
    return undefined
  }

  protected update(change: Partial<NodeRecord>): void {
    this.record = { ...this.record, ...change }
    this.#options.onChange()
  }

  /** Starts the observer, and copies the node's state into its record until `stop`. */
  async #observe(): Promise<void> {
    // These modules are loaded on demand, because other testnets do not need them.
    const { serveAttached } = await import('../../clients/observer/listed/serve.ts')
    const { name, address } = this.record
    const { signal } = this.#stopped
    const config = readNodeConfig(this.#options.folder, name) as ObservedNode
    const { attached, close } = await serveAttached(config, address)
    this.attached = attached
    const { view } = attached.observer
    try {
      this.onObserving()
      for (; !signal.aborted; await pause(STATE_EVERY_MS, signal)) {
        const problem = view.problem()
        const known = this.knownState()
        if (known) this.#setState(...known)
        else if (view.ready()) this.#setState('ready')
        else if (problem !== undefined) this.#setState('unable', problem)
        else if (this.record.state !== 'starting') this.#setState('silent', view.waitsFor())
        else if (view.storeFailure()) this.#setState('unable', view.storeFailure())
      }
    } finally {
      await close()
    }
  }

  #setState(state: NodeRecord['state'], reason?: string): void {
    if (state !== this.record.state || reason !== this.record.reason) this.update({ state, reason })
  }
}
