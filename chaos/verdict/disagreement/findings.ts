// Adds likely causes to a failed finding: how nodes have executed a block differently (explanation.ts), and which
// drafts are suspects. A *draft* is a transaction that Trellis' generator has proposed, and its label is its number.

import { type Finding, MAX_EVIDENCE } from '../../../api/results/verdict.ts'
import { POLL_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { inFlightMs } from '../../history/spans.ts'
import { firstLines } from '../../history/wording.ts'
import { followDrafts } from '../../history/workload/drafts.ts'
import { type Explanation, explanationOf } from './explanation.ts'

/** These findings fail when a node or the chain does not finish a block. */
const standstills: readonly Finding['id'][] = ['crash', 'alarms', 'halt', 'responsive', 'healed']
/** These findings show a disagreement, or follow from one. */
const explainable: readonly Finding['id'][] = [
  'fork',
  'state',
  'results',
  'answers',
  'reads',
  'validators',
  ...standstills,
]

/**
 * Returns the explanation of the nodes' disagreement if it applies to this finding. It does not apply to the crash of a
 * node that agreed with the majority, for example.
 */
function explanationFor(history: RunHistory, { id, passed, nodes }: Finding): Explanation | undefined {
  const explanation = passed === false && explainable.includes(id) ? explanationOf(history) : undefined
  const isAboutOddNode = id === 'halt' || (nodes?.some(node => explanation?.odd.includes(node)) ?? true)
  return isAboutOddNode ? explanation : undefined
}

/** Returns the finding with the explanation and the suspect drafts added, if it has any. */
export function withExplanation(history: RunHistory, finding: Finding): Finding {
  const explanation = explanationFor(history, finding)
  const drafts = explanation?.drafts ?? unfinishedDrafts(history, finding)
  const lines = explanation && [explanation.text, ...explanation.evidence, ...finding.evidence]
  return {
    ...finding,
    ...(lines && { evidence: firstLines(lines, MAX_EVIDENCE) }),
    ...(explanation && { disputedBlock: explanation.height }),
    ...(drafts.length > 0 && { drafts }),
  }
}

/** Returns the end of the verdict's reason; empty unless a disagreement explains this finding. */
export function disagreementClause(history: RunHistory, finding: Finding): string {
  const explanation = explanationFor(history, finding)
  return explanation ? `; ${explanation.text}` : ''
}

/**
 * Returns the labels of the drafts that may have been in the block which the finding's nodes never finished. Those are
 * the drafts that other nodes have executed at that height, and those that were still waiting for a block.
 */
function unfinishedDrafts({ record }: RunHistory, { id, passed, at, nodes }: Finding): number[] {
  if (passed !== false || at === undefined || !record.drafts || !standstills.includes(id)) return []
  const stuck = record.samples.filter(sample => sample.at <= at + POLL_MS && (nodes?.includes(sample.node) ?? true))
  const heads = new Map(stuck.flatMap(({ node, status }) => (status ? [[node, status.head.height] as const] : [])))
  const next = Math.max(0, ...heads.values()) + 1
  // The time of a halt is that of the last block. The block that never came may also contain drafts that were sent a
  // little later, until it was proposed.
  const until = at + (id === 'halt' ? inFlightMs(record.testnet.blockIntervalMs) : 0)
  return followDrafts(record)
    .filter(draft => draft.height === next || (draft.result === 'sent' && draft.at <= until))
    .map(({ draft }) => draft.label)
}
