// The nodes and accounts that the workload could no longer use. They leave no failed operation, so the verdict
// names them.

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

export function strandedRemarks({ record }: RunHistory): string[] {
  const { strandedAccounts } = record.workload ?? {}
  if (!strandedAccounts) return []
  const why = 'a node showed too few funds, or a nonce or coin that no sent transaction explains'
  return [`${plural(strandedAccounts, 'account')} of the workload stopped sending: ${why}`]
}
