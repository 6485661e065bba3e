// Passes signed transactions to a node, and says what its errors mean.
import { type SendResult, unjudgedAfter, unknownAfter } from '../../api/workload/operations.ts'
import { RpcError } from '../observer/json-rpc.ts'
import { type BitcoinDialect, bitcoinHash } from './dialect.ts'

/** A node answers with this error code when it definitely refuses a transaction. */
const REJECTED = -26
/**
 * This error code means that inputs are missing. A transaction that is already in a block can get it too, so it counts
 * as a refusal only for a new transaction.
 */
const UNVERIFIED = -25

type Outcome = Pick<SendResult, 'outcome' | 'reason' | 'isPoolFull'>

/** Returns the outcome of a `sendrawtransaction` that has thrown this error. */
export function outcomeOfError(error: Error, refusals = [REJECTED]): Outcome {
  const reason = error.message
  // btcd gives the same code for a transaction that it already has.
  const isKnown = /already[ -](have|in|known)/.test(reason)
  const isRefused = error instanceof RpcError && refusals.includes(error.code) && !isKnown
  const isPoolFull = /mempool (full|min fee not met)/.test(reason)
  return { ...(isRefused ? { outcome: 'failed', reason } : unknownAfter(error)), ...(isPoolFull && { isPoolFull }) }
}

/** Sends new transactions one after the other, because a node refuses a child that comes before its parent. */
export async function submitInOrder(rpc: BitcoinDialect, all: readonly string[]): Promise<SendResult[]> {
  const results: SendResult[] = []
  for (const raw of all) {
    try {
      results.push({ kind: 'send', outcome: 'ok', id: await rpc.ask(bitcoinHash, 'sendrawtransaction', raw) })
    } catch (error) {
      results.push({ kind: 'send', ...outcomeOfError(error as Error, [REJECTED, UNVERIFIED]), ...unjudgedAfter(error) })
      if (!(error instanceof RpcError)) break
    }
  }
  const reason = 'it was not sent, because the node gave no answer to an earlier one'
  return all.map((_, index) => results[index] ?? { kind: 'send', outcome: 'failed', reason, isUnjudged: true })
}
