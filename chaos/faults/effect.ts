/** What the record of a run shows of one fault's effect. A run passes only if its faults provably took effect. */
export interface FaultEffect {
  /** This says whether the fault took effect. It is null if the record does not show that. */
  readonly holds: boolean | null
  /** This sentence sums up the evidence for the verdict. */
  readonly text: string
  /** True if the fault had no effect only because it found nothing to act on. */
  readonly isIdle?: boolean
  /** These lines give the details, usually one for each target. */
  readonly lines: readonly string[]
  /** These are the measured values by their names, such as `delayedBytes`. */
  readonly figures: Readonly<Record<string, number>>
}

/**
 * Combines two results in three-valued logic: false if either is false, otherwise null if either is null, otherwise
 * true.
 */
export function both(a: boolean | null, b: boolean | null): boolean | null {
  if (a === false || b === false) return false
  return a === null || b === null ? null : true
}
