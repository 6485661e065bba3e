// Finds the accounts that have signed the authorizations of a transaction (EIP-7702). Pure.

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

/** Returns the signers' addresses in lower case. It skips authorizations that are not valid, as a block does. */
export const authoritiesOf = (authorizations: readonly unknown[]): string[] =>
  authorizations.flatMap(each => {
    try {
      return authorization.getAuthority(authorizationSchema.parse(each)).toLowerCase()
    } catch {
      return []
    }
  })
