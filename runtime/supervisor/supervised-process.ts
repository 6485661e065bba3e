// The process of one node under its supervisor, which kills, pauses and restarts it on request, and starts it again after a crash.
// The supervisor of a testnet on one machine and that of a pod both use this, so a node has the same life in both.
import type { ChildProcess } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { USUAL_STOP_TIMEOUT_MS } from '../../api/exec.ts'
import type { FileLoss, LostData } from '../../api/host-faults.ts'
import { lastWords } from '../../api/json-log.ts'
import { type EndRequest, type ProcessExit, readExits } from '../../api/node-exit.ts'
import { WIPE_FILE } from '../../api/wipe.ts'
import { freeze, thaw } from '../../foundation/freeze.ts'
import { sendSignal, sendToGroup } from '../../foundation/signals.ts'
import { applyFileLoss } from '../host/lose-data.ts'
import { forgetUnsynced } from '../host/shadows.ts'
import { alarmAt } from './alarm.ts'
import { CRASH_WINDOW_MS, decideRestart, EXIT_UNUSABLE, STOP_GRACE_MS } from './restart-policy.ts'

/** Last lines of the log in which the reason of a crash is searched. */
export const LAST_WORDS_LINES = 50
const MAX_REASON_CHARS = 300

/** waiting: between a crash and its restart. killed: ended on request and left down. failed: not restarted any more. */
export type SupervisedState = 'stopped' | 'running' | 'waiting' | 'paused' | 'killed' | 'failed'

/** What differs between one machine and a pod. */
export interface ProcessSite {
  readonly dataDir: string
  /** The time that the node's client may take to shut down; 0 without a client. */
  readonly stopTimeoutMs: number
  /** Starts the process as the leader of a new session. @throws Error with the reason */
  spawn(): ChildProcess
  /** Ends what the process has left outside of its group. */
  cleanUp(): void
  /** Returns the last lines that the latest process wrote. */
  lastLines(): readonly string[]
  onState(state: SupervisedState, reason?: string): void
  onExits(exits: readonly ProcessExit[], at: number, askedBy?: EndRequest['askedBy']): void
  /** Whether somebody still waits for the testnet to be ready. */
  isStarting?(): boolean
  /** Whether all processes are being ended, so that an end is no crash. */
  isEnding?(): boolean
  /** Makes sure that a pause ends even without the supervisor. Returns the function that cancels this. */
  wakeAt?(pid: number, until: number): () => void
}

export interface EndOptions {
  readonly askedBy: EndRequest['askedBy']
  /** The node starts without its chain afterwards (api/wipe.ts). */
  readonly wipe?: boolean | undefined
}

interface DownOptions extends EndOptions {
  /** When the node starts again, milliseconds since the epoch; without it, only on request. */
  readonly until?: number | undefined
  readonly loss?: FileLoss | undefined
}

/** `pid`: the process that was ended or stopped; null when there was none. */
export interface SupervisorAct {
  readonly pid: number | null
  readonly lost?: LostData | undefined
  readonly runningThreads?: number | undefined
}

interface ProcessEnd extends Pick<ProcessExit, 'at' | 'code'> {
  readonly signal: string | null
  /** Why it could not be started. */
  readonly failure?: string
}

export class SupervisedProcess {
  readonly #site: ProcessSite
  #state: SupervisedState = 'stopped'
  #child: ChildProcess | undefined
  #exited: Promise<void> = Promise.resolve()
  #restartTimer: NodeJS.Timeout | undefined
  /** Cancel what ends a kill or a pause. */
  #cancels: (() => void)[] = []
  #crashes: number[] = []
  #restarts = 0
  /** Why the supervisor has killed the process without a request. */
  #killedFor: string | undefined
  /** Who has asked the process to end, and the signals that it got. */
  #request: EndRequest | undefined
  /** True once the supervisor ends, so that a restart which still waits for a shutdown starts nothing. */
  #isOver = false
  /** Whether the process should run, so that its end is a crash. */
  #isWanted = false

  constructor(site: ProcessSite) {
    this.#site = site
  }

  get state(): SupervisedState {
    return this.#state
  }

  /** Null while no process runs. */
  get pid(): number | null {
    const child = this.#child
    return child?.pid !== undefined && child.exitCode === null && child.signalCode === null ? child.pid : null
  }

  /** The starts after the first one, on request or after a crash. */
  get restarts(): number {
    return this.#restarts
  }

  /** Whether it has crashed since it was last started on request. */
  get hasCrashed(): boolean {
    return this.#crashes.length > 0
  }

  /** Starts the process unless it is running. Never throws: an error is the reason of the state `failed`. */
  start(): void {
    this.#isWanted = true
    clearTimeout(this.#restartTimer)
    if (this.#child !== undefined) return
    this.#killedFor = undefined
    try {
      mkdirSync(this.#site.dataDir, { recursive: true, mode: 0o700 })
      // Another build may not know of them.
      forgetUnsynced(this.#site.dataDir)
      this.#child = this.#site.spawn()
      this.#exited = this.#watch(this.#child)
      if (this.pid !== null) this.#set('running')
    } catch (error) {
      this.#set('failed', (error as Error).message)
    }
  }

  /** Ends the process for good: by SIGTERM, and after its grace period (or immediately with `force`) by SIGKILL. */
  async stop(force = false): Promise<void> {
    this.#isOver = true
    this.#release()
    await this.#end('user', force ? 0 : STOP_GRACE_MS + this.#site.stopTimeoutMs)
    if (this.#state !== 'failed') this.#set('stopped')
  }

  /** Sends SIGKILL, and keeps the node down. For a node that is down, it only changes the end. @throws the system's error for a file */
  kill(options: DownOptions): Promise<SupervisorAct> {
    return this.#keepDown(0, options)
  }

  /** Does the same as `kill` with a clean end. */
  halt(options: DownOptions): Promise<SupervisorAct> {
    return this.#keepDown(this.#graceMs, options)
  }

  /** Kills the process like a crash with this reason, which continues a sentence that begins with the node. */
  killFor(reason: string): void {
    if (this.#sendKill()) this.#killedFor = reason
  }

  /** Starts a node that is down, and does nothing to another. */
  revive(): void {
    // Earlier crashes may be due to the fault that has just ended.
    this.#crashes = []
    if (['killed', 'waiting', 'failed'].includes(this.#state)) this.startAgain()
  }

  /** Starts the process on request, whatever keeps it down. @throws the system's error when the wipe cannot be requested */
  startAgain(wipe = false): void {
    if (this.#isOver) return
    this.#release()
    if (this.#child === undefined) this.#restarts++
    this.#crashes = []
    try {
      if (wipe) this.#wipe()
    } finally {
      this.start()
    }
  }

  /** Shuts the process down, paused or not, and starts another. `between` is called when the first has ended. */
  async restart({ askedBy, wipe }: EndOptions, between?: () => void): Promise<SupervisorAct> {
    const { pid } = this
    this.#release()
    await this.#end(askedBy, this.#graceMs)
    if (!this.#isOver) between?.()
    this.startAgain(wipe)
    return { pid }
  }

  /** Stops all threads of the node. For a node that is paused, it only changes the end. */
  async pause(until: number | undefined): Promise<SupervisorAct> {
    const [child, pid] = [this.#child, this.#state === 'paused' ? null : this.pid]
    if (pid !== null) this.#set('paused')
    if (this.#state === 'paused') this.#undoAt(until, () => this.resume())
    if (pid === null) return { pid }
    const isPaused = (): boolean => this.#child === child && this.#state === 'paused' && this.#isWanted
    return { pid, runningThreads: (await freeze(pid, isPaused)) || undefined }
  }

  resume(): void {
    if (this.#state !== 'paused') return
    this.#callOff()
    this.#thaw()
    this.#set('running')
  }

  /** A kill at the end of a shutdown fails the run, so our own node gets as long as a client does. */
  get #graceMs(): number {
    return Math.max(USUAL_STOP_TIMEOUT_MS, STOP_GRACE_MS + this.#site.stopTimeoutMs)
  }

  async #keepDown(graceMs: number, { askedBy, until, wipe, loss }: DownOptions): Promise<SupervisorAct> {
    const { pid } = this
    this.#release()
    await this.#end(askedBy, graceMs)
    this.#set('killed')
    if (!this.#isOver) this.#undoAt(until, () => this.revive())
    if (wipe) this.#wipe()
    return { pid, ...(loss && { lost: applyFileLoss(this.#site.dataDir, loss, Date.now()) }) }
  }

  /** Marks the data folder. The node itself deletes its chain when it starts, because only it knows its files. */
  #wipe(): void {
    writeFileSync(join(this.#site.dataDir, WIPE_FILE), '')
  }

  #undoAt(until: number | undefined, undo: () => void): void {
    this.#callOff()
    if (until === undefined) return
    const { pid } = this
    this.#cancels.push(alarmAt(until, undo))
    if (pid !== null && this.#site.wakeAt) this.#cancels.push(this.#site.wakeAt(pid, until))
  }

  #callOff(): void {
    for (const cancel of this.#cancels.splice(0)) cancel()
  }

  /** Cancels all that would start or continue the process. */
  #release(): void {
    this.#isWanted = false
    clearTimeout(this.#restartTimer)
    this.#callOff()
  }

  #thaw(): void {
    if (this.pid !== null) thaw(this.pid)
  }

  #sendKill(): boolean {
    return this.pid !== null && sendToGroup(this.pid, 'SIGKILL')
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
      this.#sendKill()
    }
    if (graceMs === 0) {
      kill()
    } else {
      note('SIGTERM')
      child.kill('SIGTERM')
      // A paused process handles the signal only after it was resumed.
      this.#thaw()
    }
    const timer = setTimeout(kill, graceMs)
    await this.#exited
    clearTimeout(timer)
  }

  /** Resolves when the process has ended and its output is complete. */
  #watch(child: ChildProcess): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const ended = (end: ProcessEnd): (() => void) => {
      // A request that comes while the last output is read has not ended the process.
      const [request, hasCrashed] = [this.#request, this.#isWanted && !this.#site.isEnding?.()]
      // A client must not outlive its sidecar.
      if (child.pid !== undefined) sendSignal(-child.pid, 'SIGKILL')
      this.#site.cleanUp()
      return () => {
        this.#child = this.#request = undefined
        if (hasCrashed || request) this.#report(end, request, hasCrashed)
        resolve()
      }
    }
    child.once('error', ({ message }) => {
      if (child.pid === undefined) ended({ at: Date.now(), code: null, signal: null, failure: message })()
    })
    child.once('exit', (code, signal) => child.once('close', ended({ at: Date.now(), code, signal })))
    return promise
  }

  #report({ failure, ...end }: ProcessEnd, request: EndRequest | undefined, hasCrashed: boolean): void {
    const { at, code, signal } = end
    const lines = this.#site.lastLines()
    const known = failure ? `cannot be started: ${failure}` : this.#killedFor
    const exits = known ? [{ at, code: null, reason: known }] : readExits(end, lines, request)
    this.#site.onExits(exits, at, request?.askedBy)
    if (!hasCrashed || !this.#isWanted) return
    const words = signal === null ? lastWords(lines)?.slice(0, MAX_REASON_CHARS) : undefined
    // The exit code of a sidecar says nothing about its client.
    const ofClient = /^client ended: (.*)/s.exec(words ?? '')?.[1]
    const own = signal ? `ended by ${signal}` : `exit code ${code}${words ? `: ${words}` : ''}`
    const how = failure ?? this.#killedFor ?? ofClient ?? own
    const decision =
      failure === undefined
        ? decideRestart(this.#crashes, at, code, Math.random, this.#site.isStarting?.())
        : ({ kind: 'give-up', reason: 'could not be started' } as const)
    this.#crashes = [...this.#crashes.filter(earlier => at - earlier < CRASH_WINDOW_MS), at]
    if (decision.kind === 'give-up') {
      const isExplained = code === EXIT_UNUSABLE && words
      this.#set('failed', isExplained ? words.replace(/^cannot run: /, '') : `${decision.reason} (${how})`)
      return
    }
    this.#set('waiting', how)
    this.#restartTimer = setTimeout(() => {
      this.#restarts++
      this.start()
    }, decision.delayMs)
  }

  #set(state: SupervisedState, reason?: string): void {
    this.#state = state
    this.#site.onState(state, reason)
  }
}
