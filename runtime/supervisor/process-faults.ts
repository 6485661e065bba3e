// Kills, pauses and restarts single processes of a client, and starts those again that have ended because they lost another one.
import type { HostFault, ProcessFault } from '../../api/host-faults.ts'
import type { ProcessExit } from '../../api/node-exit.ts'
import { pause } from '../../foundation/pause.ts'
import { workLimitMs } from '../../foundation/time-lapse.ts'
import type { NewEvent } from '../observe/events.ts'
import type { RunningProgram } from './running-program.ts'

/** A process may take so long after the end of a fault to give up. */
const NOTICED_WITHIN_MS = workLimitMs(3_000)
const POLL_MS = workLimitMs(100)
/** Stands for a cut among the names of processes, because it acts on both of its ends. */
const CUT = ''

export interface FaultyClient {
  /** In the order of their start. */
  readonly names: readonly string[]
  /** `changing` while all its processes start or stop. */
  state(): 'up' | 'changing' | 'over'
  running(name: string): RunningProgram | undefined
  /** Resolves when the process runs and listens, or cannot. */
  launch(name: string): Promise<unknown>
  /** Resolves once the whole node is not paused. */
  readonly untilRunning: (() => Promise<void>) | undefined
  readonly stopTimeoutMs: number
  readonly emit: (event: NewEvent) => void
}

export class ProcessFaults {
  readonly #client: FaultyClient
  #faults: readonly ProcessFault[] = []
  /** The ids of the restarts in force that have been made. */
  #restarted = new Set<string>()
  /** When the others got each process back; Infinity while they have to do without it. */
  readonly #backAt = new Map<string, number>()
  /** The processes that a fault has ended, and those that have ended without them. */
  readonly #hit = new Set<string>()
  readonly #followed = new Set<string>()
  #changing = Promise.resolve()

  constructor(client: FaultyClient) {
    this.#client = client
  }

  /** Whether a process is missing or has just come back, so that a client that does not answer must not be given up. */
  get isDisturbed(): boolean {
    return this.#backAt.values().some(at => Date.now() < at + NOTICED_WITHIN_MS)
  }

  /** Puts exactly these faults in force. Events report each change, which may take as long as a shutdown. @throws for an unknown name */
  apply(all: readonly HostFault[]): void {
    const faults = all.filter(fault => fault.kind === 'process')
    const unknown = faults.find(({ name }) => !this.#client.names.includes(name))
    if (unknown) throw new Error(`the node has no process ${unknown.name}`)
    if (faults.length + this.#faults.length === 0) return
    this.#faults = faults
    this.#restarted = this.#restarted.intersection(new Set(faults.map(({ id }) => id)))
    if (faults.some(({ does }) => does === 'cut')) this.#backAt.set(CUT, Infinity)
    else this.#giveBack(CUT)
    this.#reconcileSoon()
  }

  /** Takes the end of a process that nobody asked for. Returns whether a fault on another process explains it; otherwise it is a crash. */
  takeEnd(name: string, program: RunningProgram): boolean {
    const isConsequence = this.#backAt
      .entries()
      .some(([other, at]) => other !== name && program.startedAt < at && Date.now() < at + NOTICED_WITHIN_MS)
    if (!isConsequence) return false
    this.#followed.add(name)
    this.#reportExit(name, { ...program.exit, isConsequence })
    this.#reconcileSoon()
    return true
  }

  #reconcileSoon(): void {
    this.#changing = this.#changing.then(async () => {
      while (this.#client.state() === 'changing') await pause(POLL_MS)
      await this.#client.untilRunning?.()
      for (const name of this.#client.names) await this.#disturb(name)
      for (const name of this.#client.names) await this.#restore(name)
    })
  }

  async #disturb(name: string): Promise<void> {
    const restarts = this.#on(name, 'restart').filter(({ id }) => !this.#restarted.has(id))
    for (const { id } of restarts) this.#restarted.add(id)
    const [kills, pauses] = [this.#on(name, 'kill').length > 0, this.#on(name, 'pause').length > 0]
    const program = this.#client.running(name)
    if (!program || !(kills || pauses || restarts.length > 0)) return
    this.#backAt.set(name, Infinity)
    if (kills || restarts.length > 0) {
      this.#hit.add(name)
      const exit = await (kills ? program.kill() : program.stop(Date.now() + workLimitMs(this.#client.stopTimeoutMs)))
      this.#reportExit(name, { ...exit, askedBy: 'experiment' })
      return this.#report(name, kills ? 'killed' : 'stopped')
    }
    // Again at each renewal, because the end of a pause of the whole node continues all its processes.
    const wasPaused = program.isPaused
    if ((await program.pause()) && !wasPaused) this.#report(name, 'paused')
  }

  async #restore(name: string): Promise<void> {
    if (this.#on(name, 'kill').length > 0 || this.#client.state() !== 'up') return
    const isLacking = this.#faults.some(({ does }) => does !== 'restart')
    if (this.#hit.has(name) || (this.#followed.has(name) && !isLacking)) {
      this.#followed.delete(name)
      this.#hit.delete(name)
      await this.#client.launch(name)
      if (this.#client.running(name)) this.#report(name, 'started')
    }
    if (this.#on(name, 'pause').length > 0) return
    if (this.#client.running(name)?.resume()) this.#report(name, 'resumed')
    this.#giveBack(name)
  }

  #giveBack(name: string): void {
    if (this.#backAt.get(name) === Infinity) this.#backAt.set(name, Date.now())
  }

  #on(name: string, does: ProcessFault['does']): ProcessFault[] {
    return this.#faults.filter(fault => fault.name === name && fault.does === does)
  }

  /** The main process is named too, because an end without a name is that of the whole node. */
  #reportExit(name: string, { at: _, ...exit }: ProcessExit): void {
    const reason = exit.process ? exit.reason : `process ${name} ${exit.reason}`
    this.#client.emit({ kind: 'exit', ...exit, process: name, reason })
  }

  #report(name: string, change: Extract<NewEvent, { kind: 'process' }>['change']): void {
    this.#client.emit({ kind: 'process', name, change })
  }
}
