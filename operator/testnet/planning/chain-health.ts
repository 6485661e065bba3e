// Decides whether the chain is healthy enough for the operator to restart the next nodes of a rolling update.

import { listed } from '../../../foundation/text/listed.ts'
import { greatestOf, hasGrown, oneChain } from '../../../testnet/state/convergence.ts'
import type { PollAnswers } from '../observing/answers.ts'
import type { ChainHealth } from './rollout.ts'

/**
 * Returns what a rollout must wait for, judging by the answers of the nodes that are ready. `split` is set unless all
 * of them follow one chain, and `still` is set unless that chain grows. Both texts complete "waiting for …".
 */
export function chainHealth(answers: PollAnswers, blockIntervalMs: number): ChainHealth {
  const { asked, latest, earlier, silent, maxLag, earlierAt, headAgeMs } = answers
  const agreed = oneChain(latest, maxLag)
  const height = greatestOf(latest, ({ head }) => head.height) ?? 0
  const split = !asked
    ? 'the nodes to be polled'
    : silent.length > 0
      ? `an answer from ${listed(silent)}`
      : `the heads to agree: ${agreed.reason}`
  return {
    split: asked && silent.length === 0 && agreed.holds ? undefined : split,
    still: hasGrown(latest, earlier) ? undefined : `the height to advance beyond ${height}`,
    earlierAt,
    headAgeMs,
    blockIntervalMs,
  }
}
