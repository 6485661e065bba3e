// Formats the progress line of a search.

import { faultsTried, survivedText } from '../../api/results/search.ts'
import { REPETITIONS } from '../../chaos/explore/shrink.ts'
import { distinctFinds, type SearchState } from '../../chaos/explore/state.ts'
import { crashPointsOf, type SearchGoals } from '../../chaos/explore/summary.ts'
import { age, plural } from '../../foundation/text/format.ts'

/** Returns a line such as `12 runs done, 80 faults, 1 find, 7m left | shrinking 1-end: 2 faults`. */
export function progressText(
  state: SearchState,
  { crashedGroups }: Pick<SearchGoals, 'crashedGroups'>,
  leftMs: number,
  running: readonly { readonly faults: number }[],
): string {
  const { runs, furtherRuns, tried, finds, toConfirm } = state
  const open = finds.filter(({ isRepeatable }) => isRepeatable !== false)
  const large = open.find(({ isShrunk }) => !isShrunk)
  const unrated = open.find(({ of }) => of < REPETITIONS)
  const doing =
    (toConfirm.length > 0 && 'confirming a failure') ||
    (large && `shrinking ${large.name}: ${plural(large.candidate.experiment.spec.faults.length, 'fault')}`) ||
    (unrated && `repeating ${unrated.name}: ${unrated.fails} of ${unrated.of} failed`)
  const done = runs.passed + runs.failed + runs.inconclusive + furtherRuns
  const points = crashPointsOf(state)
  const work =
    crashedGroups && points.known > 0
      ? survivedText(points)
      : plural(
          running.reduce((sum, { faults }) => sum + faults, faultsTried(tried)),
          'fault',
        )
  return `${plural(done, 'run')} done, ${work}, ${plural(distinctFinds({ finds }).length, 'find')}, ${leftMs > 0 ? `${age(leftMs)} left` : 'waiting for the last runs'}${doing ? ` | ${doing}` : ''}`
}
