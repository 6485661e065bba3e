// Signs a transaction of any type. Pure.

import { type AuthorizationItem, authorization, Transaction } from 'micro-eth-signer'
import { ImpossibleDraft } from '../../generator/ledger.ts'
import type { EthereumAccount } from '../preset/accounts.ts'
import { keccak } from '../wallet/trie-root.ts'
import { hexOf } from './assembly.ts'
import { type SidecarVersion, versionedHashOf, withSidecar } from './blobs.ts'
import type { EthereumContent, EthereumEnvelope } from './content.ts'

/** All prices are in wei per unit of gas. */
export interface GasPrices {
  /** A unit of gas may cost at most this. The oldest types of transactions pay all of it. */
  readonly most: bigint
  readonly tip: bigint
  readonly mostForBlobs: bigint
}

export interface UnsignedTransaction extends Pick<EthereumContent, 'to' | 'accessList' | 'blobs'> {
  readonly envelope: EthereumEnvelope
  readonly chainId: bigint
  readonly nonce: bigint
  readonly gasLimit: bigint
  readonly prices: GasPrices
  readonly value: bigint
  readonly data: string
  readonly authorizationList?: AuthorizationItem[] | undefined
  readonly sidecarVersion: SidecarVersion
}

export type DraftAuthorization = NonNullable<EthereumContent['authorizations']>[number]

/** Returns the id and the bytes. The same transaction always gets the same signature. @throws ImpossibleDraft */
export function signEthereumTransaction(unsigned: UnsignedTransaction, { privateKey = '' }: EthereumAccount) {
  try {
    const signed = prepare(unsigned).signBy(privateKey, false).toBytes()
    const { envelope, blobs = [], sidecarVersion } = unsigned
    const whole = envelope === 'blob' ? withSidecar(signed, blobs, sidecarVersion) : signed
    return { id: `0x${keccak(signed).toHex()}`, raw: `0x${whole.toHex()}` }
  } catch (error) {
    const { message, errors } = error as Error & { errors?: { field: string; error: string }[] }
    throw new ImpossibleDraft(
      `it cannot be signed: ${errors?.map(it => `${it.field}: ${it.error}`).join('; ') ?? message}`,
    )
  }
}

function prepare(unsigned: UnsignedTransaction) {
  const { envelope, chainId, nonce, gasLimit, prices, to = '0x', value, data } = unsigned
  const common = { chainId, nonce, gasLimit, to, value, data }
  const accessList = (unsigned.accessList ?? []).map(({ address, slots }) => ({
    address,
    storageKeys: slots.map(slot => `0x${hexOf(slot)}`),
  }))
  const withTip = { ...common, accessList, maxFeePerGas: prices.most, maxPriorityFeePerGas: prices.tip }
  switch (envelope) {
    case 'legacy':
      return Transaction.prepare({ type: 'legacy', ...common, gasPrice: prices.most }, false)
    case 'unprotected':
      return Transaction.prepare({ type: 'legacy', ...common, chainId: undefined, gasPrice: prices.most }, false)
    case 'access-list':
      return Transaction.prepare({ type: 'eip2930', ...common, accessList, gasPrice: prices.most }, false)
    case 'dynamic-fee':
      return Transaction.prepare({ type: 'eip1559', ...withTip }, false)
    case 'blob': {
      const blobVersionedHashes = (unsigned.blobs ?? []).map(versionedHashOf)
      const maxFeePerBlobGas = prices.mostForBlobs
      return Transaction.prepare({ type: 'eip4844', ...withTip, maxFeePerBlobGas, blobVersionedHashes }, false)
    }
    case 'delegation':
      return Transaction.prepare(
        { type: 'eip7702', ...withTip, authorizationList: unsigned.authorizationList ?? [] },
        false,
      )
  }
}

/**
 * Signs an authorization that lets the account run the code of another (EIP-7702). `nonce` is the one that the account
 * will have then.
 */
export function signAuthorization(
  { to, isForAnyChain, flaw }: Omit<DraftAuthorization, 'account'>,
  { privateKey = '' }: EthereumAccount,
  chainId: bigint,
  nonce: bigint,
): AuthorizationItem {
  const validChainId = isForAnyChain ? 0n : chainId
  const request = {
    address: to,
    chainId: flaw === 'other-chain' ? chainId + 1n : validChainId,
    nonce: flaw === 'other-nonce' ? nonce + 1_000_000n : nonce,
  }
  const signed = authorization.sign(request, Uint8Array.fromHex(privateKey), false)
  // EIP-2 allows only the lower half of the values for s.
  return flaw === 'bad-signature' ? { ...signed, s: signed.s | (1n << 255n) } : signed
}
