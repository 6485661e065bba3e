// The schemas of the argument and the result of each method of a `Wallet` (wallet.ts), through which a run sends
// transactions to one node and reads from it. The runner calls the wallet in a node's sidecar with POST
// /v1/wallet/METHOD on the administration port, and the argument is the body. Objects keep the fields that are not
// listed here, because both ends are of the same version.

import { z } from 'zod'
import { surveyRequestSchema, surveyResultSchema } from '../observing/answers.ts'
import { executedBlockSchema, executedRequestSchema, MAX_EXECUTED_BLOCKS } from '../observing/executed-block.ts'
import { blockResultsSchema, fundingSendSchema, queryResultSchema, sendResultSchema } from './operations.ts'
import type { Wallet } from './wallet.ts'

export const WALLET_PATH = '/v1/wallet'
/** `exec.accounts` can list this many accounts. */
export const MAX_PAYERS = 64
const MAX_BATCH = 1_000
const MAX_LISTED = 100_000
const MAX_PAYLOAD_BYTES = 1_024 * 1_024

const count = z.int().min(0)
const text = z.string()
const amount = text.regex(/^-?\d+$/)
const order = z.looseObject({ serial: count, account: count.optional(), cursor: text.optional() })
const query = z.discriminatedUnion('kind', [
  z.looseObject({ kind: z.literal('lookup'), id: text }),
  z.looseObject({ kind: z.literal('read'), key: text, height: count.optional() }),
  z.looseObject({ kind: z.literal('events'), fromHeight: count, toHeight: count }),
])
const sent = z.discriminatedUnion('kind', [
  sendResultSchema.extend({ next: text.optional() }).loose(),
  z.looseObject({ kind: z.literal('unsent'), reason: text }),
])

export const walletCalls = {
  prepare: {
    argument: z.looseObject({ budget: amount.optional(), sparesUser: z.boolean().optional() }),
    result: z.looseObject({
      state: z.enum(['ready', 'waiting', 'unable', 'failed']),
      reason: text.optional(),
      cost: amount.optional(),
      payers: z.array(text).max(MAX_PAYERS).optional(),
      sends: z.array(fundingSendSchema).max(MAX_LISTED).optional(),
    }),
  },
  terms: {
    argument: z.unknown(),
    result: z.looseObject({
      accounts: count.max(MAX_LISTED),
      keys: z.array(text).max(MAX_LISTED),
      queries: z.array(z.enum(['lookup', 'read', 'events'])),
      batch: count.min(1).max(MAX_BATCH),
      maxPending: count.optional(),
      whyNoSending: text.optional(),
    }),
  },
  cursors: { argument: z.array(count).max(MAX_LISTED), result: z.array(text.nullable()) },
  send: {
    argument: z.looseObject({
      // The form is strict, because the name of the run gets into the arguments of the user's commands.
      run: text.regex(/^[a-z0-9]{1,64}$/i),
      orders: z.array(order).max(MAX_BATCH),
      payloadBytes: count.max(MAX_PAYLOAD_BYTES),
      budget: amount.optional(),
    }),
    result: z.array(sent),
  },
  submit: { argument: z.array(text).max(MAX_BATCH), result: z.array(sendResultSchema) },
  query: { argument: z.array(query).max(MAX_BATCH), result: z.array(queryResultSchema) },
  results: { argument: z.looseObject({ hash: text, height: count }), result: blockResultsSchema.nullable() },
  survey: { argument: surveyRequestSchema, result: surveyResultSchema.nullable() },
  executed: { argument: executedRequestSchema, result: z.array(executedBlockSchema).max(MAX_EXECUTED_BLOCKS) },
} satisfies Record<Exclude<keyof Wallet, 'generator'>, { argument: z.ZodType; result: z.ZodType }>
