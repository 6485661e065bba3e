// Whether finality stands still. The page does not know how often a chain finalizes, so it goes by what it has seen. Pure.
import { median } from '../../foundation/math/statistics.ts'
import type { ConditionRow } from '../../sdk/model/testnet-summary.ts'

/** Shorter pauses are never marked. */
const MIN_STILL_MS = 5_000
/** A pause of so many usual steps is marked even while the conditions of the testnet hold. */
const STILL_STEPS = 3
/** Fewer steps say nothing about the usual one. */
const MIN_STEPS = 3

interface FinalitySample {
  readonly at: number
  readonly finalized: number | null
}

/** Returns for how many milliseconds finality has been seen to stand still; undefined while its pause is usual. */
export function finalityStillMs(
  history: readonly FinalitySample[],
  conditions: readonly ConditionRow[],
): number | undefined {
  const known = history.filter(({ finalized }) => finalized !== null)
  if (known.length === 0 || !conditions.some(({ name }) => name === 'Finalizing')) return undefined
  const changes = known.filter(({ finalized }, index) => index > 0 && finalized !== known[index - 1]!.finalized)
  const steps = changes.slice(1).map(({ at }, index) => at - changes[index]!.at)
  const usualMs = steps.length >= MIN_STEPS ? median(steps) : undefined
  const isReported = conditions.some(({ code }) => code === 'FinalityLags' || code === 'HeightStill')
  const limitMs = isReported ? (usualMs ?? 0) : STILL_STEPS * (usualMs ?? Number.POSITIVE_INFINITY)
  const stillMs = known.at(-1)!.at - (changes.at(-1) ?? known[0]!).at
  return stillMs >= Math.max(MIN_STILL_MS, limitMs) ? stillMs : undefined
}
