// The schema of the file in which the commands of `exec.setup`, which run once before any node starts, tell Trellis the
// node ids and the accounts that they have made (docs/guides/own-client.md).
import { z } from 'zod'
import { execSettings } from './exec.ts'

export const IDENTITIES_FILE = 'trellis-identities.json'

/** An identity is put into files that are already rendered, so it may have only characters that need no quotes. */
const identity = z.string().regex(/^[\w+/=.:-]{1,256}$/, 'expected 1 to 256 letters, digits and characters of _+/=.:-')

export const nodeIdentitiesSchema = z.record(
  z.string(),
  z.strictObject({
    id: identity.optional(),
    /** The ids by which blocks name the node's validator. */
    validator: z.union([identity, z.array(identity).min(1).max(8)]).optional(),
  }),
)

export const identitiesSchema = z.strictObject({
  nodes: nodeIdentitiesSchema.default({}),
  accounts: execSettings.shape.accounts,
})
export type SetupIdentities = z.infer<typeof identitiesSchema>
