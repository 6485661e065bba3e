// One node of a testnet on this machine: its record, its log file and its readiness.

import type { ActionOptions, NodeAction, ProcessAct } from '../../api/control/node-action.ts'
import { readJsonLogLine } from '../../api/observing/json-log.ts'
import { hasEndedByItself } from '../../api/observing/node-exit.ts'
import { joinText } from '../../api/testnet/join-time.ts'
import { isService } from '../../api/testnet/roles.ts'
import { pause } from '../../foundation/async/pause.ts'
import { MAX_NODE_LOG_BYTES } from '../../runtime/observe/log-rotation.ts'
import { type Readiness, readyPollMs } from '../../runtime/readiness.ts'
import type { ProcessStatus } from '../../runtime/supervisor/node-supervisor.ts'
import { fromSystemError } from '../errors.ts'
import { boundLog, tailLog } from '../state/log-file.ts'
import { identityOf } from '../state/process-identity.ts'
import { MAX_RECORDED_EXITS, type NodeRecord } from '../state/record.ts'
import { nodeDataFolder, nodeLogFile } from '../state/state-folder.ts'
import type { NodeReports, SupervisedHandle } from './node-handle.ts'

/** The record shows what a starting node waits for only after this time, because a healthy client answers sooner. */
const USUAL_WAIT_MS = 3_000
/** The output of a start is looked for in this many last lines of the log. */
const OUTPUT_LINES = 2_000
/**
 * After a crash, a node must stay ready for this long. An old status file can make a client look ready until its next
 * crash.
 */
const RECOVERED_AFTER_MS = 3_000

export interface LocalNodeOptions {
  readonly folder: string
  readonly record: NodeRecord
  readonly connect: (reports: NodeReports) => SupervisedHandle
  readonly onChange: () => void
}

/** Returns the last lines of a node's log after this position, without those of Trellis. */
export const programOutput = (folder: string, name: string, from = 0): string[] =>
  tailLog(nodeLogFile(folder, name), OUTPUT_LINES, from).filter(line => readJsonLogLine(line)?.fields.node !== name)

/**
 * Keeps the record of a node that Trellis has started, from the reports of its handle and from polling its readiness.
 */
export class LocalNode {
  readonly #options: LocalNodeOptions
  #record: NodeRecord
  readonly #process: SupervisedHandle
  /** The last report of the node supervisor. The answer to a request that was sent before it is out of date. */
  #status: ProcessStatus | undefined
  /** When it last became ready. */
  #readyAt = 0
  /** The size of the log when the process started. Earlier lines are from earlier processes. */
  #logStart = 0

  constructor(options: LocalNodeOptions) {
    this.#options = options
    const { joins } = options.record
    const state = joins ? 'not-joined' : 'stopped'
    this.#record = { ...options.record, state, process: null, reason: joins && joinText(joins) }
    this.#process = options.connect({
      status: (status, logStart) => this.#setStatus(status, logStart),
      programs: programs => this.#status && this.#update({ programs }),
      container: facts => this.#update(facts),
      exits: exits => {
        this.#record = { ...this.#record, exits: [...(this.#record.exits ?? []), ...exits].slice(-MAX_RECORDED_EXITS) }
      },
    })
  }

  get record(): NodeRecord {
    return this.#record
  }

  /** Whether it is ready, and no recent crash puts that in doubt. */
  get hasStarted(): boolean {
    if (this.#record.state === 'finished') return true
    return (
      this.#record.state === 'ready' && (!this.#status?.hasCrashed || Date.now() - this.#readyAt >= RECOVERED_AFTER_MS)
    )
  }

  /** Returns what its program has printed since its last start. */
  output(): string[] {
    return programOutput(this.#options.folder, this.#record.name, this.#logStart)
  }

  /** Starts the process unless it is running. Never throws: errors are in the record. */
  start(): void {
    // From now on it counts as joined, even if it fails.
    this.#record = { ...this.#record, joins: undefined }
    this.#process.start()
  }

  /**
   * Ends the process by SIGTERM, and after its grace period (or at once with `force`) by SIGKILL. Resolves when it
   * has ended.
   */
  async stop(force = false): Promise<void> {
    await this.#process.stop(force)
    // The status is cleared here, because no end is reported if the process of the sidecars has died.
    this.#status = undefined
  }

  /**
   * Resolves when the action is done, with the process that it ended or paused; `start`, `revive` and `restart` do not
   * wait until the node is ready. Killing a killed node or pausing a paused one only changes the end. Throws when the
   * data folder cannot be changed as requested.
   */
  async act(action: NodeAction, options: ActionOptions = {}): Promise<ProcessAct> {
    if (this.#record.joins && action !== 'store-jumps')
      throw new Error(`${this.#record.name} has not joined yet: it ${this.#record.reason}`)
    const noteEnd = options.byHand && action === 'restart' ? this.#noteManualRestart(options.wipe) : undefined
    try {
      return await this.#process.act(action, options)
    } catch (error) {
      throw fromSystemError(error, nodeDataFolder(this.#options.folder, this.#record.name))
    } finally {
      noteEnd?.()
    }
  }

  /** Records a restart before a runner can see its effects. Returns the function that records its end. */
  #noteManualRestart(wipe = false): () => void {
    const restart = { from: Date.now(), to: null as number | null, wipe }
    this.#update({ manualRestarts: [...(this.#record.manualRestarts ?? []), restart].slice(-MAX_RECORDED_EXITS) })
    return () => {
      restart.to = Date.now()
      this.#options.onChange()
    }
  }

  /** Limits the size of the log file and the memory, and checks whether a ready node still is. Call it periodically. */
  async poll(): Promise<void> {
    const status = this.#status
    const { name, state, limits } = this.#record
    // The writer of a log rotates it without losing lines. This limit is for one that does not, such as an older build.
    boundLog(nodeLogFile(this.#options.folder, name), 4 * MAX_NODE_LOG_BYTES)
    if (limits?.memory !== undefined) await this.#process.limitMemory(limits.memory)
    if (state !== 'ready' && state !== 'unable') return
    const found = await this.#process.readiness()
    if (this.#status === status && this.#record.state === state && found?.state !== state) this.#setReadiness(found)
  }

  /** Puts a report of the node supervisor into the record, and begins to poll the readiness of a started process. */
  #setStatus(status: ProcessStatus, logStart: number): void {
    this.#status = status
    this.#logStart = logStart
    const { state, reason, pid } = status
    const identity = pid && identityOf(pid)
    const process = pid && identity ? { pid, identity } : null
    const restarts = this.#options.record.restarts + status.restarts
    const isFinished = state === 'stopped' && isService(this.#record) && hasEndedByItself(this.#record.exits ?? [])
    this.#update({
      state: state === 'running' ? 'starting' : isFinished ? 'finished' : state,
      reason,
      restarts,
      process,
      release: status.build?.release,
    })
    if (state === 'running') void this.#watchReady(status)
  }

  /** Polls a starting node until it is ready or unable, or until a newer status replaces this one. */
  async #watchReady(status: ProcessStatus): Promise<void> {
    const isStarting = (): boolean => this.#status === status && this.#record.state === 'starting'
    const began = performance.now()
    let waitsSince: number | undefined
    while (isStarting()) {
      const found = await this.#process.readiness()
      if (isStarting()) this.#setReadiness(found)
      const reason = found?.state === 'starting' ? found.waitsFor : undefined
      waitsSince = reason === undefined ? undefined : (waitsSince ?? performance.now())
      const isLasting = waitsSince !== undefined && performance.now() - waitsSince >= USUAL_WAIT_MS
      if (isLasting && isStarting() && reason !== this.#record.reason) this.#update({ reason })
      await pause(readyPollMs(performance.now() - began))
    }
  }

  #setReadiness(found: Readiness | undefined): void {
    if (found?.state === 'ready') {
      this.#readyAt = Date.now()
      this.#update({ state: 'ready', reason: undefined })
    }
    if (found?.state === 'unable') this.#update({ state: 'unable', reason: found.reason })
  }

  #update(change: Partial<NodeRecord>): void {
    this.#record = { ...this.#record, ...change }
    this.#options.onChange()
  }
}
