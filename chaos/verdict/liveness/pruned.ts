// Recognizes a node that cannot catch up because all its peers have pruned the blocks that it missed (ADR 21). The
// finding `healed` is then inconclusive instead of failed. A *round* is one sample of every node.

import { plural } from '../../../foundation/text/format.ts'
import type { RunHistory } from '../../history/history.ts'
import type { RunRound } from '../../history/rounds.ts'
import { retainedBlocksOf } from '../../model/calendar/windows.ts'
import { highestHead, isOneHead, MAX_LAG_BLOCKS, withoutNodes } from '../../model/chain/convergence.ts'

/**
 * Returns why the nodes that are behind in this round could not catch up, if pruning explains all that is wrong in the
 * round. It does if each of them was already further behind than the calendar's `retained-blocks` at its first contact
 * with a peer after the faults.
 */
export function whyPrunedAway({ record, after }: RunHistory, last: RunRound): string | undefined {
  const retained = retainedBlocksOf(record.testnet)
  const stranded = last.views.filter(({ name, height }) => {
    const back = after.find(({ digests }) => digests.has(name) && digests.get(name)?.peers !== 0)
    // The peers go on pruning while the node asks for its first block.
    return back && highestHead(back) + MAX_LAG_BLOCKS - height > retained
  })
  const others = withoutNodes(new Set(stranded.map(({ name }) => name)), last)
  if (stranded.length === 0 || !isOneHead(others)) return undefined
  return `the nodes keep only ${plural(retained, 'block')}, and more were missed during the faults`
}
