// Whether the healed network keeps splitting, however short each time is.

import { span } from '../../foundation/format.ts'
import { quantile } from '../../foundation/statistics.ts'
import { isLasting } from '../link-rules.ts'
import { healedRounds, isApart } from './healing.ts'
import type { Observations, RunRound } from './observations.ts'

/** Holds, does not hold, or null when the record does not show it. */
export type Answer = readonly [holds: boolean | null, text: string]

/**
 * A network that splits this often since the heal, and for this share of the time, does not hold together. Healthy ones have
 * fewer and shorter forks: at most 3, and 24 %, in 500 simulated runs.
 */
const SPLITS = { unusual: 4, certain: 6 }
const SPLIT_SHARE = 0.25
/** A round waits 2 s for an answer. A node with an event in this time around its end was not away: only its answer was lost. */
const ALIVE_MS = 4_000

/** A block that reaches a node this much later than usual was held back: a busy machine delays it by less. */
const LATE_MS = 2_000
/** Late blocks closer together than this belong to one split. */
const ONE_SPLIT_MS = 3_000
/** Splits that held blocks back. Healthy networks had at most one in 10,000 simulated runs. */
const LATE_BLOCKS = { unusual: 2, certain: 4 }

export function splits(observations: Observations): Answer[] {
  // A split may end with a deep reorg, which must not start the count again.
  const healed = healedRounds(observations, []).at(-1)
  if (!healed) return []
  const since = `in the ${span(observations.ended - healed.at)} since it had healed`
  const heads = splitHeads(observations, healed.at)
  const late = lateBlocks(observations, healed.at)
  // A fault that lasts until the end can cause it.
  const isCertain = !observations.windows.some(({ compiled }) => isLasting(compiled))
  const answer = (isEnough: boolean, text: string): Answer => [isCertain && isEnough ? false : null, text]
  if (heads >= SPLITS.unusual) return [answer(heads >= SPLITS.certain, `the network split ${heads} times ${since}`)]
  if (late >= LATE_BLOCKS.unusual)
    return [answer(late >= LATE_BLOCKS.certain, `blocks were held back ${late} times ${since}`)]
  return []
}

/** How often the samples show different heads; 0 when that is for a short or usual share of the time. */
function splitHeads(observations: Observations, healedAt: number): number {
  const { after, before } = observations
  const splitsIn = (rounds: readonly RunRound[]): boolean[] =>
    rounds.map(round => isApart(observations, round, ALIVE_MS))
  const shareOf = (some: readonly boolean[]): number => some.filter(Boolean).length / Math.max(1, some.length)
  const since = splitsIn(after.filter(({ at }) => at >= healedAt))
  if (shareOf(since) < SPLIT_SHARE || shareOf(since) < 2 * shareOf(splitsIn(before))) return 0
  return since.filter((isSplit, index) => isSplit && !since[index - 1]).length
}

/** How often blocks produced since the heal reached a node long after another one. The time in a block may be that of its template. */
function lateBlocks({ blocks, deliveries, began, injecting }: Observations, healedAt: number): number {
  const usualMs = quantile(
    deliveries(began, injecting).map(({ event }) => event.delayMs),
    0.9,
  )
  const lateMs = LATE_MS + 2 * (usualMs ?? 0)
  const late = deliveries(healedAt, Number.POSITIVE_INFINITY)
    .flatMap(({ node, event }) => {
      const { madeAt, arrivals } = blocks.known.get(event.hash)!
      const firstAt = Math.min(...arrivals.values().map(({ receivedAt }) => receivedAt))
      return madeAt >= healedAt && arrivals.get(node)!.receivedAt - firstAt > lateMs ? [madeAt] : []
    })
    .sort((a, b) => a - b)
  return late.filter((at, index) => index === 0 || at - late[index - 1]! > ONE_SPLIT_MS).length
}
