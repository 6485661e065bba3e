/** What the record shows of one fault's effect. */
export interface FaultEffect {
  /** Whether it took effect; null when the record does not show it. */
  readonly holds: boolean | null
  readonly text: string
  /** True when it does not hold only because the fault found nothing to act on. */
  readonly isIdle?: boolean
  readonly lines: readonly string[]
  readonly figures: Readonly<Record<string, number>>
}

/** false if either is false, else null if either is null, else true. */
export const both = (a: boolean | null, b: boolean | null): boolean | null =>
  a === false || b === false ? false : a === null || b === null ? null : true
