// Sends requests to the Beacon API (github.com/ethereum/beacon-APIs), and has the schemas that several answers share.
import { z } from 'zod'
import { type ApiClient, apiTargetOf, targetBelow } from '../observer/api-target.ts'
import { getJson } from '../observer/json-request.ts'
import { QUERY_WITHIN_MS } from '../observer/query-limit.ts'

/**
 * The largest answers are a block with its transactions, and a state. With the mainnet preset, a state has 6 MB plus
 * 500 bytes for each validator.
 */
const MAX_ANSWER_BYTES = 32 * 1_024 * 1_024
const MAX_SHOWN_CHARS = 200

/** Parses a hash with `0x` into its 64 hex digits. */
export const prefixedHash = z
  .string()
  .regex(/^0x[0-9a-f]{64}$/)
  .transform(text => text.slice(2))

export const decimal = z
  .string()
  .regex(/^\d{1,15}$/)
  .transform(Number)

/** Wraps a schema in the envelope that the answers of the Beacon API have. */
export const withData = <S extends z.ZodType>(data: S) =>
  z.object({ data, execution_optimistic: z.boolean().nullish() })

export const headerSchema = withData(
  z.object({
    root: prefixedHash,
    header: z.object({
      message: z.object({
        slot: decimal,
        proposer_index: decimal,
        parent_root: prefixedHash,
        state_root: prefixedHash,
      }),
    }),
  }),
)

/**
 * Makes a GET request. `path` begins after `/eth/`.
 * @throws Error when the client does not answer, or its answer does not fit the schema
 */
export type AskBeacon = <S extends z.ZodType>(schema: S, path: string) => Promise<z.infer<S>>

export function beaconRequests(client: ApiClient): AskBeacon {
  const target = apiTargetOf(client)
  return async (schema, path) => {
    const limits = { withinMs: QUERY_WITHIN_MS, maxBytes: MAX_ANSWER_BYTES }
    const answer = await getJson(targetBelow(target, `/eth/${path}`), limits)
    const { success, data } = schema.safeParse(answer)
    if (success) return data
    throw new Error(`unexpected answer to ${path}: ${JSON.stringify(answer).slice(0, MAX_SHOWN_CHARS)}`)
  }
}
