// Decides whether finality stands still. The page does not know how often a chain finalizes, so it goes by the "steps"
// that it has seen: the times between two changes of the finalized height. This file is pure.
import { median } from '../../foundation/math/statistics.ts'
import type { ConditionRow } from '../../sdk/model/testnet-summary.ts'

/** Shorter pauses are never marked. */
const MIN_STILL_MS = 5_000
/** A pause of this many usual steps is marked even while the conditions of the testnet hold. */
const STILL_STEPS = 3
/** Fewer steps say nothing about the usual one. */
const MIN_STEPS = 3

interface FinalitySample {
  readonly at: number
  readonly finalized: number | null
}

/** Returns for how many milliseconds finality has been seen to stand still, or undefined while its pause is usual. */
export function finalityStillMs(
  history: readonly FinalitySample[],
  conditions: readonly ConditionRow[],
): number | undefined {
  const known = history.filter(({ finalized }) => finalized !== null)
  const [first] = known
  if (!first || !conditions.some(({ name }) => name === 'Finalizing')) return undefined
  const steps: number[] = []
  let latest = first
  let changedAt: number | undefined
  for (const sample of known) {
    if (sample.finalized !== latest.finalized) {
      if (changedAt !== undefined) steps.push(sample.at - changedAt)
      changedAt = sample.at
    }
    latest = sample
  }
  const usualMs = steps.length >= MIN_STEPS ? median(steps) : undefined
  const isReported = conditions.some(({ code }) => code === 'FinalityLags' || code === 'HeightStill')
  const limitMs = isReported ? (usualMs ?? 0) : STILL_STEPS * (usualMs ?? Number.POSITIVE_INFINITY)
  const stillMs = latest.at - (changedAt ?? first.at)
  return stillMs >= Math.max(MIN_STILL_MS, limitMs) ? stillMs : undefined
}
