// Describes a wrong read: how it differs from the right values, and which rule it breaks.

import { shortHash } from '../../../api/values/hash.ts'
import type { OperationOf } from '../../../api/workload/operations.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import type { HeadRange } from '../../history/chain/head-ranges.ts'
import type { RunHistory } from '../../history/history.ts'
import { moment } from '../../history/wording.ts'
import { sumByKey } from '../../history/workload/replay.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import { type Answer, fails } from '../answer.ts'
import { magnitude } from './key-writes.ts'

export type Read = OperationOf<'read'> & { readonly value: string | null }
/** Amounts are compared as numbers. */
export type Value = string | bigint | null

interface Mismatch {
  readonly range: HeadRange
  readonly seen: Value
  readonly expected: readonly Value[]
  /** The newest block before the range after which the key had the value that was read. */
  readonly heldAt: number | undefined
  /** The *replay* computes the right values from the blocks. These reads have shown the value from which it starts. */
  readonly openings: readonly Read[]
  /** The ids of the transactions that led to the expected values. */
  readonly writers: readonly string[]
}

const valueText = (value: Value): string => (typeof value === 'string' ? `"${value}"` : `${value ?? 'no value'}`)

/** Returns the rule for the age of a state, as the limit of a finding. */
export const readLagText = ({ record: { testnet } }: RunHistory): string =>
  `the state of a block at most ${plural(testnet.readLag ?? 1, 'block')} behind the node's head (\`promises.readLag\`)`

/** Returns the failure of a read whose value fits no state that its node can have had. */
export function wrongRead(history: RunHistory, read: Read, mismatch: Mismatch): Answer {
  const { node, key, end, height } = read
  const { range, seen, expected, heldAt, openings, writers } = mismatch
  const { log } = workloadOf(history)
  const blocks = height === undefined ? `the blocks ${range.low} to ${range.high} give` : `block ${height} gives`
  const right = listed(expected.map(valueText), 3)
  const difference = findDifference(history, read, mismatch)
  const age = heldAt === undefined ? [] : `the value after block ${heldAt}`
  const explained = [difference?.text ?? [], age].flat().join(', and ')
  const text = `${node} read ${valueText(seen)} for ${key} ${moment(history, end)}, but ${blocks} only ${right}`
  const feeHint = difference?.mayBeHiddenFee && heldAt === undefined ? `; ${HIDDEN_FEES}` : ''
  const rule = `a read gives what the transactions up to ${height === undefined ? "the node's head" : 'its height'} have left`
  return fails('proof', {
    text: explained ? `${text}; that is ${explained}` : text,
    limit: heldAt !== undefined && height === undefined ? readLagText(history) : rule + feeHint,
    at: end,
    nodes: [node],
    evidence: openings
      .slice(-1)
      .map(it => `the replay starts from ${valueText(it.value)}, which ${it.node} read ${moment(history, it.end)}`),
    operations: [read, ...openings, ...writers.slice(0, 2).flatMap(id => log.get(id).sends.slice(0, 1))],
    symptom: 'wrong-read',
  })
}

const HIDDEN_FEES = 'if senders pay more than their receipts show, set `promises.receiptsShowFees: false`'

/**
 * Returns by how much an amount differs from the nearest right one, and which fee or transfer has that size.
 * `mayBeHiddenFee` is true if the account has paid for a transaction, and lacks an amount that nothing explains.
 */
function findDifference(history: RunHistory, { key, height }: Read, { range, seen, expected }: Mismatch) {
  if (typeof seen !== 'bigint') return undefined
  const differences = expected.flatMap(value => (typeof value === 'bigint' ? seen - value : []))
  const [nearest] = differences.sort((a, b) => Number(magnitude(a) - magnitude(b)))
  if (nearest === undefined) return undefined
  const amounts = amountsOf(history, key, height ?? range.high)
  // With several right values, the one that a known amount explains is the likely one, even if it is not the nearest.
  const explained = differences.find(difference => amounts.names.has(magnitude(difference)))
  const difference = explained ?? nearest
  const name = amounts.names.get(magnitude(difference))
  const than = `${magnitude(difference)} ${difference > 0n ? 'more' : 'less'} than ${seen - difference}`
  return { text: name ? `${than} (${name})` : than, mayBeHiddenFee: amounts.hasPaid && nearest < 0n && !name }
}

/**
 * Returns a name for each amount that the transactions up to a height have moved for a key. If several moved the same
 * amount, the newest gives the name. `hasPaid` is true if any of them changed the key without raising it.
 */
function amountsOf(history: RunHistory, key: string, height: number) {
  const names = new Map<bigint, string>()
  let hasPaid = false
  for (const block of workloadOf(history).log.blocks.values())
    for (const { id, fee, changes = [] } of block.height <= height ? block.transactions : []) {
      const sum = changes.some(change => change.key === key) ? sumByKey(changes).get(key) : undefined
      if (sum === undefined) continue
      const place = `${shortHash(id)} in block ${block.height}`
      hasPaid ||= sum <= 0n
      // A sender that lost 105 with a fee of 5 gives three names: the amount 100, the change 105 and the fee 5.
      if (sum < 0n && fee) names.set(-sum - BigInt(fee), `the amount of ${place}`)
      names.set(magnitude(sum), `the change by ${place}`)
      if (sum < 0n && fee) names.set(BigInt(fee), `the fee of ${place}`)
    }
  return { names, hasPaid }
}

/** Returns the failure of a read that missed a write which a node had acknowledged before the read began. */
export function staleRead(history: RunHistory, read: Read, write: OperationOf<'send'>): Answer {
  const { node, key, value, start, end } = read
  const change = write.changes?.findLast(change => change.key === key)
  const written = change && 'set' in change ? `the write of ${valueText(change.set)}` : 'a newer write'
  const since = `${span(start - write.end)} after ${write.node} had acknowledged ${written} at height ${write.height}`
  return fails('proof', {
    text: `${node} gave a stale read of ${key} ${moment(history, end)}: ${valueText(value)}, ${since}`,
    limit: 'a read sees every acknowledged write (`promises.freshReads`)',
    at: end,
    nodes: [node],
    operations: [write, read],
    symptom: 'stale-read',
  })
}
