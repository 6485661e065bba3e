// Finds out which *life events* a search can put into its random experiments. These are the boundaries of the chain's
// calendar, such as epochs and forks, and changes of its validators, releases and date.

import type { SearchKind } from '../../api/results/search.ts'
import { kindsOf } from '../../chaos/explore/candidate.ts'
import { drawScene } from '../../chaos/explore/life/scenes.ts'
import { storyOfAllEvents } from '../../chaos/explore/life/stories.ts'
import { FaultChoices } from '../../chaos/faults/choices.ts'
import { allLifeEvents } from '../../chaos/faults/life-events.ts'
import { nearForks, nearPeriods } from '../../chaos/model/calendar/near-entries.ts'
import { Chance } from '../../foundation/math/chance.ts'
import { drawRun, type RunDrawTerms } from './draw-run.ts'

export interface DrawableLife {
  /** Whether a run can wait for a boundary of the calendar. */
  readonly hasNearBoundary: boolean
  /** Holds the kinds of event that cannot be drawn, each with the reason. */
  readonly refusals: ReadonlyMap<SearchKind, string>
}

/**
 * Tries to draw each kind of event on these variants of the testnet. A kind is refused only if no variant allows it,
 * and the reason then comes from the first variant.
 */
export function findDrawableLife(testnets: readonly Pick<RunDrawTerms, 'space' | 'check'>[]): DrawableLife {
  const refusals = new Map<SearchKind, string>()
  const [first] = testnets
  for (const event of allLifeEvents) {
    const faults = first ? drawScene({ events: [event] }, new FaultChoices(new Chance(event.kind), first.space)) : []
    const checked = faults.length > 0 ? first?.check(faults) : undefined
    refusals.getOrInsert(event.kind, typeof checked === 'string' ? checked : event.whyNone)
  }
  // Of all variations, only those of the calendar make further events possible.
  const different = Map.groupBy(testnets, ({ space }) => JSON.stringify(space.testnet.calendar))
  for (const [terms] of different.values()) {
    const run = terms && drawRun(storyOfAllEvents, { ...terms, key: '', leftMs: Number.POSITIVE_INFINITY })
    for (const kind of run ? kindsOf(run) : []) refusals.delete(kind)
  }
  const hasNearBoundary = testnets.some(({ space: { testnet } }) => [...nearPeriods(testnet), ...nearForks(testnet)][0])
  return { hasNearBoundary, refusals }
}
