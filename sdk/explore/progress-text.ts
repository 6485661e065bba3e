// Formats the progress line of a search. A *find* is a failure that the search first shrinks, and then repeats to see
// how often it fails.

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
  const unshrunk = open.find(({ isShrunk }) => !isShrunk)
  const unrepeated = open.find(({ of }) => of < REPETITIONS)
  const doing =
    (toConfirm.length > 0 && 'confirming a failure') ||
    (unshrunk && `shrinking ${unshrunk.name}: ${plural(unshrunk.candidate.experiment.spec.faults.length, 'fault')}`) ||
    (unrepeated && `repeating ${unrepeated.name}: ${unrepeated.fails} of ${unrepeated.of} failed`)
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
