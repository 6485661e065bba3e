// The *node supervisor* starts, stops, kills, pauses and restarts a node or one of its programs, and reports how it has
// ended. It is the same for built-in nodes, clients, services and their commands. On one machine it runs beside the
// node, and in a pod or a container it runs in the first process (pod-supervisor.ts). See ADR 23. A *life* is one run
// of the process, from a start to its end.

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  type ActionOptions,
  type NodeAction,
  noProcess,
  type OtherBuild,
  type ProcessAct,
} from '../../api/control/node-action.ts'
import { memoryExit } from '../../api/control/out-of-memory.ts'
import { WIPE_FILE } from '../../api/control/wipe.ts'
import { lastWords } from '../../api/observing/json-log.ts'
import { type EndRequest, type ProcessExit, readExits, USUAL_STOP_TIMEOUT_MS } from '../../api/observing/node-exit.ts'
import { memoryBytes } from '../../api/values/quantity.ts'
import { LeaseKeeper } from '../../foundation/async/lease-keeper.ts'
import { required } from '../../foundation/required.ts'
import type { DataPaths } from '../host/data-files.ts'
import { applyFileLoss } from '../host/lose-data.ts'
import { storeJumps } from '../host/time-jumps.ts'
import { type EndingAction, NodeHold } from './hold.ts'
import { limitedMemoryBytes, oomKills } from './memory.ts'
import type { LifeEnd, NodeLife } from './node-life.ts'
import { CRASH_WINDOW_MS, decideRestart, EXIT_UNUSABLE, STOP_GRACE_MS } from './restart-policy.ts'

const MAX_REASON_CHARS = 300
/** A shell ends with this code when SIGKILL has ended its command. */
const KILLED_IN_SHELL = 137

/**
 * A process is `waiting` between a crash and its restart. It is `killed` if it was ended on request and left down, and
 * `failed` if it is no longer restarted.
 */
type SupervisedState = 'stopped' | 'running' | 'waiting' | 'paused' | 'killed' | 'failed'

export interface ProcessStatus {
  readonly state: SupervisedState
  /** Why it is waiting or has failed. */
  readonly reason?: string | undefined
  readonly pid: number | null
  /** The starts after the first one, on request or after a crash. */
  readonly restarts: number
  /** Whether it has crashed since it was last started on request. */
  readonly hasCrashed: boolean
  /** The build that runs in place of the one in the node's configuration. */
  readonly build?: OtherBuild | undefined
}

/** What differs between one machine and a pod. */
export interface ProcessSite<Life = NodeLife> extends DataPaths {
  readonly dataDir: string
  /** The time that the node's client may take to shut down; 0 without a client. */
  readonly stopTimeoutMs: number
  /** Starts the node, in its own build or in this one. @throws Error with the reason */
  begin(build: OtherBuild | undefined): Life
  /** Ends what the process has left outside of its group. */
  cleanUp(): void
  /** Returns the last lines that the latest process wrote. */
  lastLines(): readonly string[]
  onStatus(status: ProcessStatus): void
  onExits(exits: readonly ProcessExit[], at: number, askedBy?: EndRequest['askedBy']): void
  /** Whether somebody still waits for the testnet to be ready. */
  isStarting?(): boolean
  /** Whether it is expected to exit until its peers exist, so that crashes do not add up. */
  awaitsPeers?(): boolean
  /** Whether all processes are being ended, so that an end is no crash. */
  isEnding?(): boolean
}

/** A program inside a node has no data and no log of its own, and its owner decides what follows a crash. */
interface ProgramSite<Life> extends Pick<ProcessSite<Life>, 'begin'> {
  /** Is called for an exit that was not requested. The program then waits for a start. */
  onCrash(exit: ProcessExit, life: Life, wasRunning: boolean): void
}

export class NodeSupervisor<Life extends NodeLife = NodeLife> {
  /** How its last life has ended. */
  exits: readonly ProcessExit[] = []
  /** Reports an end whose last output is still being read, without waiting for that. */
  reportEnd = (): void => {}
  readonly #site: Pick<ProcessSite<Life>, 'begin'> & Partial<ProcessSite<Life> & ProgramSite<Life>>
  #state: SupervisedState = 'stopped'
  #reason: string | undefined
  /** The present life, which is kept until its output is complete. */
  #life: Life | undefined
  /** The present life, but only until its process ends. */
  #running: Life | undefined
  /**
   * `#otherBuild` runs in place of the node's own build until it is restored. `#keptBuild` has replaced the own build
   * permanently.
   */
  #otherBuild: OtherBuild | undefined
  #keptBuild: OtherBuild | undefined
  #exited: Promise<void> = Promise.resolve()
  #restartTimer: NodeJS.Timeout | undefined
  readonly #hold = new NodeHold({
    end: (action, options) => this.#takeDown(action, options),
    start: was => (was === 'down' ? this.#startAgain() : this.#reviveCrashed()),
    freeze: () => this.#freeze(),
    thaw: () => this.#thaw(),
    dropOtherBuild: () => this.#dropOtherBuild(),
    extendOtherBuild: until => this.setBuild(this.#otherBuild, until),
  })
  /**
   * Restores the node's own build when the lease of another build expires. It first waits for the actions that are
   * under way, because they may replace the lease.
   */
  readonly #leases = new LeaseKeeper({
    undo: () => this.act('restore'),
    inTurn: expire => this.#hold.untilIdle().then(expire),
  })
  #crashes: number[] = []
  #restarts = 0
  /** The limit of the memory for which the node supervisor has killed the process. */
  #exceededLimit: string | undefined
  #oomKillsAtStart = 0
  /** Who has asked the process to end, and the signals that it got. */
  #request: EndRequest | undefined
  /** True once the node supervisor ends, so that a restart which still waits for a shutdown starts nothing. */
  #isOver = false
  /** Whether the process should run, so that its end is a crash. */
  #isWanted = false

  constructor(site: ProcessSite<Life> | ProgramSite<Life>) {
    this.#site = site
  }

  get status(): ProcessStatus {
    const hasCrashed = this.#crashes.length > 0
    const build = this.#otherBuild ?? this.#keptBuild
    return { state: this.#state, reason: this.#reason, pid: this.pid, restarts: this.#restarts, hasCrashed, build }
  }

  /** The present life, until its output is complete. */
  get life(): Life | undefined {
    return this.#life
  }

  /** The pid of the present life, or null while no process runs. */
  get pid(): number | null {
    return this.#running?.pid ?? null
  }

  /**
   * Starts the process unless it is running. After an error a node is `failed`, while for a program the error is
   * thrown.
   */
  start(): void {
    this.#isWanted = true
    clearTimeout(this.#restartTimer)
    if (this.#life !== undefined) return
    this.#exceededLimit = undefined
    this.#oomKillsAtStart = oomKills()
    this.#hold.forget()
    const { dataDir, onCrash } = this.#site
    try {
      if (dataDir) mkdirSync(dataDir, { recursive: true, mode: 0o700 })
      this.#life = this.#running = this.#site.begin(this.status.build)
      this.#exited = this.#watch(this.#life)
      this.#setState('running')
    } catch (error) {
      if (onCrash) throw error
      this.#setState('failed', (error as Error).message)
    }
  }

  /** Ends the process for good: by SIGTERM, and after its grace period (or immediately with `force`) by SIGKILL. */
  async stop(force = false): Promise<void> {
    this.#isOver = true
    this.#leases.forget('build')
    this.#hold.stop()
    this.#cancelRestarts()
    await this.#end('user', force ? 0 : STOP_GRACE_MS + (this.#site.stopTimeoutMs ?? 0))
    if (this.#state !== 'failed') this.#setState('stopped')
  }

  /**
   * Resolves when the action is done, without waiting until the node is ready. Killing a killed node or pausing a
   * paused one only changes the end. @throws the system's error for a file
   */
  async act(action: NodeAction, options: ActionOptions = {}): Promise<ProcessAct> {
    const { dataDir } = this.#site
    // A jump is due at a fixed time, so it must not wait for a shutdown that is under way.
    if (action === 'store-jumps' && dataDir) storeJumps(dataDir, options.jumps)
    if (action === 'store-jumps' || this.#isOver) return noProcess
    return await this.#hold.act(action, options)
  }

  /** Makes the next start run this build, or the node's own. */
  setBuild(build: OtherBuild | undefined, until?: number): void {
    this.#leases.forget('build')
    const whole = build && { ...this.#keptBuild, ...build }
    if (build?.keep) this.#keptBuild = whole
    this.#otherBuild = build?.keep ? undefined : whole
    if (this.#otherBuild) this.#leases.keep('build', undefined, until)
  }

  /** Kills the node like a crash if it has more memory than this quantity. */
  async limitMemory(limit: string): Promise<void> {
    const life = this.#running
    let bytes = 0
    for (const pid of life?.roots ?? []) bytes += await limitedMemoryBytes(pid)
    if (bytes <= memoryBytes(limit) || this.#running !== life) return
    this.#exceededLimit = limit
    life?.kill()
  }

  /** Starts the node if it has crashed, and otherwise does nothing. */
  #reviveCrashed(): void {
    // Earlier crashes may be due to the fault that has just ended.
    this.#crashes = []
    if (this.#state === 'waiting' || this.#state === 'failed') this.#startAgain()
  }

  /** Starts the process on request, whatever keeps it down. */
  #startAgain(): void {
    if (this.#isOver) return
    if (this.#life === undefined) this.#restarts++
    this.#crashes = []
    this.start()
  }

  #dropOtherBuild(): boolean {
    const hasOther = this.#otherBuild !== undefined
    this.setBuild(undefined)
    return hasOther
  }

  /**
   * Stops all threads. It also does so for a program that is already paused, because the end of a pause of the whole
   * node may have continued it.
   */
  async #freeze(): Promise<ProcessAct> {
    const life = this.#life
    const pid = this.#state === 'paused' ? null : this.pid
    if (pid !== null) this.#setState('paused')
    if (this.#state !== 'paused') this.#hold.forget()
    if (this.pid === null) return { pid }
    const isPaused = (): boolean => this.#running === life && this.#state === 'paused' && this.#isWanted
    return { pid, runningThreads: (await required(life, 'the life of a running process').pause(isPaused)) || undefined }
  }

  #thaw(): void {
    if (this.#state !== 'paused') return
    this.#running?.resume()
    this.#setState('running')
  }

  /** The time for a shutdown. A kill at its end fails the run, so the built-in node gets as long as a client does. */
  get #graceMs(): number {
    return Math.max(USUAL_STOP_TIMEOUT_MS, STOP_GRACE_MS + (this.#site.stopTimeoutMs ?? 0))
  }

  /**
   * Ends the process for a kill, a halt or a restart. It then applies the action's other build, wipe or loss of data.
   */
  async #takeDown(
    action: EndingAction,
    { byHand, graceMs, wipe, loss, build, until }: ActionOptions,
  ): Promise<ProcessAct> {
    const { pid } = this
    const began = Date.now()
    this.#cancelRestarts()
    await this.#end(byHand ? 'user' : 'experiment', action === 'kill' ? 0 : (graceMs ?? this.#graceMs))
    if (this.#isOver) return { pid }
    if (action !== 'restart') this.#setState('killed')
    // The time of another build counts from the end of the shutdown.
    if (build) this.setBuild(build, until && until + (Date.now() - began))
    if (wipe) this.#wipe()
    return {
      pid,
      ...(loss && {
        lost: applyFileLoss(required(this.#site.dataDir, 'the data folder of the node'), loss, Date.now(), this.#site),
      }),
    }
  }

  /** Marks the data folder. The node itself deletes its chain when it starts, because only it knows its files. */
  #wipe(): void {
    writeFileSync(join(required(this.#site.dataDir, 'the data folder of the node'), WIPE_FILE), '')
  }

  /** Cancels all that would start or continue the process. */
  #cancelRestarts(): void {
    this.#isWanted = false
    clearTimeout(this.#restartTimer)
  }

  /** Sends the stop signal, and SIGKILL after the grace period. Without one it only kills. */
  async #end(askedBy: EndRequest['askedBy'], graceMs: number): Promise<void> {
    if (this.#life === undefined) return
    const note = (signal: NonNullable<EndRequest['sent']>[number]): void => {
      const { sent = [], ...first }: EndRequest = this.#request ?? { askedBy, at: Date.now() }
      this.#request = { ...first, sent: sent.includes('SIGKILL') ? sent : [...new Set([...sent, signal])] }
    }
    const kill = (): void => {
      note('SIGKILL')
      this.#running?.kill()
    }
    if (graceMs === 0) {
      kill()
    } else {
      note(this.#life.stopSignal ?? 'SIGTERM')
      this.#running?.terminate()
      // A paused process handles the signal only after it was resumed.
      this.#running?.resume()
    }
    const timer = setTimeout(kill, graceMs)
    await this.#exited
    clearTimeout(timer)
  }

  /** Resolves when the process has ended and its output is complete. */
  async #watch(life: Life): Promise<void> {
    const end = await life.ended
    this.#running = undefined
    // A request that comes while the last output is read has not ended the process.
    const request = this.#request
    const hasCrashed = this.#isWanted && !this.#site.isEnding?.()
    this.#site.cleanUp?.()
    this.reportEnd = () => {
      if (this.#life !== life) return
      this.#life = this.#request = undefined
      if (hasCrashed || request) this.#handleExit(life, end, request, hasCrashed)
    }
    await life.closed.then(this.reportEnd)
  }

  /**
   * Returns the exit of a node that was killed for memory, or undefined. The kernel does not know the node's own limit,
   * so a kill by the kernel means that the machine was short of memory.
   */
  #explainByMemory(exits: readonly ProcessExit[], at: number): ProcessExit | undefined {
    if (this.#exceededLimit) return memoryExit(at, { ownLimit: this.#exceededLimit })
    const isKilled = exits.some(({ sent, signal, code }) => !sent && (signal === 'SIGKILL' || code === KILLED_IN_SHELL))
    return isKilled && oomKills() > this.#oomKillsAtStart ? memoryExit(at, { isMachineShort: true }) : undefined
  }

  /** Reports how a life has ended. After a crash it schedules the restart, or gives the node up. */
  #handleExit(life: Life, whole: LifeEnd, request: EndRequest | undefined, hasCrashed: boolean): void {
    const { failure, ...end } = whole
    const { at, code, signal } = end
    const lines = this.#site.lastLines?.() ?? []
    const exit =
      life.describe?.(whole, request) ?? (failure && { at, code: null, reason: `cannot be started: ${failure}` })
    const exits = exit ? [exit] : readExits(end, lines, request)
    const forMemory = this.#explainByMemory(exits, at)
    this.exits = forMemory ? [forMemory] : exits
    this.#site.onExits?.(this.exits, at, request?.askedBy)
    if (!hasCrashed || !this.#isWanted) return
    if (this.#site.onCrash) {
      this.#setState('waiting')
      this.#site.onCrash(required(this.exits[0], 'the exit of the program'), life, failure === undefined)
      return
    }
    const words = signal === null ? lastWords(lines)?.slice(0, MAX_REASON_CHARS) : undefined
    const ofClient = end.client?.error?.slice(0, MAX_REASON_CHARS)
    const own = signal ? `ended by ${signal}` : `exit code ${code}${words ? `: ${words}` : ''}`
    const how = failure ?? forMemory?.reason ?? ofClient ?? own
    if (this.#site.awaitsPeers?.()) this.#crashes = this.#crashes.slice(-2)
    const decision =
      failure === undefined
        ? decideRestart(this.#crashes, at, code, Math.random, this.#site.isStarting?.())
        : ({ kind: 'give-up', reason: 'could not be started' } as const)
    this.#crashes = [...this.#crashes.filter(earlier => at - earlier < CRASH_WINDOW_MS), at]
    if (decision.kind === 'give-up') {
      const explained = ofClient ?? words?.replace(/^cannot run: /, '')
      this.#setState('failed', (code === EXIT_UNUSABLE && explained) || `${decision.reason} (${how})`)
      return
    }
    this.#setState('waiting', how)
    this.#restartTimer = setTimeout(() => {
      this.#restarts++
      this.start()
    }, decision.delayMs)
  }

  #setState(state: SupervisedState, reason?: string): void {
    this.#state = state
    this.#reason = reason
    this.#site.onStatus?.(this.status)
  }
}
