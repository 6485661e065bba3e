// What a verdict says about the machine on which its run took place.

import type { Verdict } from '../../api/results/verdict.ts'

/** Whether the machine may have been too slow for the run. That also keeps a testnet from its steady state. */
export const wasOverloaded = ({ findings }: Pick<Verdict, 'findings'>): boolean =>
  findings.some(({ cause }) => cause === 'late-machine' || cause === 'no-steady-state')

/** Whether a late machine made the run inconclusive. What then had too little time is no further reason. */
export function isOnlyOverloaded({ result, findings }: Pick<Verdict, 'result' | 'findings'>): boolean {
  const doubts = new Set(findings.flatMap(({ passed, cause }) => (passed || cause === 'too-short' ? [] : [cause])))
  return result === 'inconclusive' && doubts.size === 1 && doubts.has('late-machine')
}
