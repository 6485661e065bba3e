// Finds the executions that the final chain must not have: a transaction that ran twice, two that spend the same nonce
// or coin, and one that a node had refused. Only successful executions count, because a sound chain may list a
// transaction again, or both of a conflict, and reject it when it executes the block.

import { MAX_SHOWN_OPERATIONS } from '../../../api/results/verdict.ts'
import { shortHash } from '../../../api/values/hash.ts'
import type { OperationOf } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { CLOCK_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import { moment } from '../../history/wording.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import type { RecordedExecution, TransactionFacts } from '../../history/workload/workload-log.ts'
import { firstSendOf } from '../../history/workload/workload-log.ts'
import type { Violation } from '../answer.ts'

const verbs = { ok: 'took', failed: 'refused', unknown: 'was sent' } as const

/** Returns the subject of a sentence about a transaction. */
export function transactionName(history: RunHistory, { id, node, start, outcome }: OperationOf<'send'>): string {
  const name = id === undefined ? 'without an id' : shortHash(id)
  return `transaction ${name}, which ${node} ${verbs[outcome]} ${moment(history, start)},`
}

/**
 * Returns one violation of each kind, which says how many such cases there were, and the number of transactions that
 * were executed twice.
 */
export function forbiddenExecutions(history: RunHistory): { violations: Violation[]; doubled: number } {
  const { log, successes, onChain } = workloadOf(history)
  const seenAt = ({ block }: RecordedExecution): number => required(onChain.get(block.hash), 'block', block.hash).seenAt
  const doubled = log.sent.filter(each => each.executions.length > 1 && successes(each).length > 1)
  const conflicts = [...log.conflicts.values()]
    .map(rivals => [...rivals].filter(each => successes(each).length > 0))
    .filter(executed => executed.length > 1)
  // A refusal applies to only one attempt, so the transaction must have been sent just once. If its block is older than
  // that attempt, somebody else had sent the same bytes, and the node was right to refuse them.
  const refused = log.sent.filter(each => {
    const { outcome, start } = firstSendOf(each)
    const first = outcome === 'failed' && each.sends.length === 1 && successes(each)[0]
    return first && seenAt(first) > start - CLOCK_MS
  })

  type Wording = (first: readonly TransactionFacts[], heights: string) => Pick<Violation, 'text' | 'limit' | 'symptom'>
  const violation = (cases: readonly (readonly TransactionFacts[])[], word: Wording): Violation[] => {
    const [first] = cases
    if (!first) return []
    const executions = first.flatMap(successes)
    const said = word(first, listed(executions.map(({ block }) => `${block.height}`)))
    const operations = cases.slice(0, MAX_SHOWN_OPERATIONS).flatMap(all => all.flatMap(({ sends }) => sends[0] ?? []))
    const text = said.text + (cases.length > 1 ? ` (the first of ${cases.length} such cases)` : '')
    const at = Math.max(...executions.slice(0, 2).map(seenAt))
    const lastAt = seenAt(required(cases.at(-1)?.flatMap(successes).at(-1), 'the last execution'))
    return [{ ...said, text, at, lastAt, operations, nodes: [...new Set(operations.map(({ node }) => node))] }]
  }
  const alone = (all: readonly TransactionFacts[]) => all.map(each => [each])
  const nth = (transactions: readonly TransactionFacts[], index: number) =>
    required(transactions[index], 'transaction', index)
  const name = ({ sends: [send], executions }: TransactionFacts): string =>
    send
      ? transactionName(history, send)
      : `transaction ${shortHash(required(executions[0], 'an execution').result.id)}`
  const violations = [
    ...violation(history.record.testnet.repeatsTransactions ? [] : alone(doubled), (transactions, heights) => ({
      text: `${name(nth(transactions, 0))} was executed twice: it is in the blocks ${heights}`,
      limit: 'a chain that allows that says `promises.repeatsTransactions: true`',
      symptom: 'executed-twice',
    })),
    ...violation(conflicts, (rivals, heights) => ({
      text: `${name(nth(rivals, 0))} and ${name(nth(rivals, 1))} spend the same, and both were executed, in the blocks ${heights}`,
      limit: 'at most one of the transactions that spend the same nonce or coin succeeds',
      symptom: 'double-spend',
    })),
    ...violation(alone(refused), (transactions, heights) => ({
      text: `${name(nth(transactions, 0))} was executed in block ${heights}; the refusal was "${firstSendOf(nth(transactions, 0)).reason ?? ''}"`,
      limit: 'a transaction that was sent once and refused is never executed',
      symptom: 'executed-after-refusal',
    })),
  ]
  return { violations, doubled: doubled.length }
}
