// What the standard APIs share: the sidecar polls them for blocks, finality and peers, and knows no transactions.
import { z } from 'zod'
import type { Genesis } from '../../api/node-config.ts'
import { workLimitMs } from '../../foundation/time-lapse.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import type { ChainApi, ChainApiParts } from './chain-api.ts'
import type { JsonRequestOptions } from './json-request.ts'

export interface StandardApiParts extends Pick<ChainApiParts, 'peerAt' | 'connections'> {
  readonly config: {
    readonly dataDir: string
    readonly genesis: Genesis
    readonly genesisHash: string
    readonly client: { readonly host: string; readonly api: number }
  }
}

export const standardLimits: JsonRequestOptions = { withinMs: workLimitMs(3_000), maxBytes: 4 * 1_024 * 1_024 }

/** 64 hex digits; the client writes `0x` before them. */
export const prefixedHash = z
  .string()
  .regex(/^0x[0-9a-f]{64}$/)
  .transform(text => text.slice(2))

const MAX_SHOWN_CHARS = 200

/** @throws Error that quotes an answer of another form, such as an error of the client */
export function parseAnswer<S extends z.ZodType>(schema: S, request: string, answer: unknown): z.infer<S> {
  const { success, data } = schema.safeParse(answer)
  if (success) return data
  throw new Error(`unexpected answer to ${request}: ${JSON.stringify(answer).slice(0, MAX_SHOWN_CHARS)}`)
}

const NO_TRANSACTIONS = 'Trellis does not know the transactions of this chain'

export const withoutTransactions: Omit<ChainApi, 'head' | 'blocks' | 'peers'> = {
  reportsBlocks: false,
  transactions: async () => [],
  pool: async () => ({ count: 0, bytes: 0 }),
  submit: async () => ({ kind: 'refused', reason: NO_TRANSACTIONS }),
  transaction: () => Promise.reject(new HttpError('busy', NO_TRANSACTIONS)),
  start: async () => {},
}
