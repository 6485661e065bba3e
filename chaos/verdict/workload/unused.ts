// Reports the nodes and accounts that the workload could no longer use. They leave no failed operation in the record,
// so the finding `transactions` has to name them. A *wallet* is the part of Trellis that signs and sends transactions
// through one node.

import type { Gap } from '../../../api/results/verdict.ts'
import { plural } from '../../../foundation/text/format.ts'
import { respondsWithinMs } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'

/** Returns a gap for each node whose wallet still failed well after the faults, and never recovered. */
export function findUnusedNodes({ record, faults, expected, full }: RunHistory): Gap[] {
  return (record.workload?.failingWallets ?? [])
    .filter(({ node }) => expected.includes(node) && full.includes(node))
    .filter(({ from, to }) => to - Math.max(from, faults?.to ?? from) > respondsWithinMs(record.testnet))
    .map(({ node, reason }) => ({ reason: `the workload could not use ${node} (${reason})`, fix: 'see its log' }))
}

/** Returns a remark if accounts of the workload have stopped sending. */
export function strandedRemarks({ record }: RunHistory): string[] {
  const { strandedAccounts } = record.workload ?? {}
  if (!strandedAccounts) return []
  const why = 'a node showed too few funds, or a nonce or coin that no sent transaction explains'
  return [`${plural(strandedAccounts, 'account')} of the workload stopped sending: ${why}`]
}
