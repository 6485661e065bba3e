// Sends, finds and lists the transactions of a CometBFT node, whatever its application is.

import { hash } from 'node:crypto'
import type { BlockRef } from '../../api/observing/observation.ts'
import { hashKey } from '../../api/values/hash.ts'
import {
  type BlockResults,
  type Commitments,
  type QueryResult,
  type SendResult,
  unjudgedAfter,
  unknownAfter,
} from '../../api/workload/operations.ts'
import type { WalletQuery } from '../../api/workload/wallet.ts'
import { required } from '../../foundation/required.ts'
import { admitForCommitmentCheck } from '../observer/commitment-budget.ts'
import { RpcError } from '../observer/json-rpc.ts'
import type { CometbftCalls } from './calls.ts'
import { dataHash, resultsHash } from './commitments.ts'
import type { CometbftAnswer, CometbftTxResult } from './rpc.ts'

const POOL_FULL = /mempool is full|considered as full|pool reached max tx capacity/
const NOT_READY = /closed while node is catching up/i
const WRONG_SEQUENCE = /account sequence mismatch, expected (\d+), got (\d+)/
const TOO_LARGE = /tx too large|tx size is too big/i

export const cometbftTransactionId = (transaction: Uint8Array): string => hash('sha256', transaction)

/** Sends each transaction once, in order. */
export async function broadcast(calls: CometbftCalls, transactions: readonly Uint8Array[]) {
  const params = transactions.map(tx => ({ tx: tx.toBase64() }))
  return (await calls.each('broadcast_tx_sync', params)).map((answer, index) => ({
    kind: 'send' as const,
    id: cometbftTransactionId(required(transactions[index], 'transaction', index)),
    ...outcomeOfBroadcast(answer),
  }))
}

/**
 * Returns whether the node lacks an earlier transaction of the account, and so has not looked at the content of
 * this one.
 */
function lacksEarlier(reason: string): boolean {
  const [, expected, got] = WRONG_SEQUENCE.exec(reason) ?? []
  return Number(expected) < Number(got)
}

/** Says what the answer to `broadcast_tx_sync` means: accepted, definitely refused, or unknown. */
export function outcomeOfBroadcast(
  answer: CometbftAnswer<'broadcast_tx_sync'> | Error,
): Pick<SendResult, 'outcome' | 'reason' | 'isPoolFull' | 'isUnjudged'> {
  const isError = answer instanceof Error
  if (!isError && answer.code === 0) return { outcome: 'ok' }
  const reason = isError ? answer.message : applicationRefusal(answer)
  if (POOL_FULL.test(reason)) return { outcome: 'failed', reason, isPoolFull: true }
  if (NOT_READY.test(reason) || lacksEarlier(reason)) return { outcome: 'failed', reason, isUnjudged: true }
  // After any other error, such as "tx already exists in cache", the transaction may be pending or committed.
  return !isError || TOO_LARGE.test(reason)
    ? { outcome: 'failed', reason }
    : { ...unknownAfter(answer), ...unjudgedAfter(answer) }
}

/** Describes an error code of the application in words. */
export const applicationRefusal = ({ code, log }: { readonly code: number; readonly log: string }): string =>
  `the application answered code ${code}${log && `: ${log}`}`

type Read = Extract<WalletQuery, { kind: 'read' }>

/** How an application is asked for the value of a key. */
export interface StateReader {
  /** Returns the parameters of `abci_query`. */
  request(read: Read): object
  /** Returns what an answer with the code 0 says. */
  decode(response: CometbftAnswer<'abci_query'>['response'], read: Read): { value: string | null; height?: number }
}

/** Answers lookups from the node's index, and reads from its application. */
export async function answerQueries(
  calls: CometbftCalls,
  queries: readonly WalletQuery[],
  reader: StateReader | undefined,
): Promise<QueryResult[]> {
  const hashes = queries.flatMap(query =>
    query.kind === 'lookup' ? { hash: Buffer.from(hashKey(query.id), 'hex').toBase64() } : [],
  )
  const requests = queries.flatMap(query => (query.kind === 'read' && reader ? reader.request(query) : []))
  const [found, values] = await Promise.all([calls.each('tx', hashes), calls.each('abci_query', requests)])
  return queries.map((query): QueryResult => {
    const unknown = (reason: string) => ({ ...query, outcome: 'unknown' as const, reason })
    if (query.kind === 'lookup') {
      const answer = required(found.shift(), 'the answer to a lookup')
      if (isNotIndexed(answer)) return { ...query, outcome: 'ok', found: 'nowhere' }
      if (answer instanceof Error) return { ...query, ...unknownAfter(answer) }
      return { ...query, outcome: 'ok', found: 'block', height: answer.height, succeeded: answer.tx_result.code === 0 }
    }
    if (query.kind === 'events' || !reader) return unknown('Trellis cannot ask this application')
    const answer = required(values.shift(), 'the answer to a read')
    if (answer instanceof Error) return { ...query, ...unknownAfter(answer) }
    if (answer.response.code !== 0) return unknown(applicationRefusal(answer.response))
    if (!answer.response.height) return unknown('the application has no state yet')
    return { kind: 'read', key: query.key, outcome: 'ok', ...reader.decode(answer.response, query) }
  })
}

/** Returns whether `tx` said that the index lacks the transaction. "Method not found" does not say that. */
const isNotIndexed = (answer: unknown): boolean =>
  answer instanceof RpcError && /tx \(\w+\) not found/i.test(answer.message)

/** Reads a block, and its results or the reason why it has none. Returns null if the node does not serve the block. */
export async function readExecutedBlock(calls: CometbftCalls, wanted: BlockRef, genesisHash: string) {
  const at = [{ height: String(wanted.height) }]
  const [[stored], [answer]] = await Promise.all([calls.each('block', at), calls.each('block_results', at)])
  // `each` returns a result or an error for every call.
  const results = required(answer, 'the answer to block_results')
  if (stored instanceof Error || stored?.block_id.hash !== hashKey(wanted.hash)) return null
  const { header, data } = stored.block
  const transactions = data.txs ?? []
  const commitments = commitmentsOf(header, transactions, (results instanceof Error ? [] : results.txs_results) ?? [])
  const parent = header.last_block_id.hash || genesisHash
  return { block: { hash: wanted.hash, height: wanted.height, parent, commitments }, transactions, results }
}

/**
 * Returns the hashes that a header claims, beside those that Trellis computes from the transactions and their results,
 * so that the judge can compare them.
 */
function commitmentsOf(
  header: CometbftAnswer<'block'>['block']['header'],
  transactions: readonly Uint8Array[],
  results: readonly CometbftTxResult[],
): Commitments {
  const { version, data_hash, last_results_hash } = header
  const isChecked = admitForCommitmentCheck(transactions.length)
  // A fork of CometBFT may also hash the codespace, which only a failed result has. So blocks with one get another
  // `format`, and the judge does not assume that they hash like the blocks without.
  const rules = JSON.stringify([version, results.some(({ codespace }) => codespace)])
  return {
    format: hash('sha256', rules).slice(0, 8),
    claimed: isChecked && data_hash !== undefined ? { data_hash } : {},
    claimedOfParent: last_results_hash === undefined ? {} : { last_results_hash },
    computed: {
      ...(isChecked && { data_hash: dataHash(transactions) }),
      ...(isChecked && results.length > 0 && { last_results_hash: resultsHash(results) }),
    },
  }
}

/** Returns the parts of a result that consensus covers. Its log may differ between sound nodes. */
export function cometbftExecution(
  transaction: Uint8Array,
  { code, gas_used: gas = '0', data }: CometbftTxResult,
): BlockResults['transactions'][number] {
  return {
    id: cometbftTransactionId(transaction),
    ...(code !== 0 && { failure: `code ${code}` }),
    ...((gas !== '0' || data) && { receipt: `gas ${gas}, data ${hash('sha256', data ?? '').slice(0, 8)}` }),
  }
}
