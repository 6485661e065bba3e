// The *testnet supervisor* runs in the background process of one testnet on this machine. It starts and stops all nodes
// through their handles, and writes the testnet's record. Requests of other processes arrive through control.ts.

import type { ActionOptions, NodeAction, ProcessAct } from '../../api/control/node-action.ts'
import { mergeJumps, type TimeJumps } from '../../api/control/time-jumps.ts'
import { crashesOf } from '../../api/observing/node-exit.ts'
import { followsChain } from '../../api/testnet/roles.ts'
import { required } from '../../foundation/required.ts'
import { AttachedNode } from '../attached/node.ts'
import { LocalError } from '../errors.ts'
import type { NodeSite } from '../site.ts'
import { cannotRunError, notReadyError } from '../start/start-failure.ts'
import { keepFromNowOn } from '../state/own-folder.ts'
import { identityOf } from '../state/process-identity.ts'
import {
  cannotRun,
  type NodeRecord,
  requiredNodes,
  restoresFailure,
  type TestnetRecord,
  writeRecord,
} from '../state/record.ts'
import { LocalNode } from './local-node.ts'

/** The record is written at most once in this time. */
const WRITE_INTERVAL_MS = 100
/** Interval at which log sizes and the readiness of nodes are checked. */
const POLL_MS = 2_000
/** At most this many nodes start at the same time. The next starts when one is ready or has failed. */
const MAX_STARTING = 32

export interface TestnetSupervisorOptions {
  readonly folder: string
  readonly record: TestnetRecord
  readonly site: NodeSite
  /** Called after every change of a node. */
  readonly onChange?: (record: TestnetRecord) => void
  /** Called for problems that stop nothing, for example when the record cannot be written. */
  readonly warn: (message: string) => void
}

const hasCrashed = (node: NodeRecord): boolean => node.state === 'waiting' || crashesOf(node).length > 0

export class TestnetSupervisor {
  readonly #options: TestnetSupervisorOptions
  readonly #nodes: Map<string, LocalNode | AttachedNode>
  #base: TestnetRecord
  #writeTimer: NodeJS.Timeout | undefined
  #pollTimer: NodeJS.Timeout | undefined
  #waiters = new Set<() => void>()
  #queue: (LocalNode | AttachedNode)[] = []
  #stopping: Promise<void> | undefined
  /** True when a node has been ready, so that there is a chain. */
  #wasReady = false

  constructor(options: TestnetSupervisorOptions) {
    this.#options = options
    const identity = identityOf(process.pid) ?? ''
    this.#base = { ...options.record, phase: 'starting', supervisor: { pid: process.pid, identity } }
    const { folder, site } = options
    const nodes = options.record.nodes.map(record => {
      const own = { folder, record, onChange: () => this.#changed() }
      if (record.origin) return site.attach?.(own) ?? new AttachedNode(own)
      return new LocalNode({ ...own, connect: reports => site.handle(record, reports) })
    })
    this.#nodes = new Map(nodes.map(node => [node.record.name, node]))
  }

  get record(): TestnetRecord {
    return { ...this.#base, nodes: [...this.#nodes.values()].map(node => node.record) }
  }

  /** Stores the identities that the nodes have reported. */
  setIdentities(testnet: unknown, nodes: readonly { readonly name: string; readonly peerId: string }[]): void {
    this.#base = { ...this.#base, testnet }
    for (const { name, peerId } of nodes) required(this.#nodes.get(name), 'node', name).record.peerId = peerId
  }

  /**
   * Starts all nodes that do not join later. Throws LocalError, before it starts any, when the record cannot
   * be written.
   */
  start(): void {
    writeRecord(this.#options.folder, this.record)
    this.#queue = [...this.#nodes.values()].filter(({ record }) => !record.joins)
    this.#startNext()
    this.#pollTimer = setInterval(() => {
      // A log that could not be truncated is truncated the next time.
      for (const node of this.#nodes.values()) node.poll().catch(() => {})
    }, POLL_MS)
  }

  /** Starts a node that joins later. */
  join(name: string): void {
    const node = this.#nodes.get(name)
    if (!node?.record.joins || this.#stopping || this.#queue.includes(node)) return
    this.#queue.push(node)
    this.#startNext()
  }

  /**
   * Resolves when each of the `requiredNodes` is ready or cannot run. If the testnet was restored from a failure, its
   * nodes may crash again or never become ready. Unless `needsAll` is set, the wait then also ends without an error
   * when they have crashed or the time is up.
   * @throws LocalError with the code `node-failed` if no node can run, or with `needsAll` as soon as one cannot. The
   * code is `not-ready` after `timeoutMs`, and `interrupted` if the signal aborts or `stop` is called.
   */
  async ready(timeoutMs: number, signal: AbortSignal, needsAll = false): Promise<void> {
    const deadline = Date.now() + timeoutMs
    for (;;) {
      const nodes = requiredNodes(this.record).flatMap(({ name }) => this.#nodes.get(name) ?? [])
      if (signal.aborted || this.#stopping) throw new LocalError('interrupted', 'interrupted', 'run it again')
      // A dormant twin is ready although it has not tried to start its client.
      const working = nodes.filter(({ record }) => followsChain(record))
      const failed = nodes.find(({ record }) => cannotRun(record))
      if (failed && (needsAll || working.every(({ record }) => cannotRun(record))))
        throw cannotRunError(this.#base.name, failed.record, failed.output())
      const late = nodes.flatMap(({ record, hasStarted }) => (hasStarted || cannotRun(record) ? [] : record))
      if (late.length === 0) break
      if (!needsAll && restoresFailure(this.#base) && (Date.now() >= deadline || late.every(hasCrashed))) break
      if (Date.now() >= deadline) throw notReadyError(late, nodes.length, timeoutMs)
      await this.#nextChange(Math.min(1_000, deadline - Date.now()), signal)
    }
    this.#base = { ...this.#base, phase: 'running' }
    this.#options.site.markReady()
    this.#changed()
    // The next command may read the record as soon as `trellis up --detach` has returned.
    this.#write()
  }

  /**
   * Acts on a node.
   * @throws If there is no such node, or the action is not possible.
   */
  async act(name: string, action: NodeAction, options: ActionOptions): Promise<ProcessAct> {
    const node = this.#nodes.get(name)
    if (node === undefined)
      throw new LocalError('not-found', `${this.#base.name} has no node ${name}`, 'see `trellis nodes`')
    if (this.#stopping) throw new LocalError('interrupted', `${this.#base.name} is being taken down`, 'start it again')
    if (action === 'store-jumps') this.#recordJumps(options.jumps)
    return await node.act(action, options)
  }

  /**
   * Sends the testnet's earlier clock jumps to all nodes, because a new or restored node does not know them. Call it
   * before `start`.
   */
  async bringJumps(): Promise<void> {
    const { timeJumps: jumps } = this.#base
    if (jumps) await Promise.all(this.#nodes.values().map(node => node.act('store-jumps', { jumps })))
  }

  #recordJumps(jumps: TimeJumps): void {
    this.#base = { ...this.#base, timeJumps: mergeJumps(this.#base.timeJumps, jumps) }
    this.#changed()
  }

  /** Ends all nodes; `force` does not wait for a clean end. Resolves when all processes have ended. */
  stop(force = false): Promise<void> {
    this.#queue = []
    this.#base = { ...this.#base, phase: 'stopping' }
    const ends = Promise.all([...this.#nodes.values()].map(node => node.stop(force)))
    this.#stopping ??= ends.then(() => {
      clearInterval(this.#pollTimer)
      clearTimeout(this.#writeTimer)
      this.#writeTimer = undefined
    })
    this.#changed()
    return this.#stopping
  }

  /** Reacts to any change of the record: starts queued nodes, tells the listeners, and schedules a write. */
  #changed(): void {
    if (!this.#wasReady && this.record.nodes.some(node => node.state === 'ready' && followsChain(node))) {
      this.#wasReady = true
      // Restored data are kept only after they have been checked.
      if (!this.#base.restored) keepFromNowOn(this.#options.folder)
    }
    this.#startNext()
    this.#options.onChange?.(this.record)
    for (const wake of this.#waiters) wake()
    this.#writeTimer ??= setTimeout(() => {
      this.#writeTimer = undefined
      this.#write()
    }, WRITE_INTERVAL_MS)
  }

  #startNext(): void {
    const starting = [...this.#nodes.values()].filter(node => node.record.state === 'starting').length
    for (const node of this.#queue.splice(0, Math.max(0, MAX_STARTING - starting))) node.start()
  }

  #write(): void {
    try {
      writeRecord(this.#options.folder, this.record)
    } catch (error) {
      this.#options.warn(`the state of ${this.#base.name} could not be written: ${(error as Error).message}`)
    }
  }

  /** Resolves at the next change of the record, at the timeout, or when the signal aborts. */
  #nextChange(timeoutMs: number, signal: AbortSignal): Promise<void> {
    return new Promise(resolve => {
      const wake = (): void => {
        clearTimeout(timer)
        this.#waiters.delete(wake)
        signal.removeEventListener('abort', wake)
        resolve()
      }
      const timer = setTimeout(wake, Math.max(1, timeoutMs))
      this.#waiters.add(wake)
      signal.addEventListener('abort', wake)
    })
  }
}
