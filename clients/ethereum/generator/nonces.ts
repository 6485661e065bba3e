// Chooses the nonce of a *draft*, which is a generated transaction before it is signed. Pure.

import { ImpossibleDraft } from '../../generator/ledger.ts'
import type { EthereumContent } from './content.ts'

/**
 * `onChain` is the nonce that the chain expects of an account. `pending` has the nonces of its drafts that wait for a
 * block, the oldest first.
 */
export interface AccountNonces {
  readonly onChain: number
  readonly pending: readonly number[]
}

function firstFree({ pending }: AccountNonces, from: number): number {
  let nonce = from
  while (pending.includes(nonce)) nonce++
  return nonce
}

/** Returns whether a pending transaction waits behind an unused nonce. */
export const hasGap = (nonces: AccountNonces): boolean =>
  nonces.pending.some(nonce => nonce > firstFree(nonces, nonces.onChain))

/** Returns the lowest free nonce, which fills a gap, unless the draft asks for another. @throws ImpossibleDraft */
export function nonceFor(nonces: AccountNonces, wish: EthereumContent['nonce']): number {
  const lowest = firstFree(nonces, nonces.onChain)
  if (wish === undefined) return lowest
  if (wish === 'skip') return firstFree(nonces, lowest + 1)
  const newest = nonces.pending.at(-1)
  if (newest === undefined) throw new ImpossibleDraft('its account has no pending transaction to replace')
  return newest
}
