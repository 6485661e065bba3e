// Explains in words how nodes have executed a block differently. Several findings each see a part of such a
// disagreement, and all of them get the same explanation. A *side* is a group of nodes with the same result, and a
// *draft* is a transaction that Trellis' generator has proposed.

import { hashKey, shortHash } from '../../../api/values/hash.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { truncated } from '../../../foundation/text/truncated.ts'
import type { RunHistory } from '../../history/history.ts'
import { oncePerHistory } from '../../history/once.ts'
import { outsiders } from '../../history/wording.ts'
import { type FollowedDraft, followDrafts } from '../../history/workload/drafts.ts'
import type { Disagreement } from '../../model/chain/disagreement.ts'
import { distinctionsOf } from './distinctions.ts'

const MAX_SHOWN_VALUES = 3
const MAX_SHOWN_CHARS = 48

export interface Explanation {
  readonly height: number
  /** Names the block, the transaction, the field, and how the odd nodes differed from the others. */
  readonly text: string
  /** A line for each side, with its whole values. */
  readonly evidence: readonly string[]
  /** The nodes outside the largest side; all of them if none is the largest. */
  readonly odd: readonly string[]
  /** The label of the draft whose result differs, or else the labels of all generated transactions in the block. */
  readonly drafts: readonly number[]
}

/** Returns the explanation, or undefined if no nodes were seen to execute a block differently. */
export const explanationOf = oncePerHistory((history): Explanation | undefined => {
  const { disagreement } = history.record
  if (!disagreement) return undefined
  const { height, isFirst, sides, transactions, transaction } = disagreement
  const byId = new Map(followDrafts(history.record).map(draft => [hashKey(draft.id ?? ''), draft]))
  const draftsOf = (ids: readonly string[]): FollowedDraft[] => ids.flatMap(id => byId.get(hashKey(id)) ?? [])
  const [culprit] = draftsOf(transaction ? [transaction] : [])
  const block = isFirst ? `first disagree on block ${height}` : `disagree on block ${height}, if not earlier`
  const what = [...refusalPhrases(disagreement), ...resultPhrases(disagreement, culprit), ...statePhrases(disagreement)]
  return {
    height,
    text: `the nodes ${block}: ${what.join(', and ')}; ${oddNodesText(history, disagreement)}`,
    evidence: sides.map(side => sideLine(disagreement, side)),
    odd: outsiders(sides.map(({ nodes }) => nodes)),
    drafts: (culprit ? [culprit] : draftsOf(transactions)).map(({ draft }) => draft.label),
  }
})

function refusalPhrases({ sides }: Disagreement): string[] {
  const refusing = sides.flatMap(({ nodes, isRefused }) => (isRefused ? nodes : []))
  return refusing.length > 0 ? [`${listed(refusing, 3)} refused it`] : []
}

/** Says which transaction and field differ. `culprit` is the draft of that transaction, if it was generated. */
function resultPhrases(disagreement: Disagreement, culprit: FollowedDraft | undefined): string[] {
  const { transactions, hasResults, transaction, field } = disagreement
  const values = `${field} is ${valuesText(disagreement)}`
  if (transaction) {
    const generated = culprit ? ` (${culprit.draft.type}, draft ${culprit.draft.label})` : ''
    return [`in the result of transaction ${shortHash(transaction)}${generated}, ${values}`]
  }
  if (!hasResults) return ['the results of its transactions could not be compared']
  const none = transactions.length > 0 ? "no transaction's result differs" : 'it has no transactions'
  return [field ? `${none}, but ${values}` : none]
}

/** Returns a text such as `7 on a, b but 8 on c`. */
function valuesText({ sides }: Disagreement): string {
  const texts = sides.flatMap(({ value }) => value ?? [])
  const [first = ''] = texts
  let alike = 0
  while (alike < first.length && texts.every(text => text[alike] === first[alike])) alike++
  // Long values are shown from shortly before their first difference.
  const from = texts.length < 2 || alike < MAX_SHOWN_CHARS - 1 ? 0 : alike - MAX_SHOWN_CHARS / 4
  const shown = (value: string | undefined): string =>
    value ? `${from > 0 ? '…' : ''}${truncated(value.slice(from), MAX_SHOWN_CHARS)}` : value === '' ? 'empty' : 'absent'
  const [most, ...rest] = [...Map.groupBy(sides, ({ value }) => value)].slice(0, MAX_SHOWN_VALUES).map(
    ([value, same]) =>
      `${shown(value)} on ${listed(
        same.flatMap(({ nodes }) => nodes),
        2,
      )}`,
  )
  return `${most} but ${rest.join(' and ')}`
}

function statePhrases({ sides, stores }: Disagreement): string[] {
  if (new Set(sides.flatMap(({ root }) => root ?? [])).size < 2) return []
  const names = listed(stores.map(store => `\`${store}\``))
  return [
    `the state root differs${stores.length > 0 ? ` in the ${stores.length > 1 ? 'stores' : 'store'} ${names}` : ''}`,
  ]
}

/** Says what set the nodes outside the largest side apart from it, such as a restart. */
function oddNodesText(history: RunHistory, disagreement: Disagreement): string {
  const [largest = [], ...smaller] = disagreement.sides.map(({ nodes }) => nodes)
  const isTie = largest.length === smaller[0]?.length
  if (isTie && smaller.length > 1)
    return `they have ${smaller.length + 1} different results, as with the order of a map, a clock or chance`
  const odd = smaller.flat()
  const unlike = (side: readonly string[], others: readonly string[]): string[] => {
    const phrases = distinctionsOf(history, disagreement, side, others)
    const subject = `unlike ${isTie ? listed(others, 3) : 'the others'}, ${listed(side, 3)}`
    return phrases.length > 0 ? [`${subject} ${new Intl.ListFormat('en-GB').format(phrases)}`] : []
  }
  // Without a majority, either side may be the one that is wrong.
  const found = [...unlike(odd, largest), ...(isTie ? unlike(largest, odd) : [])]
  return found.join('; ') || `Trellis knows of nothing that sets ${listed(odd, 3)} apart from ${listed(largest, 3)}`
}

/** Returns the line of evidence for one side. */
function sideLine({ height, field }: Disagreement, { nodes, isRefused, root, value }: Disagreement['sides'][number]) {
  const parts = [
    ...(isRefused ? ['refused'] : []),
    ...(field ? [`${field} is ${value ?? 'absent'}`] : []),
    ...(root ? [`the state root is ${shortHash(root)}`] : []),
  ]
  return `block ${height} on ${listed(nodes)}: ${parts.join(', ') || 'executed'}`
}
