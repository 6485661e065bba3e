// The keys that the starting blocks of a Bitcoin testnet fund for applications. They are public, and the same in every
// testnet. Pure.
import { secp256k1 } from '@noble/curves/secp256k1.js'
import { createBase58check } from '@scure/base'
import { crypto, opcodes, script } from 'bitcoinjs-lib'
import type { ApplicationAccount } from '../../../api/access.ts'

const ACCOUNTS = 10
/** The first byte of an address and of a private key, by chain. */
const versions = { simnet: { address: 0x3f, key: 0x64 }, regtest: { address: 0x6f, key: 0xef } } as const
/** This byte ends a private key whose public key is compressed. */
const COMPRESSED = 1

const keys = () =>
  Array.from({ length: ACCOUNTS }, (_, index) => {
    const key = crypto.sha256(Buffer.from(`trellis account ${index}`))
    return { key, hash: crypto.hash160(secp256k1.getPublicKey(key)) }
  })

/**
 * Returns the scripts of the accounts. They pay to the hash of a public key, because SegWit is not active at the start
 * of a simnet chain.
 */
export const accountScripts = (): Uint8Array[] =>
  keys().map(({ hash }) =>
    script.compile([opcodes.OP_DUP, opcodes.OP_HASH160, hash, opcodes.OP_EQUALVERIFY, opcodes.OP_CHECKSIG]),
  )

/** Returns the accounts. `funding` is the id of the transaction whose first outputs have the `accountScripts`. */
export function bitcoinAccounts(chain: keyof typeof versions, funding: string): ApplicationAccount[] {
  const { encode } = createBase58check(crypto.sha256)
  return keys().map(({ key, hash }, index) => ({
    address: encode(Uint8Array.of(versions[chain].address, ...hash)),
    privateKey: encode(Uint8Array.of(versions[chain].key, ...key, COMPRESSED)),
    outpoint: `${funding}:${index}`,
  }))
}
