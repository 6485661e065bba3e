// Builds the *wallet*, through which the workload sends and finds transactions and reads keys, from what the Testnet
// describes in `exec.submit`, `exec.lookup` and `exec.read` (docs/guides/workload.md).

import type { LookupRequest, ReadRequest } from '../../api/client/client-api.ts'
import { type QueryResult, unknownAfter } from '../../api/workload/operations.ts'
import type { Wallet, WalletQuery } from '../../api/workload/wallet.ts'
import { withLargeAsText } from '../../foundation/json/exact-json.ts'
import { required } from '../../foundation/required.ts'
import type { ChainApiParts } from '../observer/chain-api.ts'
import { shownJson } from '../observer/json-request.ts'
import { idleWallet, withParts } from '../observer/workload/lasting-wallet.ts'
import { writtenKeys } from '../observer/workload/written-keys.ts'
import { AbsentItem, ApiRequests } from './api-requests.ts'
import { wrongExpression } from './expressions.ts'
import { readMappedField } from './mapped-api.ts'
import { transactionSender } from './transaction-sender.ts'

/** The workload writes few keys, so that each is soon written again, which makes a stale value visible. */
const KEYS = 7
/** A batch is small, because its requests are sent together, and each must get a connection. */
const BATCH = 4
/** This is the default rate where each transaction starts a process. */
const COMMANDS_A_SECOND = 2
/** Values are cut to this length. A longer one cannot be the workload's, and its beginning is enough to show that. */
const MAX_VALUE_CHARS = 256

/**
 * Returns `base`, the wallet of the client's standard API, with the file's `submit`, `lookup` and `read` in place of
 * its own. `isLoad` is true for the wallet of `spec.load`, which writes other keys than the workload of a run.
 */
export function mappedWallet(parts: ChainApiParts, isLoad: boolean, base: Wallet = idleWallet): Wallet {
  const { submit, lookup, read } = parts.config.client
  const requests = new ApiRequests(parts.config.client)
  const { keys, keyOf } = writtenKeys(isLoad ? 'load' : 'trellis', KEYS, isLoad)
  const send = submit && transactionSender(parts, submit)

  async function answer(query: WalletQuery): Promise<QueryResult> {
    try {
      if (query.kind === 'lookup' && lookup) return await findTransaction(requests, lookup, query.id)
      if (query.kind === 'read' && read) return await readKey(requests, read, query.key)
      return required((await base.query([query]))[0], 'the answer to a query')
    } catch (error) {
      return { ...query, ...unknownAfter(error) }
    }
  }

  const query: Wallet['query'] = queries => (lookup || read ? Promise.all(queries.map(answer)) : base.query(queries))
  if (!send)
    return withParts(base, {
      terms: () => base.terms().then(terms => ({ ...terms, queries: [...new Set(terms.queries).add('lookup')] })),
      query,
    })
  return {
    async terms() {
      const canFind = lookup || (await base.terms()).queries.includes('lookup')
      return {
        accounts: 0,
        keys: read ? keys : [],
        queries: [...(canFind ? ['lookup' as const] : []), ...(read ? ['read' as const] : [])],
        batch: BATCH,
        ...(Array.isArray(submit) && { usualRate: COMMANDS_A_SECOND }),
      }
    },
    cursors: idleWallet.cursors,
    send: ({ run, orders, payloadBytes }) =>
      Promise.all(
        orders.map(async ({ serial }) => {
          const key = keyOf(serial)
          const value = `trellis-${run}-${serial}`
          const sent = await send({ transaction: value.padEnd(payloadBytes, '.'), ...(read && { key, value }) })
          return sent.kind === 'send' ? { ...sent, changes: read ? [{ key, set: value }] : [] } : sent
        }),
      ),
    query,
    async results(block) {
      const found = await base.results(block)
      const { standard, block: replaced } = parts.config.client.speaks ?? {}
      if (!found || !standard || replaced?.transactions) return found
      // The reader of a standard API does not know what the file's transactions change.
      return { ...found, transactions: found.transactions.map(({ changes: _, ...execution }) => execution) }
    },
  }
}

/** Sends the request and returns its answer, or undefined if the node says that the transaction or key is absent. */
async function ask(
  requests: ApiRequests,
  field: string,
  request: LookupRequest | ReadRequest,
  variables: Record<string, string>,
) {
  try {
    const { value: input } = await requests.send(field, request, { variables, missing: { absent: request.absent } })
    return { input, variables }
  } catch (error) {
    if (error instanceof AbsentItem) return undefined
    throw error
  }
}

/** Sends `exec.lookup`, and returns whether the node has the transaction in a block, in its pool or nowhere. */
async function findTransaction(requests: ApiRequests, request: LookupRequest, id: string): Promise<QueryResult> {
  const answered = { kind: 'lookup', outcome: 'ok', id } as const
  const answer = await ask(requests, 'lookup', request, { id })
  if (!answer) return { ...answered, found: 'nowhere' }
  const readField = async (name: 'height' | 'hash', text: string) => {
    const evaluation = { ...answer, field: `lookup.${name}`, text }
    return readMappedField(name, evaluation, await requests.evaluate(evaluation))
  }
  const height = (await readField('height', request.height ?? 'height')) as number | undefined
  if (height === undefined) return { ...answered, found: 'pool' }
  const block = request.hash && ((await readField('hash', request.hash)) as string | undefined)
  const failed =
    request.failed && (await requests.evaluate({ ...answer, field: 'lookup.failed', text: request.failed }))
  return { ...answered, found: 'block', height, block, ...(typeof failed === 'boolean' && { succeeded: !failed }) }
}

/** Sends `exec.read`, and returns the value of the key, which is null if the key is absent. */
async function readKey(requests: ApiRequests, request: ReadRequest, key: string): Promise<QueryResult> {
  const answered = { kind: 'read', outcome: 'ok', key } as const
  const answer = await ask(requests, 'read', request, { key })
  if (!answer) return { ...answered, value: null }
  const evaluation = { ...answer, field: 'read.value', text: request.value ?? '$' }
  const value = withLargeAsText(await requests.evaluate(evaluation))
  if (value === null) return { ...answered, value }
  if (typeof value === 'string' || typeof value === 'number')
    return { ...answered, value: String(value).slice(0, MAX_VALUE_CHARS) }
  throw wrongExpression(evaluation, `gave ${shownJson(value)}, not a text (if the key may be missing, add \`?? null\`)`)
}
