// Requests to the Beacon API (github.com/ethereum/beacon-APIs), and the forms that several answers share.
import { z } from 'zod'
import { getJson } from './json-request.ts'
import { parseAnswer, prefixedHash, type StandardApiParts, standardLimits } from './standard-api.ts'

/** A block with its transactions, or a state: with the mainnet preset that has 6 MB, and 500 bytes for each validator. */
const MAX_ANSWER_BYTES = 32 * 1_024 * 1_024

export const decimal = z
  .string()
  .regex(/^\d{1,15}$/)
  .transform(Number)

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

/** `path` begins after `/eth/`. @throws Error when the client does not answer, or with something else */
export type AskBeacon = <S extends z.ZodType>(schema: S, path: string) => Promise<z.infer<S>>

export const beaconRequests =
  ({ host, api }: StandardApiParts['config']['client']): AskBeacon =>
  async (schema, path) =>
    parseAnswer(
      schema,
      path,
      await getJson(`http://${host}:${api}/eth/${path}`, { ...standardLimits, maxBytes: MAX_ANSWER_BYTES }),
    )
