import { explained } from './tally.ts'
import { disagrees, type TrialKind, trial } from './trial.ts'

const MAX_EXPLAINED = 10

/** Runs the seeds from `first` to `last`, and explains the first runs that the judge gets wrong. README.md says what to do then. */
export function explainDisagreements(first: number, last: number, kind?: TrialKind): string[] {
  const wrong: string[] = []
  for (let seed = first; seed <= last && wrong.length < MAX_EXPLAINED; seed++) {
    const tried = trial(seed, kind)
    if (disagrees(tried)) wrong.push(explained(tried).join('\n'))
  }
  return wrong
}

/** Divides the seeds into ranges of a hundred, so that no test comes near its time limit when it gets little CPU time. */
export const inHundreds = (first: number, last: number): [first: number, last: number][] =>
  Array.from({ length: Math.ceil((last - first + 1) / 100) }, (_, index) => {
    const from = first + 100 * index
    return [from, Math.min(last, from + 99)]
  })
