// The runner's HTTP client for a *wallet*, through which the workload sends transactions to one node and queries it.
// The wallet runs in the sidecar of that node.

import { z } from 'zod'
import type { Wallet } from '../../api/workload/wallet.ts'
import { WALLET_PATH, walletCalls } from '../../api/workload/wallet-calls.ts'
import { callNode, type NodeEndpoint, NodeRefused } from './node-client.ts'
import { reasonOf } from './reason.ts'
import { remoteGenerator } from './remote-generator.ts'

/**
 * For one call, the wallet may make several requests to its client. This limit is meant to be longer than theirs: if
 * one of them times out, the wallet still answers with the ids of the transactions, which would otherwise be lost.
 */
const CALL_WITHIN_MS = 15_000
const BUSY = 503

const compiledSchemas = new Map<keyof Wallet, z.ZodType>()

/** Returns whether the call has certainly not reached the wallet. */
const wasNotDelivered = (error: unknown): boolean =>
  error instanceof NodeRefused
    ? error.status < 500 || error.status === BUSY
    : (error as NodeJS.ErrnoException).syscall === 'connect'

/** Returns the wallet behind the node's administration port. */
export function remoteWallet(endpoint: NodeEndpoint): Wallet {
  async function call<T>(method: keyof Wallet, schema: z.ZodType<T>, body: object, count?: number): Promise<T> {
    const { adminUrl: base, adminToken: token } = endpoint
    const options = { signal: new AbortController().signal, timeoutMs: CALL_WITHIN_MS }
    const answer = await callNode({ base, token, method: 'POST', path: `${WALLET_PATH}/${method}`, body }, options)
    const result = compiledSchemas.getOrInsertComputed(method, () => z.compile(schema)).parse(JSON.parse(answer)) as T
    if (count !== undefined && Array.isArray(result) && result.length !== count)
      throw new Error(`the wallet gave ${result.length} results for ${count} requests`)
    return result
  }
  return {
    prepare: request => call('prepare', walletCalls.prepare.result, request),
    terms: () => call('terms', walletCalls.terms.result, {}),
    cursors: accounts => call('cursors', walletCalls.cursors.result, accounts, accounts.length),
    send: request =>
      call('send', walletCalls.send.result, request, request.orders.length).catch(error => {
        // Only if the call has not reached the wallet is it certain that no transaction was sent.
        if (!wasNotDelivered(error)) throw error
        return request.orders.map(() => ({ kind: 'unsent' as const, reason: reasonOf(error) }))
      }),
    submit: raw => call('submit', walletCalls.submit.result, raw, raw.length),
    generator: run => remoteGenerator(endpoint, run),
    query: queries => call('query', walletCalls.query.result, queries, queries.length),
    results: ({ hash, height }) => call('results', walletCalls.results.result, { hash, height }),
    survey: request => call('survey', walletCalls.survey.result, request),
    executed: request => call('executed', walletCalls.executed.result, request),
  }
}
