// The accounts that the genesis of a Cosmos SDK chain funds. All their keys are public.

import { secp256k1 } from '@noble/curves/secp256k1.js'
import { ripemd160 } from '@noble/hashes/legacy.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { utf8ToBytes } from '@noble/hashes/utils.js'
import { bech32 } from '@scure/base'
import { HDKey } from '@scure/bip32'
import { type ApplicationAccount, DEVELOPER_MNEMONIC } from '../../../api/access.ts'
import { required } from '../../../foundation/required.ts'

/** This is the BIP 39 seed of DEVELOPER_MNEMONIC. Computing it would take a tenth of a second at every start. */
const SEED =
  '9dfc3c64c2f8bede1533b6a79f8570e5943e0b8fd1cf77107adf7b72cef42185d564a3aee24cab43f80e3c4538087d70fc824eabbad596a23c97b6ee8322ccc0'
/** The path that `keys add --recover` and CosmJS take by default, without the index. */
export const USER_PATH = "m/44'/118'/0'/0"
const USER_ACCOUNTS = 10
const WORKLOAD_ACCOUNTS = 64

/** The setup writes these facts about the chain to FACTS_FILE in every node's folder. */
export interface ChainFacts {
  readonly chainId: string
  /** The prefix of account addresses. */
  readonly prefix: string
  /** The denominations of which every account has funds; the staking denomination is first. */
  readonly denoms: readonly [string, ...string[]]
  /** A price such as `0.025uatom`. It is absent when no fee is known. */
  readonly gasPrice?: string
  /** The tokens for one unit of `weight`. Testnets that an older release has saved lack it. */
  readonly stake?: string
  /** The coin of the chain's EVM. It is present only if the program serves Ethereum's JSON-RPC. */
  readonly evmDenom?: string
}
/** This many tokens make one unit of voting power, unless a program changes that. */
export const USUAL_STAKE = 1_000_000n
export const FACTS_FILE = 'config/trellis.json'

/** Returns the compressed public key. */
export const cosmosPublicKey = (privateKey: Uint8Array): Uint8Array => secp256k1.getPublicKey(privateKey)

export const bech32Address = (publicKey: Uint8Array, prefix: string): string =>
  bech32.encodeFromBytes(prefix, ripemd160(sha256(publicKey)))

/**
 * Returns the private keys of the workload's accounts, in hex. Do not change the text that is hashed, because saved
 * testnets have funded these keys.
 */
export const workloadKeys = (): string[] =>
  Array.from({ length: WORKLOAD_ACCOUNTS }, (_, index) => sha256(utf8ToBytes(`trellis canary ${index}`)).toHex())

/** Returns the keys of the accounts for applications. */
export function userKeys(): HDKey[] {
  const parent = HDKey.fromMasterSeed(Uint8Array.fromHex(SEED)).derive(USER_PATH)
  return Array.from({ length: USER_ACCOUNTS }, (_, index) => parent.deriveChild(index))
}

/** Returns the accounts of Hardhat and Anvil, for a chain with an EVM. */
export async function evmAccounts(prefix: string): Promise<(ApplicationAccount & { cosmosAddress: string })[]> {
  const { developerAccounts } = await import('../../ethereum/preset/ethereum.ts')
  return developerAccounts()
    .slice(0, USER_ACCOUNTS)
    .map(each => ({
      ...each,
      cosmosAddress: bech32.encodeFromBytes(prefix, Uint8Array.fromHex(each.address.slice(2))),
    }))
}

export const userAccounts = (prefix: string): ApplicationAccount[] =>
  userKeys().map(({ publicKey, privateKey, index }) => ({
    address: bech32Address(required(publicKey, 'the public key of account', index), prefix),
    privateKey: required(privateKey, 'the private key of account', index).toHex(),
    mnemonic: DEVELOPER_MNEMONIC,
    hdPath: `${USER_PATH}/${index}`,
  }))
