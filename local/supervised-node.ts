// One node of a testnet on this machine: its supervised process with its log file, its build, its readiness and its memory limit.

import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, fstatSync, openSync } from 'node:fs'
import type { FileLoss } from '../api/host-faults.ts'
import { joinText } from '../api/join-time.ts'
import { readJsonLogLine } from '../api/json-log.ts'
import { memoryBytes } from '../api/quantity.ts'
import type { ProcessAct } from '../chaos/target/target.ts'
import { pause } from '../foundation/pause.ts'
import { type TimeLapse, timeLapseEnvironment, toChainTime } from '../foundation/time-lapse.ts'
import { alarmAt } from '../runtime/supervisor/alarm.ts'
import { daemonMark, killDaemons } from '../runtime/supervisor/daemons.ts'
import { LAST_WORDS_LINES, SupervisedProcess, type SupervisedState } from '../runtime/supervisor/supervised-process.ts'
import { nodeEnvironment } from '../testnet/program.ts'
import { fromSystemError } from './errors.ts'
import { limitedMemoryBytes } from './limits.ts'
import { appendToLog, boundLog, tailLog } from './log-file.ts'
import type { Namespaces } from './network/namespaces.ts'
import { type OtherBuild, otherBuild } from './other-build.ts'
import { niceSession, withNice } from './priority.ts'
import { identityOf } from './process-identity.ts'
import { nativeTracer, sidecarEnvironment, withTracer } from './program.ts'
import { type Readiness, readinessOf, readyPollMs } from './readiness.ts'
import { MAX_RECORDED_EXITS, type NodeRecord } from './record.ts'
import { nodeConfigFile, nodeDataFolder, nodeFolder, nodeLogFile } from './state-folder.ts'
import { wakeAt } from './wake.ts'

/** A sound client answers within this time of opening its first port, so an earlier reason is not worth showing. */
const USUAL_WAIT_MS = 3_000
/** Last lines of the log in which the output of a start is searched. */
const OUTPUT_LINES = 2_000
/** A status file from before a crash makes a client look ready until its next one, so after a crash it must stay ready for so long. */
const RECOVERED_AFTER_MS = 3_000

/**
 * kill: SIGKILL; the node stays down until `start`, or `revive`, which only starts killed nodes. restart: clean end, then
 * start. restore: the same for a node that runs another build, which then runs its own. pause, resume: SIGSTOP, SIGCONT.
 * halt: a kill with a clean end.
 */
export const nodeActions = ['kill', 'halt', 'start', 'revive', 'restart', 'restore', 'pause', 'resume'] as const
export type NodeAction = (typeof nodeActions)[number]

export interface ActionOptions {
  /** When a kill, a pause or another build ends by itself, milliseconds since the epoch; without it, it ends only on request. */
  readonly until?: number | undefined
  /** The build that runs after a restart. */
  readonly build?: OtherBuild | undefined
  /** After a kill or a restart, the node starts without its chain (api/wipe.ts). */
  readonly wipe?: boolean | undefined
  /** What a kill does to the node's files. */
  readonly loss?: FileLoss | undefined
  /** True when a person wants the action, and no experiment. */
  readonly byHand?: boolean | undefined
}

export interface SupervisedNodeOptions {
  readonly folder: string
  readonly program: readonly string[]
  readonly record: NodeRecord
  /** Absent where nodes run in the namespaces of the machine. */
  readonly network?: Namespaces | undefined
  readonly timeLapse?: TimeLapse | undefined
  /** The nice value of the node's processes. */
  readonly nice: number
  /** Whether somebody still waits for the testnet to be ready. */
  readonly isStarting: () => boolean
  readonly onChange: () => void
}

export class SupervisedNode {
  readonly #options: SupervisedNodeOptions
  #record: NodeRecord
  readonly #process: SupervisedProcess
  /** Cancels the timer that ends another build. */
  #noRestore: () => void = () => {}
  /** The build that runs instead of the node's own, until it is restored. */
  #otherBuild: OtherBuild | undefined
  /** The build that an experiment left as the node's own. */
  #keptBuild: OtherBuild | undefined
  /** When it last became ready. */
  #readyAt = 0
  /** Size of the log when the process started: what is before it was written by others. */
  #logStart = 0

  constructor(options: SupervisedNodeOptions) {
    this.#options = options
    const { joins } = options.record
    const state = joins ? 'not-joined' : 'stopped'
    this.#record = { ...options.record, state, process: null, reason: joins && joinText(joins) }
    const { folder, network, timeLapse, isStarting } = options
    const { name, address, stopTimeoutMs = 0 } = options.record
    this.#process = new SupervisedProcess({
      dataDir: nodeDataFolder(folder, name),
      stopTimeoutMs,
      spawn: () => this.#spawn(),
      cleanUp: () => {
        if (address.client) killDaemons(nodeFolder(folder, name))
        this.#record = { ...this.#record, process: null }
      },
      lastLines: () => tailLog(nodeLogFile(folder, name), LAST_WORDS_LINES, this.#logStart),
      onState: (next, reason) => this.#setState(next, reason),
      onExits: (exits, at, askedBy) => {
        this.#record = { ...this.#record, exits: [...(this.#record.exits ?? []), ...exits].slice(-MAX_RECORDED_EXITS) }
        const asked = askedBy ? ` (the ${askedBy} had asked for its end)` : ''
        appendToLog(nodeLogFile(folder, name), toChainTime(timeLapse, at), `${name} ${exits[0]!.reason}${asked}`)
      },
      isStarting,
      isEnding: () => network?.isEnding === true,
      // In namespaces the node ends with its supervisor.
      ...(!network && { wakeAt }),
    })
  }

  get record(): NodeRecord {
    return this.#record
  }

  /** Whether it is ready, and no recent crash puts that in doubt. */
  get hasStarted(): boolean {
    return (
      this.#record.state === 'ready' && (!this.#process.hasCrashed || Date.now() - this.#readyAt >= RECOVERED_AFTER_MS)
    )
  }

  /** Returns what its program has printed since its last start, without the log lines of Trellis. */
  output(): string[] {
    const { name } = this.#record
    const lines = tailLog(nodeLogFile(this.#options.folder, name), OUTPUT_LINES, this.#logStart)
    return lines.filter(line => readJsonLogLine(line)?.fields.node !== name)
  }

  /** Starts the process unless it is running. Never throws: errors are in the record. */
  start(): void {
    // From now on it counts as joined, even if it fails.
    this.#record = { ...this.#record, joins: undefined }
    this.#process.start()
  }

  /**
   * Ends the process by SIGTERM, and after its grace period (or at once with `force`) by SIGKILL. Resolves when it has ended.
   */
  async stop(force = false): Promise<void> {
    this.#noRestore()
    await this.#process.stop(force)
  }

  /**
   * Resolves when the action is done, with the process that it ended or paused; `start`, `revive` and `restart` do not wait
   * until the node is ready. Killing a killed node or pausing a paused one only changes the end. Throws when the data
   * folder cannot be changed as requested.
   */
  async act(action: NodeAction, options: ActionOptions = {}): Promise<ProcessAct> {
    if (this.#record.joins) throw new Error(`${this.#record.name} has not joined yet: it ${this.#record.reason}`)
    const noteEnd = options.byHand && action === 'restart' ? this.#noteManualRestart(options.wipe) : undefined
    try {
      return (await this.#act(action, options)) ?? { pid: null }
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

  async #act(action: NodeAction, { until, build, loss, wipe, byHand }: ActionOptions): Promise<ProcessAct | undefined> {
    const askedBy = byHand ? 'user' : 'experiment'
    const prepare = (): void => {
      if (build) this.#runBuild(build, until)
    }
    switch (action) {
      case 'kill':
      case 'halt':
        return await this.#process[action]({ askedBy, until, wipe, loss })
      case 'revive':
      case 'resume':
        return void this.#process[action]()
      case 'start':
        prepare()
        return void this.#process.startAgain(wipe)
      case 'restart':
        return await this.#process.restart({ askedBy, wipe }, prepare)
      case 'restore': {
        const hasOther = this.#otherBuild !== undefined
        this.#runBuild(undefined)
        return hasOther && this.#record.state !== 'killed' ? await this.act('restart') : undefined
      }
      case 'pause':
        return await this.#process.pause(until)
    }
  }

  #spawn(): ChildProcess {
    const { folder, network, nice } = this.#options
    const name = this.#record.name
    const log = nodeLogFile(folder, name)
    let fd: number | undefined
    try {
      boundLog(log)
      fd = openSync(log, 'a', 0o600)
      this.#logStart = fstatSync(fd).size
      const tracer = withTracer(this.#launch(), this.#record.address.client !== undefined)
      const [cwd, launch] = [nodeFolder(folder, name), tracer.command]
      const [command = '', ...args] = withNice(nice, network?.enter(this.#record, cwd, launch) ?? launch)
      // In a new session, so that Ctrl-C in the terminal reaches only the supervisor, which then ends the nodes in order.
      const child = spawn(command, args, {
        cwd,
        env: {
          ...nodeEnvironment(process.env),
          ...tracer.env,
          ...timeLapseEnvironment(this.#options.timeLapse),
          ...(this.#record.address.client && { ...sidecarEnvironment, ...daemonMark(nodeFolder(folder, name)) }),
        },
        detached: true,
        stdio: ['ignore', fd, fd],
      })
      const { pid } = child
      if (pid === undefined) return child
      void niceSession(pid, nice, () => child.exitCode === null && child.signalCode === null)
      const identity = identityOf(pid)
      this.#record = { ...this.#record, process: identity ? { pid, identity } : null }
      return child
    } catch (error) {
      throw fromSystemError(error, log)
    } finally {
      if (fd !== undefined) closeSync(fd)
    }
  }

  /** Program and arguments of the node's process. */
  #launch(): readonly string[] {
    const { folder, network } = this.#options
    const [tracer, launcher] = [nativeTracer(), network?.launcher(this.#record)]
    if (launcher && 'problem' in tracer) throw new Error(tracer.problem)
    const program = launcher && 'program' in tracer ? [tracer.program, ...launcher] : this.#options.program
    const config = nodeConfigFile(folder, this.#record.name)
    const build = this.#otherBuild ?? this.#keptBuild
    return build ? otherBuild(program, config, build) : [...program, '--config', config]
  }

  /** Makes the next process run this build, or the node's own. */
  #runBuild(build: OtherBuild | undefined, until?: number): void {
    this.#noRestore()
    const whole = build && { ...this.#keptBuild, ...build }
    if (build?.keep) this.#keptBuild = whole
    this.#otherBuild = build?.keep ? undefined : whole
    if (this.#otherBuild && until !== undefined) this.#noRestore = alarmAt(until, () => void this.act('restore'))
  }

  /** Limits the size of the log file and the memory, and checks whether a ready node still is. Call it periodically. */
  async poll(): Promise<void> {
    const { pid } = this.#process
    const { state, address } = this.#record
    boundLog(nodeLogFile(this.#options.folder, this.#record.name))
    await this.#limitMemory()
    if (state !== 'ready' && state !== 'unable') return
    const found = await readinessOf(address.host, address.http)
    if (this.#process.pid === pid && this.#record.state === state && found?.state !== state) this.#setReadiness(found)
  }

  async #limitMemory(): Promise<void> {
    const { process, limits } = this.#record
    const memoryLimit = limits?.memory
    if (memoryLimit === undefined || !process) return
    const bytes = await limitedMemoryBytes(process.pid)
    if (bytes <= memoryBytes(memoryLimit) || this.#record.process !== process) return
    this.#process.killFor(
      `was killed with ${Math.ceil(bytes / 2 ** 20)}Mi of memory, above its \`resources.limits.memory\` of ${memoryLimit}`,
    )
  }

  #setState(state: SupervisedState, reason: string | undefined): void {
    const restarts = this.#options.record.restarts + this.#process.restarts
    this.#update({ state: state === 'running' ? 'starting' : state, reason, restarts })
    if (state === 'running') void this.#watchReady(this.#process.pid)
  }

  async #watchReady(pid: number | null): Promise<void> {
    const { host, http } = this.#record.address
    const began = performance.now()
    let waitsSince: number | undefined
    while (this.#process.pid === pid && this.#record.state === 'starting') {
      const found = await readinessOf(host, http)
      if (this.#process.pid === pid && this.#record.state === 'starting') this.#setReadiness(found)
      const reason = found?.state === 'starting' ? found.waitsFor : undefined
      waitsSince = reason === undefined ? undefined : (waitsSince ?? performance.now())
      const isLasting = waitsSince !== undefined && performance.now() - waitsSince >= USUAL_WAIT_MS
      if (isLasting && this.#process.pid === pid && this.#record.state === 'starting' && reason !== this.#record.reason)
        this.#update({ reason })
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
