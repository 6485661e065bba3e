// Tells from a verdict whether the machine was too busy for its run. Such a machine is called *late*, because its
// timers fire late.

import type { Verdict } from '../../api/results/verdict.ts'

/**
 * Returns whether the machine may have been too slow for the run. A slow machine can also keep a testnet from its
 * steady state.
 */
export const wasOverloaded = ({ findings }: Pick<Verdict, 'findings'>): boolean =>
  findings.some(({ cause }) => cause === 'late-machine' || cause === 'no-steady-state')

/**
 * Returns whether only a late machine made the run inconclusive. Checks that then had too little time do not count as
 * another reason.
 */
export function isOnlyOverloaded({ result, findings }: Pick<Verdict, 'result' | 'findings'>): boolean {
  const doubts = new Set(findings.flatMap(({ passed, cause }) => (passed || cause === 'too-short' ? [] : [cause])))
  return result === 'inconclusive' && doubts.size === 1 && doubts.has('late-machine')
}
