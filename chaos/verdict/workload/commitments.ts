// A part of the finding `results`: compares the hashes in the block headers of the final chain, such as the root of the
// receipts, with what Trellis' wallets have computed from the content of the blocks. A *reading* is one node's answer
// with that content.
//
// Many chains have the API of a standard such as Ethereum's, but hash in their own way. So a field must be right only
// if it was right in some block of the same *format*, such as one with the same types of transactions. That shows that
// the chain follows the standard, because a hash cannot be right by accident. `gasUsed` and `logsBloom` can, so the
// wallet restricts these two further (ADR 13).

import type { BlockReading } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { type FilledGroup, groupByKey } from '../../history/groups.ts'
import type { RunHistory } from '../../history/history.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import type { ReadBlock } from '../../history/workload/workload-log.ts'
import type { Violation } from '../answer.ts'

/** One field of a header, and the value that was computed for it from one reading of its block. */
interface Comparison {
  readonly field: string
  readonly claimed: string
  readonly computed: string
  readonly reading: BlockReading
  /** The reading that has the header. It is a reading of the next block if that block commits to the results. */
  readonly header: BlockReading
}

interface JudgedCommitments {
  readonly violations: Violation[]
  /** The number of blocks in which a field was right, and the names of those fields. */
  readonly blocks: number
  readonly fields: string[]
  /** The names of the fields that were right in no block of some format, and so are not demanded there. */
  readonly uncheckedFields: string[]
  readonly remarks: string[]
}

export function judgeCommitments(history: RunHistory): JudgedCommitments {
  const { chain } = workloadOf(history)
  const all = chain.flatMap(({ results }, index) => (results ? comparisonsOf(results, chain[index + 1]?.results) : []))
  const { right = [], other = [] } = Object.groupBy(all, it => (it.claimed === it.computed ? 'right' : 'other'))
  const rightByRule = Map.groupBy(right, ruleOf)
  const { wrong = [], unchecked = [] } = Object.groupBy(other, it =>
    rightByRule.has(ruleOf(it)) ? 'wrong' : 'unchecked',
  )
  const violations = [...groupByKey(wrong, ({ reading }) => reading).values()].map(ofReading => {
    const rule = ruleOf(ofReading[0])
    return violationOf(ofReading, required(rightByRule.get(rule), 'a right comparison of', rule))
  })
  const why = "no block of this format has the standard's value there"
  const remark = `${listed(fieldsOf(unchecked))} of ${plural(countBlocks(unchecked), 'block')} could not be checked: ${why}`
  return {
    violations,
    blocks: countBlocks(right),
    fields: fieldsOf(right),
    uncheckedFields: fieldsOf(unchecked),
    remarks: unchecked.length > 0 ? [remark] : [],
  }
}

function comparisonsOf({ readings }: ReadBlock, next: ReadBlock | undefined): Comparison[] {
  return readings.flatMap(reading =>
    Object.entries(reading.commitments?.computed ?? {}).flatMap(([field, computed]) => {
      const compare = (header: BlockReading, claimed: string | undefined) =>
        claimed === undefined ? [] : [{ field, claimed, computed, reading, header }]
      const ofNext = next?.readings.flatMap(header => compare(header, header.commitments?.claimedOfParent?.[field]))
      return [...compare(reading, reading.commitments?.claimed[field]), ...(ofNext ?? [])]
    }),
  )
}

const ruleOf = ({ field, reading }: Comparison): string => `${field} ${reading.commitments?.format}`
const fieldsOf = (all: readonly Comparison[]): string[] => [...new Set(all.map(({ field }) => `\`${field}\``))]
const countBlocks = (all: readonly Comparison[]): number => new Set(all.map(({ reading }) => reading.height)).size

const differenceOf = ({ field, claimed, computed, header }: Comparison): string =>
  `\`${field}\` of block ${header.height} is ${claimed}, but the content gives ${computed}`

/**
 * Returns the violation of one reading. `right` are the comparisons which show that the chain follows the standard for
 * the first wrong field.
 */
function violationOf(wrong: FilledGroup<Comparison>, right: readonly Comparison[]): Violation {
  const [first] = wrong
  const { field, reading, header } = first
  return {
    text: `block ${reading.height} at ${reading.node} is not what its chain commits to: ${differenceOf(first)}`,
    limit: `\`${field}\` follows from the content by the standard, as it does in ${plural(countBlocks(right), 'block')}`,
    at: Math.max(reading.end, header.end),
    nodes: [...new Set([reading.node, header.node])],
    evidence: wrong.map(differenceOf),
    symptom: 'wrong-commitment',
  }
}
