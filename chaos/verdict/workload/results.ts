// The finding `results`: a block of the final chain has executed what was signed, fits its header, and has the same
// results at every node and at every time. A *reading* is one node's answer with the results of a block's transactions.

import { hashKey, shortHash } from '../../../api/values/hash.ts'
import type { BlockReading } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { plural } from '../../../foundation/text/format.ts'
import type { RunHistory } from '../../history/history.ts'
import { oncePerHistory } from '../../history/once.ts'
import { moment, outsiders } from '../../history/wording.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import type { ReadBlock, RecordedExecution } from '../../history/workload/workload-log.ts'
import { type CheckResult, orPasses, proofsOf, type Violation } from '../answer.ts'
import { judgeCommitments } from './commitments.ts'
import { findNeedlessFailures, findUntestedTransfers } from './must-succeed.ts'
import { findDeparture } from './signed.ts'

export function checkResults(history: RunHistory): CheckResult {
  const blocks = workloadOf(history).chain.flatMap(({ results }) => results ?? [])
  const wrongResults = blocks.flatMap(
    block =>
      findContradiction(history, block) ?? findNotExecutedAsSigned(history, block) ?? findChange(history, block) ?? [],
  )
  const headers = judgeCommitments(history)
  const violations = [...wrongResults, ...findNeedlessFailures(history), ...headers.violations]
  const blocksWithTransactions = blocks.filter(({ transactions }) => transactions.length > 0)
  if (blocksWithTransactions.length + violations.length === 0) return { answers: [] }
  const comparedBlocks = blocksWithTransactions.filter(({ readings }) => readings.length > 1).length
  // Without `fromHeight`, the runner did not read the results of blocks itself, so a second reading is not missing.
  if (comparedBlocks + violations.length === 0 && history.record.workload?.fromHeight === undefined)
    return { answers: [] }
  const gap = { reason: 'no block with transactions was read twice', fix: 'lengthen `heal.observe`' }
  const hashedBlocksText = headers.blocks > 0 && plural(headers.blocks, 'block')
  const same = `the same in every reading of ${plural(comparedBlocks, 'block')}`
  const text = hashedBlocksText ? `${same}; the content of ${hashedBlocksText} fits ${headers.fields.join(', ')}` : same
  return {
    answers: orPasses(proofsOf(violations), text),
    passTitle: hashedBlocksText && `Right hashes (${hashedBlocksText}) and same results`,
    remarks: headers.remarks,
    limit: 'the results of a block are the same on all nodes, and never change',
    checked: { count: comparedBlocks, unit: 'block' },
    figures: { blocks: comparedBlocks, hashed: headers.blocks, changed: violations.length },
    gaps: [...(comparedBlocks > 0 ? [] : [gap]), ...findUntestedTransfers(history)],
  }
}

/** Returns a list with the first send of a transaction. It is empty if the workload has not sent it. */
const firstSendOf = (history: RunHistory, id: string) => workloadOf(history).log.find(id)?.sends.slice(0, 1) ?? []

const fundingOf = oncePerHistory(({ record }) => new Map(record.funding?.map(send => [hashKey(send.id), send])))

/** Returns the violation of the first receipt in a block that was recorded with a contradiction. */
function findContradiction(history: RunHistory, { height, readings }: ReadBlock): Violation | undefined {
  for (const { node, end, transactions } of readings) {
    const wrong = transactions?.find(({ contradiction }) => contradiction !== undefined)
    if (!wrong) continue
    const text = `${node} has a wrong receipt for ${shortHash(wrong.id)} in block ${height}: ${wrong.contradiction}`
    return { text, at: end, nodes: [node], operations: firstSendOf(history, wrong.id), symptom: 'wrong-receipt' }
  }
  return undefined
}

/** Returns the violation of the first transaction in a block that was executed otherwise than it was signed. */
function findNotExecutedAsSigned(history: RunHistory, { height, readings }: ReadBlock): Violation | undefined {
  for (const { node, end, transactions = [] } of readings)
    for (const execution of transactions) {
      const firstSend = firstSendOf(history, execution.id)
      const signed = firstSend[0] ?? fundingOf(history).get(hashKey(execution.id))
      const departure = signed && findDeparture(signed, execution, history.record.testnet.receiptsShowFees)
      if (!departure) continue
      return {
        text: `${node} did not execute ${shortHash(execution.id)} in block ${height} as it was signed: ${departure}`,
        limit: 'a transaction has the signed recipient, amount and nonce, and a fee within its signed limit',
        at: end,
        nodes: [node],
        operations: firstSend,
        symptom: 'wrong-receipt',
      }
    }
  return undefined
}

/**
 * Returns the parts of a result that must not change, as text. The message of a failure is left out, because it may
 * differ between releases.
 */
function resultText({ id, failure, receipt, changes, events }: RecordedExecution['result']): string {
  return JSON.stringify({ id: hashKey(id), succeeded: failure === undefined, receipt, changes, events })
}

/** Returns a violation if two readings of a block have different results. */
function findChange(history: RunHistory, { height, readings, transactions }: ReadBlock): Violation | undefined {
  // A reading without `transactions` has the same results as the first.
  if (readings.every((reading, index) => index === 0 || !reading.transactions)) return undefined
  const expected = transactions.map(resultText)
  const textsOf = (reading: BlockReading): string[] => reading.transactions?.map(resultText) ?? expected
  const readingsByResult = [...Map.groupBy(readings, reading => textsOf(reading).join()).values()]
  const other = readingsByResult[1]?.[0]
  if (!other) return undefined
  const seen = textsOf(other)
  // The added `undefined` finds the difference if the other reading only has more transactions.
  const place = [...expected, undefined].findIndex((text, index) => text !== seen[index])
  const { id } = required(transactions[place] ?? other.transactions?.[place], 'transaction', place)
  const ofSameNode = required(readingsByResult[0], 'the first group of readings').find(
    ({ node }) => node === other.node,
  )
  const first = ofSameNode ?? readings[0]
  const what = `another result for ${shortHash(id)} in block ${height}`
  return {
    text: `${other.node} gave ${what} than ${ofSameNode ? 'before' : first.node}, ${moment(history, other.end)}`,
    at: other.end,
    nodes: ofSameNode
      ? [ofSameNode.node]
      : outsiders(readingsByResult.map(group => [...new Set(group.map(({ node }) => node))])),
    evidence: [first, other].map(
      reading => `${reading.node} ${moment(history, reading.end)}: ${textsOf(reading)[place] ?? 'no such transaction'}`,
    ),
    operations: firstSendOf(history, id),
    symptom: 'changed-result',
  }
}
