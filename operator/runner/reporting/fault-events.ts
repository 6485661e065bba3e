// Decides on the Kubernetes events that mark the beginning and the end of each fault. Pure.
import { type ExperimentStatus, MAX_FAULTS } from '../../../api/cluster/status.ts'
import type { CountedFault } from '../../../chaos/progress/progress.ts'
import { plural } from '../../../foundation/text/format.ts'
import type { Notice } from '../../testnet/world.ts'

/** A fault begins, fails and ends at most once, however often it repeats. */
export const MAX_FAULT_EVENTS = 3 * MAX_FAULTS
const MAX_NAMED_NODES = 4

export class FaultEvents {
  readonly #reported = new Set<string>()

  /** `earlier` has the faults that a lost runner has left in the status. Their events are not reported again. */
  constructor(earlier: ExperimentStatus['faults'] = []) {
    for (const { name, state, injected, repetition } of earlier) {
      if (injected > 0) this.#markReported(name, 'FaultBegan')
      if (state === 'failed') this.#markReported(name, 'FaultFailed')
      if (state === 'over' && repetition === undefined) this.#markReported(name, 'FaultEnded')
    }
  }

  /** Returns the events that are due and have not been returned before. */
  take(faults: readonly CountedFault[], { isRunOver = false } = {}): Notice[] {
    return faults.flatMap(fault =>
      eventsSoFar(fault, isRunOver).filter(({ reason }) => this.#markReported(fault.name, reason)),
    )
  }

  /** Marks the event as reported. Returns true if it had not been reported before. */
  #markReported(fault: string, reason: string): boolean {
    const key = `${fault} ${reason}`
    if (this.#reported.has(key)) return false
    this.#reported.add(key)
    return true
  }
}

function eventsSoFar({ name, state, targets, injected, repetition }: CountedFault, isRunOver: boolean): Notice[] {
  const { number = 1, times = 1 } = repetition ?? {}
  // A step has no targets.
  const hasBegun = injected > 0 || number > 1 || state === 'active' || (state === 'over' && targets.length === 0)
  const events: Notice[] = []
  if (hasBegun) {
    const nodes = targets.length > MAX_NAMED_NODES ? plural(targets.length, 'node') : targets.join(', ')
    const again = times > 1 ? `, for the first of ${times} times` : ''
    events.push({ type: 'Normal', reason: 'FaultBegan', note: `fault ${name} began${nodes && ` on ${nodes}`}${again}` })
  }
  if (state === 'failed')
    events.push({ type: 'Warning', reason: 'FaultFailed', note: `fault ${name} failed; the verdict says why` })
  if (hasBegun && state === 'over' && (number === times || isRunOver)) {
    const after = times > 1 ? ` after ${number} of ${times} times` : ''
    events.push({ type: 'Normal', reason: 'FaultEnded', note: `fault ${name} ended${after}` })
  }
  return events
}
