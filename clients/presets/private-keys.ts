// Turns the secrets of development accounts into private keys. Pure.
import { secp256k1 } from '@noble/curves/secp256k1.js'
import { pbkdf2 } from '@noble/hashes/pbkdf2.js'
import { sha512 } from '@noble/hashes/sha2.js'
import { HDKey } from '@scure/bip32'

/** BIP 39 fixes these parameters. */
const SEED = { salt: 'mnemonic', c: 2_048, dkLen: 64 }

/**
 * Returns the key for a secret: either its 64 hex digits, or the key of a mnemonic at `hdPath`. Returns undefined for
 * any other text.
 */
export function keyFromSecret(secret: string, hdPath: string): Uint8Array | undefined {
  const [, hex] = /^(?:0x)?([0-9a-f]{64})$/i.exec(secret) ?? []
  if (hex) return [Uint8Array.fromHex(hex)].find(secp256k1.utils.isValidSecretKey)
  if (!/^[a-z]+( [a-z]+){11,23}$/.test(secret)) return undefined
  return HDKey.fromMasterSeed(pbkdf2(sha512, secret, SEED.salt, SEED)).derive(hdPath).privateKey ?? undefined
}
