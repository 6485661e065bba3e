// The load of a CometBFT node.

import { hash } from 'node:crypto'
import { z } from 'zod'
import type { Submission } from '../../runtime/http/view.ts'
import type { ApiTarget } from '../observer/api-target.ts'
import { postJson } from '../observer/json-request.ts'
import { RpcError, rpcAnswerSchema } from '../observer/json-rpc.ts'
import { QUERY_WITHIN_MS } from '../observer/query-limit.ts'
import type { ClientLoad } from '../workload/load.ts'

/** Calls in one request: the default of `rpc.max_request_batch_size`. */
export const BROADCAST_BATCH = 10
const limits = { withinMs: QUERY_WITHIN_MS, maxBytes: 1_024 * 1_024 }

const answerSchema = rpcAnswerSchema.extend({
  id: z.int(),
  result: z.object({ code: z.int(), log: z.string() }).optional(),
})
const answersSchema = z.compile(z.array(answerSchema))

export const cometbftTransactionId = (transaction: Uint8Array): string => hash('sha256', transaction)

/** Sends the transactions in one request, so at most as many as the node's batch size. @throws Error when the client does not answer */
export async function broadcast(target: ApiTarget, transactions: readonly Uint8Array[]): Promise<Submission[]> {
  const calls = transactions.map((tx, id) => ({
    jsonrpc: '2.0',
    id,
    method: 'broadcast_tx_sync',
    params: { tx: tx.toBase64() },
  }))
  // A batch of one call is answered as a single call.
  const answers = answersSchema.parse([await postJson(target, calls, limits)].flat())
  return transactions.map((transaction, index) => {
    const id = cometbftTransactionId(transaction)
    // An error of the whole request is its only answer.
    const { result, error } = answers.find(answer => answer.id === index) ?? answers[0] ?? {}
    if (result?.code === 0) return { kind: 'accepted', id }
    if (result) {
      const reason = `the application answered code ${result.code}${result.log && `: ${result.log}`}`
      return { kind: 'refused', id, reason }
    }
    const reason = error ? new RpcError(error).message : 'the answer has no result'
    // Sent before, through this node or another.
    return reason.includes('tx already exists in cache') ? { kind: 'known', id } : { kind: 'refused', reason }
  })
}

/** Returns the maker of transactions for the key-value application. Each account writes one key, so the state does not grow. */
export function keyValueWrites(node: string, { payloadBytes }: ClientLoad): (account: number) => Uint8Array {
  const startedAt = Date.now()
  let count = 0
  return account => Buffer.from(`load-${node}-${account}=${`${startedAt}-${count++}`.padEnd(payloadBytes, '.')}`)
}
