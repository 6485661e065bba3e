// The accounts that have signed the authorizations of a transaction (EIP-7702). Pure.

import { authorization } from 'micro-eth-signer'
import { z } from 'zod'
import { ethereumAmount as amount } from './batches.ts'

const authorizationSchema = z.object({
  chainId: amount,
  address: z.string(),
  nonce: amount,
  yParity: amount.transform(Number),
  r: amount,
  s: amount,
})

/** Returns their addresses in lower case. A block may have authorizations that are not valid, and skips them. */
export const authoritiesOf = (authorizations: readonly unknown[]): string[] =>
  authorizations.flatMap(each => {
    try {
      return authorization.getAuthority(authorizationSchema.parse(each)).toLowerCase()
    } catch {
      return []
    }
  })
