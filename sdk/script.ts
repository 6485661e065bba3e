// The controlling side of a scripted experiment, in which a test that uses the library injects and lifts faults one by
// one. It holds the state that the runner polls (chaos/experiment/script.ts), and learns from the runner's reports when
// a fault is in force or over.
import { EventEmitter, once } from 'node:events'
import type { FaultSpec } from '../chaos/experiment/schema.ts'
import type { ScriptState } from '../chaos/experiment/script.ts'

export class Script {
  #state: ScriptState
  readonly #inForce = new Set<string>()
  readonly #over = new Set<string>()
  /** Holds the nodes that the runner has picked, by the name of the fault. */
  readonly picked = new Map<string, string[]>()
  readonly #reports = new EventEmitter().setMaxListeners(0)

  constructor(first: FaultSpec, limits?: ScriptState['limits']) {
    this.#state = { faults: [first], limits, lifted: [], isComplete: false }
  }

  /** Returns the state, which is a new object after each change. */
  get state(): ScriptState {
    return this.#state
  }

  add(fault: FaultSpec, limits?: ScriptState['limits']): void {
    this.#state = { ...this.#state, faults: [...this.#state.faults, fault], limits }
  }

  lift(name: string): void {
    if (!this.#state.lifted.includes(name)) this.#state = { ...this.#state, lifted: [...this.#state.lifted, name] }
  }

  /** Tells the runner that no further fault will come. */
  complete(): void {
    this.#state = { ...this.#state, isComplete: true }
  }

  /** Takes the runner's report that a fault is in force on all its targets, or is over. */
  report(
    name: string,
    { isOver, picked }: { readonly isOver: boolean; readonly picked?: readonly string[] | undefined },
  ): void {
    if (picked) this.picked.set(name, [...picked])
    this.#inForce.add(name)
    if (isOver) this.#over.add(name)
    this.#reports.emit('report')
  }

  isOver(name: string): boolean {
    return this.#over.has(name)
  }

  /** Resolves when the fault has reached the stage. Rejects when the signal aborts first. */
  async reached(name: string, stage: 'in force' | 'over', signal: AbortSignal): Promise<void> {
    const names = stage === 'over' ? this.#over : this.#inForce
    while (!names.has(name)) await once(this.#reports, 'report', { signal })
  }
}
