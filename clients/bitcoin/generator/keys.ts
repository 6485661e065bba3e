// Derives the keys of generated payments, which are the same in every testnet. Pure.
import { secp256k1 } from '@noble/curves/secp256k1.js'
import { crypto, opcodes, script } from 'bitcoinjs-lib'
import { tapTweakHash } from 'bitcoinjs-lib/src/payments/bip341'

export interface PaymentKey {
  readonly secret: Uint8Array
  /** The public key is compressed, so its first byte has the parity of its y coordinate. */
  readonly publicKey: Uint8Array
}

const { Fn } = secp256k1.Point

const keyWith = (secret: Uint8Array): PaymentKey => ({ secret, publicKey: secp256k1.getPublicKey(secret) })
const parityOf = ({ publicKey: [prefix = 0] }: PaymentKey): number => prefix & 1

/** Derives the key that has this name. */
export const paymentKey = (name: string): PaymentKey => keyWith(crypto.sha256(Buffer.from(`trellis generator ${name}`)))

/** Returns the x coordinate of the public key, which is the form that Taproot uses. */
export const xOnly = ({ publicKey }: PaymentKey): Uint8Array => publicKey.subarray(1)

/** Returns the output script that commits to a key and to the root of a tree of scripts, and its own key (BIP 341). */
export function taprootOutput(internal: PaymentKey, root?: Uint8Array) {
  const secret = Fn.fromBytes(internal.secret)
  const tweak = Fn.fromBytes(tapTweakHash(xOnly(internal), root))
  const tweakedKey = keyWith(Fn.toBytes(Fn.add(parityOf(internal) === 0 ? secret : Fn.neg(secret), tweak)))
  return { output: script.compile([opcodes.OP_1, xOnly(tweakedKey)]), tweakedKey, parity: parityOf(tweakedKey) }
}
