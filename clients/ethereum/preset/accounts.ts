// Derives the workload's accounts and its contract. They are never the user's own accounts, which may also earn fees or
// withdrawals, and whose nonces an application counts. Pure.

import { sha256 } from '@noble/hashes/sha2.js'
import { keccak_256 } from '@noble/hashes/sha3.js'
import { bytesToHex, hexToBytes, utf8ToBytes } from '@noble/hashes/utils.js'
import { addr } from 'micro-eth-signer'
import { MAX_GENESIS_ACCOUNTS } from '../../../api/testnet/genesis-limits.ts'
import { dropOldest } from '../../../foundation/bounded-map.ts'

const RUN_ACCOUNTS = Array.from({ length: 32 }, (_, index) => `account ${index}`)
export const COUNTER_SLOTS = 8
export const COUNTER_TOPIC = `0x${bytesToHex(keccak_256(utf8ToBytes('Added(uint256,uint256)')))}`
/**
 * This is the code of the workload's contract. A call begins with two words, a slot and an amount. The code has only
 * instructions of the first EVM.
 */
export const COUNTER_CODE = [
  '0x602035600035540160003555', // storage[slot] += amount
  `604060006000377f${COUNTER_TOPIC.slice(2)}60406000a1`, // emit Added(slot, amount)
].join('')
/** This creation code has 11 bytes, and returns the 57 bytes that follow them. */
export const COUNTER_CREATION = `0x603980600b6000396000f3${COUNTER_CODE.slice(2)}`

/** This caches the address of each key. Deriving one takes a millisecond, and each node of a testnet needs them all. */
const addresses = new Map<string, string>()

/** Returns the checksummed address of a private key. */
export function ethereumAddress(key: Uint8Array): string {
  const address = addresses.getOrInsertComputed(bytesToHex(key), () => addr.fromPrivateKey(key))
  dropOldest(addresses, MAX_GENESIS_ACCOUNTS)
  return address
}

/** Returns the path on which wallets derive an account from a mnemonic (BIP 44). The first has the index 0. */
export const ethereumKeyPath = (index: number): string => `m/44'/60'/0'/0/${index}`

/** The client signs for an account that has no `privateKey`. */
export interface EthereumAccount {
  readonly address: string
  readonly privateKey?: string
}

/** All addresses are in lower case. */
export interface EthereumAccounts {
  readonly senders: readonly EthereumAccount[]
  /**
   * The treasury funds the senders. Its first transaction creates the contract, which therefore has the same address in
   * all runs and branches.
   */
  readonly treasury: EthereumAccount
  readonly contract: string
}

/** Derives one account for each name. Only those who know the secret can spend their funds. */
export function deriveEthereumAccounts(secret = '', names: readonly string[] = RUN_ACCOUNTS): EthereumAccounts {
  function derive(name: string): EthereumAccount {
    const key = sha256(utf8ToBytes(`${secret}/${name}`))
    return { address: ethereumAddress(key).toLowerCase(), privateKey: bytesToHex(key) }
  }
  const treasury = derive(`treasury of ${names[0]}`)
  // This is the RLP list of the creator and the nonce 0.
  const created = keccak_256(hexToBytes(`d694${treasury.address.slice(2)}80`))
  return { senders: names.map(derive), treasury, contract: `0x${bytesToHex(created.subarray(-20))}` }
}
