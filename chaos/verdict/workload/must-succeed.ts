// Finds the transactions of Trellis' own wallets that failed in their blocks, although nothing can make them fail. This
// is a part of the finding `results`.

import type { Gap } from '../../../api/results/verdict.ts'
import { shortHash } from '../../../api/values/hash.ts'
import type { OperationOf } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { REPEATS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { oncePerHistory } from '../../history/once.ts'
import { amountIn, sumByKey } from '../../history/workload/replay.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import type { RecordedExecution, TransactionFacts } from '../../history/workload/workload-log.ts'
import { firstSendOf } from '../../history/workload/workload-log.ts'
import type { Violation } from '../answer.ts'
import { operationsByKind } from './tally.ts'

type Send = OperationOf<'send'>

/** Returns the executed transactions of Trellis' own wallets. Only their sends state a cost. */
const signedOf = oncePerHistory(history => {
  const { log, keptExecutions, successes } = workloadOf(history)
  const signed = log.sent.filter(it => firstSendOf(it).cost !== undefined && keptExecutions(it).length > 0)
  const { succeeded = [], failed = [] } = Object.groupBy(signed, it => (successes(it)[0] ? 'succeeded' : 'failed'))
  return { succeeded, failed }
})

const isTransfer = (transaction: TransactionFacts): boolean => kindOf(firstSendOf(transaction)) === 'transfer'

/** Returns the first execution on the final chain of a transaction from `signedOf`. */
const firstExecutionOf = (history: RunHistory, transaction: TransactionFacts): RecordedExecution =>
  required(workloadOf(history).keptExecutions(transaction)[0], 'the execution of a transaction')

/** Returns a gap if all transfers failed. The chain may forbid them, or its execution may be broken. */
export function findUntestedTransfers(history: RunHistory): Gap[] {
  const { succeeded, failed } = signedOf(history)
  const transfers = failed.filter(isTransfer)
  const last = transfers.at(-1)
  if (!last || transfers.length < REPEATS || succeeded.some(isTransfer)) return []
  const { failure } = firstExecutionOf(history, last).result
  const reason = `all ${transfers.length} transfers failed in their blocks: ${failure}`
  return [{ reason, fix: 'let the chain allow transfers between the accounts of the workload' }]
}

/** Returns the most gas that a transfer can plausibly need: the most that one has used, plus the spread among them. */
const mostTransferGas = oncePerHistory(history => {
  const transfers = signedOf(history).succeeded.filter(isTransfer)
  const gasOf = (transfer: TransactionFacts) =>
    required(workloadOf(history).successes(transfer)[0], 'the success of a transfer').result.gas
  const used = transfers.flatMap(transfer => gasOf(transfer) ?? []).sort((a, b) => a - b)
  const [least] = used
  const most = used.at(-1)
  return least === undefined || most === undefined ? Infinity : 2 * most - least
})

/**
 * Returns whether a transaction may really have run out of gas. Most failures in an EVM use up all gas, and so look
 * like a lack of it. For a transfer that is believed only if it had no more gas than a transfer can need.
 */
const mayLackGas = (history: RunHistory, send: Send, { isOutOfGas, gas = 0 }: RecordedExecution['result']): boolean =>
  isOutOfGas === true && (kindOf(send) === 'call' || gas <= mostTransferGas(history))

/**
 * Returns a violation for each transaction that failed although it had the right nonce, enough gas and enough funds, on
 * a chain that allows its kind.
 */
export function findNeedlessFailures(history: RunHistory): Violation[] {
  const { succeeded, failed } = signedOf(history)
  // A chain may forbid all transfers, or all calls.
  const allowed = new Set(succeeded.map(transaction => kindOf(firstSendOf(transaction))))
  return failed.flatMap(transaction => {
    const send = firstSendOf(transaction)
    const execution = firstExecutionOf(history, transaction)
    const { block, result } = execution
    if (!allowed.has(kindOf(send)) || mayLackGas(history, send, result) || !hadItsTurn(history, send, execution))
      return []
    const funds = findFunds(history, send)
    if (!funds) return []
    const { node, end } = block.readings[0]
    return {
      text: `the valid ${kindOf(send)} ${shortHash(result.id)} failed in block ${block.height} at ${node}: ${result.failure}`,
      limit: 'a transaction succeeds if it has the next nonce, enough gas and enough funds',
      at: end,
      nodes: [node],
      evidence: [funds],
      operations: [send],
      symptom: 'wrong-receipt' as const,
    }
  })
}

/** Returns `call` for the call of a contract, which is recognized by the events that it emits, or else `transfer`. */
const kindOf = ({ events }: Send): string => (events?.length ? 'call' : 'transfer')

/**
 * Returns whether the chain has accepted the transaction's nonce, no rival has that nonce, and the transaction before
 * it had succeeded.
 */
function hadItsTurn(history: RunHistory, { follows }: Send, { block, result }: RecordedExecution): boolean {
  const { log, successes } = workloadOf(history)
  const isBefore = (other: RecordedExecution): boolean =>
    other.block === block
      ? block.transactions.indexOf(other.result) < block.transactions.indexOf(result)
      : other.block.height < block.height
  const hasSucceeded = (other: TransactionFacts | undefined) => other !== undefined && successes(other).some(isBefore)
  if (result.spends === undefined || log.conflicts.has(result.spends)) return false
  return follows === undefined || hasSucceeded(log.find(follows))
}

/** Returns a sentence that shows that the sender could pay; undefined if the record does not show that. */
function findFunds(history: RunHistory, { changes = [], cost, start }: Send): string | undefined {
  const debit = [...sumByKey(changes)].find(([, sum]) => sum <= 0n)
  if (!debit) return undefined
  const [payer, change] = debit
  const floor = floorsOf(history).get(payer)
  const needed = BigInt(required(cost, 'the cost of a send')) - change
  if (!floor || floor.since > start || floor.amount < needed) return undefined
  return `${payer} had at least ${floor.amount}, and needed at most ${needed}`
}

/**
 * Returns the least that each key can have had since the first read that showed funds: those funds, less all
 * its payments.
 */
const floorsOf = oncePerHistory(history => {
  const floors = new Map<string, { amount: bigint; since: number }>()
  for (const { key, value = null, end } of operationsByKind(history).read ?? []) {
    const amount = amountIn(value)
    if (amount) floors.getOrInsert(key, { amount, since: end })
  }
  for (const { changes = [] } of workloadOf(history).chain.flatMap(({ results }) => results?.transactions ?? []))
    for (const [key, sum] of sumByKey(changes)) {
      const floor = floors.get(key)
      if (floor && sum < 0n) floor.amount += sum
    }
  return floors
})
