// Compares how a block has executed a transaction with what Trellis has signed, for the finding `results`. The
// comparison uses Trellis' own record of the send, because a node could misreport what the transaction said.

import type { BlockResults, OperationOf } from '../../../api/workload/operations.ts'
import { sumByKey } from '../../history/workload/replay.ts'

type Send = Pick<OperationOf<'send'>, 'spends' | 'changes' | 'events' | 'cost' | 'price'>
type Execution = BlockResults['transactions'][number]

const TAX = 'if the chain takes a tax, set `promises.receiptsShowFees: false`'

/**
 * Returns how the execution differs from the send, as the end of a sentence. Returns undefined if it does not differ.
 */
export function findDeparture(send: Send, execution: Execution, showsFees = true): string | undefined {
  const { cost, spends } = send
  // Only Trellis' own wallets give a cost, and only their sends list all effects.
  if (cost === undefined) return undefined
  if (spends !== undefined && execution.spends !== undefined && execution.spends !== spends)
    return `it spent ${execution.spends} instead of ${spends}`
  const excess =
    findExcess('its price of gas', execution.price, send.price) ?? findExcess('its cost', execution.fee, cost)
  if (showsFees && excess) return `${excess}; ${TAX}`
  return execution.failure === undefined ? findOtherAmount(send, execution, showsFees) : undefined
}

function findExcess(what: string, paid: string | undefined, limit: string | undefined): string | undefined {
  if (paid === undefined || limit === undefined || BigInt(paid) <= BigInt(limit)) return undefined
  return `${what} is ${paid}, which is ${BigInt(paid) - BigInt(limit)} above the signed limit of ${limit}`
}

/** Says which balance the execution changed by another amount than was signed; undefined if there is none. */
function findOtherAmount(send: Send, execution: Execution, showsFees: boolean): string | undefined {
  if (!send.changes || !execution.changes) return undefined
  const signed = sumByKey(send.changes)
  const executed = sumByKey(execution.changes)
  for (const key of new Set([...signed.keys(), ...executed.keys()])) {
    // Where gas is free, a reorg can put a call before the creation of its contract, and then it changes nothing there.
    if (!executed.has(key) && send.events?.length) continue
    const expected = signed.get(key) ?? 0n
    const seen = executed.get(key) ?? 0n
    // A recipient must get exactly the signed amount. The sender may lose more, because it also pays the fee.
    const isRight = expected > 0n ? seen === expected : seen <= expected
    const mayBeTaxed = executed.has(key) && seen >= 0n && seen < expected
    if (isRight || (mayBeTaxed && !showsFees)) continue
    return `it added ${seen} to ${key} instead of ${expected}${mayBeTaxed ? `; ${TAX}` : ''}`
  }
  return undefined
}
