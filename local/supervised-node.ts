// Supervises one node process: starts it, waits until it is ready, restarts it after a crash and ends it on request.

import { type ChildProcess, spawn } from 'node:child_process'
import { closeSync, fstatSync, mkdirSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { USUAL_STOP_TIMEOUT_MS } from '../api/exec.ts'
import type { FileLoss } from '../api/host-faults.ts'
import { joinText } from '../api/join-time.ts'
import { lastWords, readJsonLogLine } from '../api/json-log.ts'
import { type EndRequest, type ProcessExit, readExits } from '../api/node-exit.ts'
import { memoryBytes } from '../api/quantity.ts'
import { WIPE_FILE } from '../api/wipe.ts'
import type { ProcessAct } from '../chaos/runner/target.ts'
import { freeze } from '../foundation/freeze.ts'
import { pause } from '../foundation/pause.ts'
import { type TimeLapse, timeLapseEnvironment, toChainTime } from '../foundation/time-lapse.ts'
import { applyFileLoss } from '../runtime/host/lose-data.ts'
import { forgetUnsynced } from '../runtime/host/shadows.ts'
import { nodeEnvironment } from '../testnet/program.ts'
import { alarmAt } from './alarm.ts'
import { daemonMark, killDaemons } from './daemons.ts'
import { fromSystemError } from './errors.ts'
import { limitedMemoryBytes } from './limits.ts'
import { appendToLog, boundLog, tailLog } from './log-file.ts'
import type { Namespaces } from './network/namespaces.ts'
import { type OtherBuild, otherBuild } from './other-build.ts'
import { niceSession, withNice } from './priority.ts'
import { continueNode, identityOf, isAlive, killGroupOf, signalGroup } from './process-identity.ts'
import { nativeTracer, sidecarEnvironment, withTracer } from './program.ts'
import { type Readiness, readinessOf, readyPollMs } from './readiness.ts'
import { MAX_RECORDED_EXITS, type NodeRecord, stopGraceMs } from './record.ts'
import { CRASH_WINDOW_MS, decideRestart, EXIT_UNUSABLE } from './restart-policy.ts'
import { nodeConfigFile, nodeDataFolder, nodeFolder, nodeLogFile } from './state-folder.ts'
import { wakeAt } from './wake.ts'

/** Last lines of the log in which the reason of a crash is searched. */
const LAST_LINES = 50
/** A sound client answers within this time of opening its first port, so an earlier reason is not worth showing. */
const USUAL_WAIT_MS = 3_000
const MAX_REASON_CHARS = 300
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
  #child: ChildProcess | undefined
  #exited: Promise<void> = Promise.resolve()
  #timer: NodeJS.Timeout | undefined
  /** Cancels the timer that ends a kill or a pause. */
  #noUndo: () => void = () => {}
  /** Cancels the process that ends a pause if this one does not (wake.ts). */
  #noWake: () => void = () => {}
  /** Cancels the timer that ends another build. */
  #noRestore: () => void = () => {}
  /** The build that runs instead of the node's own, until it is restored. */
  #otherBuild: OtherBuild | undefined
  /** The build that an experiment left as the node's own. */
  #keptBuild: OtherBuild | undefined
  #crashes: number[] = []
  /** When it last became ready. */
  #readyAt = 0
  /** Why the process was killed for its memory. */
  #outOfMemory: string | undefined
  /** Size of the log when the process started: what is before it was written by others. */
  #logStart = 0
  /** Who has asked the process to end, and the signals that it got. */
  #request: EndRequest | undefined
  /** True once the supervisor ends, so that a restart which still waits for a shutdown starts nothing. */
  #isOver = false
  /** The wanted state, by which the exit handler recognises a crash. */
  #wanted: 'up' | 'killed' | 'stopped' = 'stopped'

  constructor(options: SupervisedNodeOptions) {
    this.#options = options
    const { joins } = options.record
    const state = joins ? 'not-joined' : 'stopped'
    this.#record = { ...options.record, state, process: null, reason: joins && joinText(joins) }
  }

  get record(): NodeRecord {
    return this.#record
  }

  /** Whether it is ready, and no recent crash puts that in doubt. */
  get hasStarted(): boolean {
    return (
      this.#record.state === 'ready' && (this.#crashes.length === 0 || Date.now() - this.#readyAt >= RECOVERED_AFTER_MS)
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
    this.#wanted = 'up'
    // From now on it counts as joined, even if it fails.
    this.#record = { ...this.#record, joins: undefined }
    clearTimeout(this.#timer)
    if (this.#child !== undefined) return
    this.#outOfMemory = undefined
    const { folder, network, nice } = this.#options
    const name = this.#record.name
    const log = nodeLogFile(folder, name)
    let fd: number | undefined
    try {
      mkdirSync(nodeDataFolder(folder, name), { recursive: true, mode: 0o700 })
      // Another build may not know of them.
      forgetUnsynced(nodeDataFolder(folder, name))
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
      this.#child = child
      this.#exited = new Promise(resolve => {
        child.once('error', error => {
          if (child.pid === undefined) this.#onExit(null, null, error.message, resolve)
        })
        child.once('exit', (code, signal) => this.#onExit(code, signal, undefined, resolve))
      })
      if (child.pid === undefined) return
      void niceSession(child.pid, nice, () => this.#child === child)
      const identity = identityOf(child.pid)
      this.#update({ state: 'starting', process: identity ? { pid: child.pid, identity } : null, reason: undefined })
      void this.#watchReady(child)
    } catch (error) {
      const cause = fromSystemError(error, log) as Error
      this.#update({ state: 'failed', process: null, reason: cause.message })
    } finally {
      if (fd !== undefined) closeSync(fd)
    }
  }

  /**
   * Ends the process by SIGTERM, and after its grace period (or at once with `force`) by SIGKILL. Resolves when it has ended.
   */
  async stop(force = false): Promise<void> {
    this.#wanted = 'stopped'
    this.#isOver = true
    clearTimeout(this.#timer)
    this.#callOff()
    this.#noRestore()
    await this.#end('user', force ? 0 : stopGraceMs([this.#record]))
    if (this.#record.state !== 'failed') this.#update({ state: 'stopped' })
  }

  /**
   * Resolves when the action is done, with the process that it ended or paused; `start`, `revive` and `restart` do not wait
   * until the node is ready. Killing a killed node or pausing a paused one only changes the end. Throws when the data
   * folder cannot be changed as requested.
   */
  async act(
    action: NodeAction,
    { until, build, loss, wipe = false, byHand = false }: ActionOptions = {},
  ): Promise<ProcessAct> {
    if (this.#record.joins) throw new Error(`${this.#record.name} has not joined yet: it ${this.#record.reason}`)
    const pid = this.#child?.pid ?? null
    const askedBy = byHand ? 'user' : 'experiment'
    // A kill fails the run, so our own node gets as long as a client does.
    const graceMs = Math.max(USUAL_STOP_TIMEOUT_MS, stopGraceMs([this.#record]))
    switch (action) {
      case 'kill':
      case 'halt':
        this.#wanted = 'killed'
        clearTimeout(this.#timer)
        await this.#end(askedBy, action === 'kill' ? 0 : graceMs)
        this.#update({ state: 'killed', reason: undefined })
        this.#undoAt(until, 'revive')
        if (wipe) this.#wipe()
        if (!loss) return { pid }
        return { pid, lost: applyFileLoss(nodeDataFolder(this.#options.folder, this.#record.name), loss, Date.now()) }
      case 'revive':
        // Earlier crashes may be due to the fault that has just ended.
        this.#crashes = []
        return ['killed', 'waiting', 'failed'].includes(this.#record.state) ? await this.act('start') : { pid: null }
      case 'start':
      case 'restart':
        this.#wanted = 'stopped'
        clearTimeout(this.#timer)
        this.#callOff()
        if (action === 'restart') await this.#end(askedBy, graceMs)
        if (this.#isOver) return { pid }
        if (build) this.#runBuild(build, until)
        if (this.#child === undefined) this.#record = { ...this.#record, restarts: this.#record.restarts + 1 }
        if (byHand) this.#record = { ...this.#record, restartsByHand: (this.#record.restartsByHand ?? 0) + 1 }
        this.#crashes = []
        try {
          if (wipe) this.#wipe()
        } finally {
          this.start()
        }
        return { pid: action === 'restart' ? pid : null }
      case 'restore': {
        const hasOther = this.#otherBuild !== undefined
        this.#runBuild(undefined)
        return hasOther && this.#record.state !== 'killed' ? await this.act('restart') : { pid: null }
      }
      case 'pause': {
        const { process, state } = this.#record
        const stops = state !== 'paused' && isAlive(process)
        if (stops) this.#update({ state: 'paused' })
        if (this.#record.state === 'paused') this.#undoAt(until, 'resume')
        if (!stops) return { pid: null }
        const isPaused = (): boolean =>
          this.#record.process === process && this.#record.state === 'paused' && this.#wanted === 'up'
        return { pid, runningThreads: (await freeze(process.pid, isPaused)) || undefined }
      }
      case 'resume':
        if (this.#record.state !== 'paused') return { pid: null }
        this.#callOff()
        continueNode(this.#record.process)
        this.#update({ state: 'starting' })
        if (this.#child !== undefined) void this.#watchReady(this.#child)
        return { pid: null }
    }
  }

  /** Marks the data folder. The node itself deletes its chain when it starts, because only it knows its files. */
  #wipe(): void {
    const folder = nodeDataFolder(this.#options.folder, this.#record.name)
    try {
      writeFileSync(join(folder, WIPE_FILE), '')
    } catch (error) {
      throw fromSystemError(error, folder)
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

  #undoAt(until: number | undefined, action: 'revive' | 'resume'): void {
    this.#callOff()
    if (until === undefined) return
    this.#noUndo = alarmAt(until, () => void this.act(action))
    const { process } = this.#record
    // In namespaces the node ends with its supervisor.
    if (action === 'resume' && process && !this.#options.network) this.#noWake = wakeAt(process.pid, until)
  }

  #callOff(): void {
    this.#noUndo()
    this.#noWake()
  }

  /** Limits the size of the log file and the memory, and checks whether a ready node still is. Call it periodically. */
  async poll(): Promise<void> {
    const child = this.#child
    const { state, address } = this.#record
    boundLog(nodeLogFile(this.#options.folder, this.#record.name))
    await this.#limitMemory()
    if (state !== 'ready' && state !== 'unable') return
    const found = await readinessOf(address.host, address.http)
    if (this.#child === child && this.#record.state === state && found?.state !== state) this.#setReadiness(found)
  }

  async #limitMemory(): Promise<void> {
    const { process, limits } = this.#record
    const memoryLimit = limits?.memory
    if (memoryLimit === undefined || !process) return
    const bytes = await limitedMemoryBytes(process.pid)
    if (bytes <= memoryBytes(memoryLimit) || !signalGroup(process, 'SIGKILL')) return
    this.#outOfMemory = `was killed with ${Math.ceil(bytes / 2 ** 20)}Mi of memory, above its \`resources.limits.memory\` of ${memoryLimit}`
  }

  /** Sends SIGTERM, and SIGKILL after the grace period. Without one it only kills. */
  async #end(askedBy: EndRequest['askedBy'], graceMs: number): Promise<void> {
    const child = this.#child
    if (child === undefined) return
    const note = (signal: 'SIGTERM' | 'SIGKILL'): void => {
      const { sent = [], ...first }: EndRequest = this.#request ?? { askedBy, at: Date.now() }
      this.#request = { ...first, sent: sent.includes('SIGKILL') ? sent : [...new Set([...sent, signal])] }
    }
    const kill = (): void => {
      note('SIGKILL')
      signalGroup(this.#record.process, 'SIGKILL')
    }
    if (graceMs === 0) {
      kill()
    } else {
      note('SIGTERM')
      child.kill('SIGTERM')
      // A paused process handles the signal only after it was resumed.
      continueNode(this.#record.process)
    }
    const timer = setTimeout(kill, graceMs)
    await this.#exited
    clearTimeout(timer)
  }

  #onExit(code: number | null, signal: NodeJS.Signals | null, failure: string | undefined, done: () => void): void {
    const { folder, network } = this.#options
    const [at, request] = [Date.now(), this.#request]
    this.#child = this.#request = undefined
    const { process: ended, name } = this.#record
    if (ended) killGroupOf(ended.pid)
    if (this.#record.address.client) killDaemons(nodeFolder(folder, name))
    this.#record = { ...this.#record, process: null }
    const hasCrashed = this.#wanted === 'up' && !network?.isEnding
    if (hasCrashed || request) {
      const lines = tailLog(nodeLogFile(folder, name), LAST_LINES, this.#logStart)
      const known = failure ? `cannot be started: ${failure}` : this.#outOfMemory
      const exits: ProcessExit[] = known
        ? [{ at, code: null, reason: known }]
        : readExits({ at, code, signal }, lines, request)
      this.#record = { ...this.#record, exits: [...(this.#record.exits ?? []), ...exits].slice(-MAX_RECORDED_EXITS) }
      const asked = request ? ` (the ${request.askedBy} had asked for its end)` : ''
      appendToLog(
        nodeLogFile(folder, name),
        toChainTime(this.#options.timeLapse, at),
        `${name} ${exits[0]!.reason}${asked}`,
      )
      if (hasCrashed) this.#afterCrash(code, signal, failure, lines)
    }
    done()
  }

  #afterCrash(code: number | null, signal: string | null, failure: string | undefined, lines: readonly string[]): void {
    const now = Date.now()
    const words = signal === null ? lastWords(lines)?.slice(0, MAX_REASON_CHARS) : undefined
    // The exit code of a sidecar says nothing about its client.
    const ofClient = /^client ended: (.*)/s.exec(words ?? '')?.[1]
    const own = signal ? `ended by ${signal}` : `exit code ${code}${words ? `: ${words}` : ''}`
    const how = failure ?? this.#outOfMemory ?? ofClient ?? own
    const decision =
      failure === undefined
        ? decideRestart(this.#crashes, now, code, Math.random, this.#options.isStarting())
        : ({ kind: 'give-up', reason: 'could not be started' } as const)
    this.#crashes = [...this.#crashes.filter(at => now - at < CRASH_WINDOW_MS), now]
    if (decision.kind === 'give-up') {
      this.#update({
        state: 'failed',
        reason: code === EXIT_UNUSABLE && words ? words.replace(/^cannot run: /, '') : `${decision.reason} (${how})`,
      })
      return
    }
    this.#update({ state: 'waiting', reason: how })
    this.#timer = setTimeout(() => {
      this.#record = { ...this.#record, restarts: this.#record.restarts + 1 }
      this.start()
    }, decision.delayMs)
  }

  async #watchReady(child: ChildProcess): Promise<void> {
    const { host, http } = this.#record.address
    const began = performance.now()
    let waitsSince: number | undefined
    while (this.#child === child && this.#record.state === 'starting') {
      const found = await readinessOf(host, http)
      if (this.#child === child && this.#record.state === 'starting') this.#setReadiness(found)
      const reason = found?.state === 'starting' ? found.waitsFor : undefined
      waitsSince = reason === undefined ? undefined : (waitsSince ?? performance.now())
      const isLasting = waitsSince !== undefined && performance.now() - waitsSince >= USUAL_WAIT_MS
      if (isLasting && this.#child === child && this.#record.state === 'starting' && reason !== this.#record.reason)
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
