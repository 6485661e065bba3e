// The schema of the content of a *draft* for an EVM chain. A draft is a generated transaction or simulation before it
// is signed. docs/guides/transactions.md describes the fields. Pure.

import { z } from 'zod'
import type { Draft } from '../../../api/workload/generator.ts'
import { ImpossibleDraft } from '../../generator/ledger.ts'

/** An *envelope* is a type of transaction. `unprotected` is a legacy one without the chain's id, as before EIP-155. */
export const ENVELOPES = ['legacy', 'unprotected', 'access-list', 'dynamic-fee', 'blob', 'delegation'] as const
/** Each of these flaws makes a node refuse a transaction. */
export const FLAWS = ['too-little-gas', 'too-much-gas', 'too-much-value', 'other-chain', 'used-nonce'] as const
/** A block may contain an authorization with one of these flaws, but skips it. */
export const AUTHORIZATION_FLAWS = ['other-chain', 'other-nonce', 'bad-signature'] as const
export const SIMULATIONS = ['eth_call', 'eth_estimateGas', 'eth_createAccessList', 'eth_simulateV1'] as const

/** A transaction has few blobs, because each takes 275 kB in hex and passes through the runner. */
export const MAX_BLOBS = 2
const MAX_LIST_ITEMS = 64

const address = z
  .string()
  .regex(/^0x[0-9a-f]{40}$/i, 'must be an address in quotes')
  .toLowerCase()
const whole = z.int().min(0)

const contentSchema = z.strictObject({
  envelope: z.enum(ENVELOPES).optional(),
  to: address.optional(),
  value: z.union([whole, z.string().regex(/^\d{1,30}$/)]).optional(),
  data: z.string().optional(),
  args: z.array(z.json()).optional(),
  gas: whole.optional(),
  nonce: z.enum(['skip', 'replace']).optional(),
  accessList: z
    .array(z.strictObject({ address, slots: z.array(whole).max(MAX_LIST_ITEMS) }))
    .max(MAX_LIST_ITEMS)
    .optional(),
  authorizations: z
    .array(
      z.strictObject({
        account: whole,
        to: address,
        isForAnyChain: z.boolean().optional(),
        flaw: z.enum(AUTHORIZATION_FLAWS).optional(),
      }),
    )
    .max(MAX_LIST_ITEMS)
    .optional(),
  blobs: z.array(whole).max(MAX_BLOBS).optional(),
  flaw: z.enum(FLAWS).optional(),
  method: z.enum(SIMULATIONS).optional(),
})

export type EthereumEnvelope = (typeof ENVELOPES)[number]
export type EthereumContent = z.infer<typeof contentSchema>

/** Returns the content of a transaction or a simulation whose placeholders are filled. @throws ImpossibleDraft */
export function parseEthereumContent({ content }: Pick<Draft, 'content'>): EthereumContent {
  const { data, error } = contentSchema.safeParse(content)
  if (data) return data
  const problems = error.issues.map(({ path, message }) => `${['content', ...path].join('.')}: ${message}`)
  throw new ImpossibleDraft(problems.join('; '))
}
