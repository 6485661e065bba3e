// Derives the accounts that a private key or a mnemonic may have on a Cosmos SDK chain. Pure.
import { bech32 } from '@scure/base'
import { ethereumAddress, ethereumKeyPath } from '../ethereum/preset/accounts.ts'
import { keyFromSecret } from '../presets/private-keys.ts'
import { bech32Address, cosmosPublicKey, USER_PATH } from './preset/accounts.ts'
import type { CosmosAccount } from './transfer.ts'

const COSMOS_PATH = `${USER_PATH}/0`

/**
 * Returns the possible accounts of a secret. A chain with an EVM also has Ethereum's addresses, and its tools combine
 * either derivation path with either kind of address.
 */
export function accountsOfSecret(
  secret: string,
  prefix: string,
  hasEvm: boolean,
): (CosmosAccount & { hdPath: string })[] {
  const accounts = new Map<string, { privateKey: string; hdPath: string }>()
  for (const hdPath of hasEvm ? [ethereumKeyPath(0), COSMOS_PATH] : [COSMOS_PATH]) {
    const key = keyFromSecret(secret, hdPath)
    if (!key) continue
    const account = { privateKey: key.toHex(), hdPath }
    if (hasEvm) accounts.set(bech32.encodeFromBytes(prefix, Uint8Array.fromHex(ethereumAddress(key).slice(2))), account)
    accounts.set(bech32Address(cosmosPublicKey(key), prefix), account)
  }
  return [...accounts].map(([address, account]) => ({ address, ...account }))
}
