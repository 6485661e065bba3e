// How reports and statuses word the outcome of a finding and of a run.
import type { Finding, Verdict } from '../../api/verdict.ts'

/** The headline of a verdict contains these words if they are true. */
export const OVERLOADED = 'the machine was overloaded'

export type FindingOutcome = 'passed' | 'failed' | 'warning' | 'not measured' | 'not judged' | 'no limit'

export function findingOutcome({ passed }: Finding): FindingOutcome {
  if (passed !== null) return passed ? 'passed' : 'failed'
  return 'not measured'
}

/** Returns the finding that says that the machine was overloaded, if it was. */
export const overloadOf = ({ findings }: Pick<Verdict, 'findings'>): Finding | undefined =>
  findings.find(({ id, figures }) => id === 'conditions' && figures.overloaded)

/** Returns the reason of the verdict, which names an overloaded machine whatever decided the result. */
export const headlineOf = (verdict: Pick<Verdict, 'reason' | 'findings'>): string =>
  overloadOf(verdict) && !verdict.reason.includes(OVERLOADED) ? `${verdict.reason}; ${OVERLOADED}` : verdict.reason
