// Runs the programs of a client that has several, each under its own `NodeSupervisor`, and applies the faults on single
// programs. It decides only what depends on several of them: their order, and whether one has exited because a fault
// took away another that it needs.

import type { HostFault, ProcessFault } from '../../api/control/host-faults.ts'
import type { ProcessExit } from '../../api/observing/node-exit.ts'
import { required } from '../../foundation/required.ts'
import type { NodeProcess } from '../node-process.ts'
import type { NewEvent } from '../observe/events.ts'
import { NodeSupervisor } from './node-supervisor.ts'
import type { ProgramLife } from './program-life.ts'

/**
 * If a process exits within this time after a fault on another process has ended, that fault still counts as the cause.
 */
const NOTICED_WITHIN_MS = 3_000
/**
 * The key in `#backAt` for a *cut*, a fault that blocks the traffic between two processes. It is no process's name,
 * because a cut acts on both.
 */
const CUT = ''

export interface ClientEnd extends Partial<ProcessExit> {
  /** False when it could not be started at all. */
  readonly wasRunning: boolean
  readonly reason: string
  /** The ends of the node's other processes, which follow. */
  readonly others?: readonly ProcessExit[]
}

interface NodeProgramsParts {
  readonly node: Pick<NodeProcess, 'untilRunning' | 'gone'>
  /** The names of the programs, in the order of their start. */
  readonly names: readonly string[]
  begin(name: string): ProgramLife
  /** Resolves with true when the next program may start. It stops waiting when `isRunning` returns false. */
  untilListening(name: string, isRunning: () => boolean): Promise<boolean>
  readonly stopTimeoutMs: number
  /** Gets the events of faults on single processes. */
  readonly emit?: (event: NewEvent) => void
  /** Called when a process has ended by itself, and no fault explains that. */
  readonly onEnd: (end: ClientEnd) => void
}

type Program = NodeSupervisor<ProgramLife>

export class NodePrograms {
  readonly #parts: NodeProgramsParts
  readonly #programs = new Map<string, Program>()
  /** The state is also `down` while the programs shut down, and after a crash. */
  #state: 'down' | 'starting' | 'up' = 'down'
  #faults: readonly ProcessFault[] = []
  /** The ids of the restarts in force that have been made. */
  #restarted = new Set<string>()
  /**
   * When each process became available to the others again. It is Infinity while a fault keeps the process from them.
   */
  readonly #backAt = new Map<string, number>()
  #changing = Promise.resolve()

  constructor(parts: NodeProgramsParts) {
    this.#parts = parts
    for (const name of parts.names) {
      const program: Program = new NodeSupervisor({
        begin: () => parts.begin(name),
        onCrash: (exit, life, wasRunning) => this.#onCrash(name, exit, life, wasRunning),
      })
      this.#programs.set(name, program)
    }
  }

  get pids(): number[] {
    return [...this.#programs.values()].flatMap(({ pid }) => pid ?? [])
  }

  /** Whether a process is missing or has just come back, so that a silent client must not be given up. */
  get isDisturbed(): boolean {
    return this.#backAt.values().some(at => Date.now() < at + NOTICED_WITHIN_MS)
  }

  /** Starts the programs one after the other. Resolves once all run, or one cannot. */
  async start(): Promise<void> {
    this.#state = 'starting'
    for (const [name, program] of this.#programs)
      if (!(await this.#launch(name, program)) || this.#state !== 'starting') return
    this.#state = 'up'
    this.#reconcileSoon()
  }

  /** Shuts them down in the reverse order of their start, so that each still has those that it depends on. */
  async stop(): Promise<ProcessExit[]> {
    this.#state = 'down'
    const running = [...this.#programs.values()].filter(({ life }) => life).reverse()
    // Another process may need a paused one for its shutdown.
    for (const program of running) void program.act('resume')
    const from = Date.now()
    for (const program of running) {
      const graceMs = Math.max(0, this.#parts.stopTimeoutMs - (Date.now() - from))
      await program.act('halt', { graceMs })
    }
    return running.flatMap(({ exits }) => exits)
  }

  /** Reports the crashes that have already happened, which a kill of the whole node would otherwise hide. */
  reportEnds(): void {
    for (const program of this.#programs.values()) program.reportEnd()
  }

  /** Puts exactly these faults in force. Events report each change when it is done. @throws for an unknown name */
  apply(all: readonly HostFault[]): void {
    const faults = all.filter(fault => fault.kind === 'process')
    const unknown = faults.find(({ name }) => !this.#programs.has(name))
    if (unknown) throw new Error(`the node has no process ${unknown.name}`)
    this.#faults = faults
    this.#restarted = this.#restarted.intersection(new Set(faults.map(({ id }) => id)))
    if (faults.some(({ does }) => does === 'cut')) this.#backAt.set(CUT, Infinity)
    else this.#markAvailable(CUT)
    this.#reconcileSoon()
  }

  #launch(name: string, program: Program): Promise<boolean> {
    program.start()
    return this.#parts.untilListening(name, () => program.life !== undefined)
  }

  /**
   * Handles an unrequested exit. If a fault on another process explains it, it is only reported. Otherwise the whole
   * client ends.
   */
  #onCrash(name: string, exit: ProcessExit, { startedAt }: ProgramLife, wasRunning: boolean): void {
    if (this.#state === 'down') return
    const isConsequence = this.#backAt
      .entries()
      .some(([other, at]) => other !== name && startedAt < at && Date.now() < at + NOTICED_WITHIN_MS)
    if (wasRunning && isConsequence) {
      this.#reportExit(name, { ...exit, isConsequence })
      this.#reconcileSoon()
      return
    }
    this.#state = 'down'
    const at = Date.now()
    const askedBy = 'trellis' as const
    const others = [...this.#programs.values()]
      .flatMap(
        ({ life }) => life?.describe({ at, code: null, signal: 'SIGKILL' }, { at, askedBy, sent: ['SIGKILL'] }) ?? [],
      )
      .map(other => ({ ...other, askedBy }))
    this.#parts.onEnd({ ...exit, wasRunning, others })
  }

  /**
   * Gives each program the action that the faults ask for. While the programs are starting, this waits for the end of
   * `start`.
   */
  #reconcileSoon(): void {
    this.#changing = this.#changing.then(async () => {
      await this.#parts.node.untilRunning?.()
      for (const [name, program] of this.#programs) if (this.#state === 'up') await this.#disturb(name, program)
      for (const [name, program] of this.#programs) if (this.#state === 'up') await this.#restore(name, program)
    })
  }

  /** Kills, stops or pauses the program, as the faults in force ask. */
  async #disturb(name: string, program: Program): Promise<void> {
    const restarts = this.#faultsOn(name, 'restart').filter(({ id }) => !this.#restarted.has(id))
    for (const { id } of restarts) this.#restarted.add(id)
    const kills = this.#faultsOn(name, 'kill').length > 0
    const pauses = this.#faultsOn(name, 'pause').length > 0
    const { life } = program
    if (!life || !(kills || pauses || restarts.length > 0)) return
    this.#backAt.set(name, Infinity)
    if (kills || restarts.length > 0) {
      await program.act(kills ? 'kill' : 'halt', { graceMs: this.#parts.stopTimeoutMs })
      const exit = required(program.exits[0], 'the exit of process', name)
      // The process had already crashed before the fault, and only its output was still open.
      if (!exit.sent) return this.#onCrash(name, exit, life, true)
      this.#reportExit(name, { ...exit, askedBy: 'experiment' })
      return this.#report(name, kills ? 'killed' : 'stopped')
    }
    const { pid, runningThreads } = await program.act('pause')
    if (pid !== null && !runningThreads && program.status.state === 'paused') this.#report(name, 'paused')
  }

  /** Starts or resumes the program if no fault keeps it down or paused any more. */
  async #restore(name: string, program: Program): Promise<void> {
    if (this.#faultsOn(name, 'kill').length > 0) return
    const { state } = program.status
    // A process that has exited because it lost another one restarts only when no process is missing.
    if (state === 'killed' || (state === 'waiting' && this.#faults.every(({ does }) => does === 'restart'))) {
      await this.#launch(name, program)
      if (program.life) this.#report(name, 'started')
    }
    if (this.#faultsOn(name, 'pause').length > 0) return
    if (state === 'paused') {
      await program.act('resume')
      this.#report(name, 'resumed')
    }
    this.#markAvailable(name)
  }

  #markAvailable(name: string): void {
    if (this.#backAt.get(name) === Infinity) this.#backAt.set(name, Date.now())
  }

  #faultsOn(name: string, does: ProcessFault['does']): ProcessFault[] {
    return this.#faults.filter(fault => fault.name === name && fault.does === does)
  }

  /** The main process is named too, because an end without a name is that of the whole node. */
  #reportExit(name: string, { at: _, ...exit }: ProcessExit): void {
    const reason = exit.process ? exit.reason : `process ${name} ${exit.reason}`
    // A shutdown that a kill of the whole node has cut short did not fail.
    if (!this.#parts.node.gone?.aborted) this.#parts.emit?.({ kind: 'exit', ...exit, process: name, reason })
  }

  #report(name: string, change: Extract<NewEvent, { kind: 'process' }>['change']): void {
    this.#parts.emit?.({ kind: 'process', name, change })
  }
}
