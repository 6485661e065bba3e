// The scripts that generated payments lock their coins with, and how each is unlocked. Their keys are public. Pure.
import { secp256k1 } from '@noble/curves/secp256k1.js'
import { crypto, opcodes, payments, script } from 'bitcoinjs-lib'
import { findScriptPath, LEAF_VERSION_TAPSCRIPT, tapleafHash, toHashTree } from 'bitcoinjs-lib/src/payments/bip341'
import { payToScript, SPENT_BY_ANYBODY, STARTING_HEIGHT } from '../preset/blocks.ts'
import { type PaymentKey, paymentKey, taprootOutput, xOnly } from './keys.ts'

/** A chain refuses some of the scripts until these soft forks are active. */
export type SoftFork = 'segwit' | 'taproot'

/** Signs one input, with the digest of each version of scripts. */
export interface InputSigner {
  legacy(code: Uint8Array, key: PaymentKey): Uint8Array
  segwit(code: Uint8Array, key: PaymentKey): Uint8Array
  /** Signs for the key path unless it gets the hash of a leaf. */
  taproot(key: PaymentKey, leafHash?: Uint8Array): Uint8Array
}

/** A lock is an output script, together with the way to spend it. */
interface Lock {
  readonly output: Uint8Array
  readonly needs?: SoftFork | undefined
  /** Bitcoin Core may charge this many bytes beyond the size of the output, because of its signature operations. */
  readonly extraBytes?: number
  /** The output can be spent only with at least this lock time, and with at least this `sequence` in the input. */
  readonly lockTime?: number
  readonly sequence?: number
  unlock(signer: InputSigner): { readonly pushes?: Uint8Array[]; readonly witness?: Uint8Array[] | undefined }
}

/** A condition is a script, together with the stack that satisfies it. */
interface Condition {
  readonly code: Uint8Array
  satisfy(sign: (key: PaymentKey) => Uint8Array): Uint8Array[]
}

const alice = paymentKey('alice')
const bob = paymentKey('bob')
const carol = paymentKey('carol')
const EMPTY = new Uint8Array()
const { OP_2, OP_CHECKLOCKTIMEVERIFY, OP_CHECKSEQUENCEVERIFY, OP_CHECKSIG, OP_CHECKSIGADD, OP_DROP, OP_NUMEQUAL } =
  opcodes

function outputOf({ output }: payments.Payment): Uint8Array {
  if (!output) throw new Error('the payment has no output script')
  return output
}

const anybody: Condition = { code: SPENT_BY_ANYBODY, satisfy: () => [] }

/** This key is uncompressed, which nodes store in a special form. */
const publicKey: Condition = {
  code: outputOf(payments.p2pk({ pubkey: secp256k1.getPublicKey(alice.secret, false) })),
  satisfy: sign => [sign(alice)],
}

const keyHash: Condition = {
  code: outputOf(payments.p2pkh({ pubkey: alice.publicKey })),
  satisfy: sign => [sign(alice), alice.publicKey],
}

const twoOfThree: Condition = {
  code: outputOf(payments.p2ms({ m: 2, pubkeys: [alice.publicKey, bob.publicKey, carol.publicKey] })),
  satisfy: sign => [EMPTY, sign(alice), sign(carol)],
}

const timeLocked = (least: number, check: number): Condition => ({
  code: script.compile([script.number.encode(least), check, OP_DROP, bob.publicKey, OP_CHECKSIG]),
  satisfy: sign => [sign(bob)],
})

/** Returns the lock whose output script is the condition itself. */
const bare = ({ code, satisfy }: Condition): Lock => ({
  output: code,
  unlock: signer => ({ pushes: satisfy(key => signer.legacy(code, key)) }),
})

const inScriptHash = ({ code, satisfy }: Condition): Lock => ({
  output: payToScript(code),
  unlock: signer => ({ pushes: [...satisfy(key => signer.legacy(code, key)), code] }),
})

const witnessKeyHash: Lock = {
  output: outputOf(payments.p2wpkh({ pubkey: alice.publicKey })),
  needs: 'segwit',
  unlock: signer => ({ witness: keyHash.satisfy(key => signer.segwit(keyHash.code, key)) }),
}

const inWitnessScriptHash = ({ code, satisfy }: Condition): Lock => ({
  output: outputOf(payments.p2wsh({ hash: crypto.sha256(code) })),
  needs: 'segwit',
  unlock: signer => ({ witness: [...satisfy(key => signer.segwit(code, key)), code] }),
})

/** Nests a SegWit lock in P2SH. */
const wrapped = ({ output, needs, unlock }: Lock): Lock => ({
  output: payToScript(output),
  needs,
  unlock: signer => ({ pushes: [output], witness: unlock(signer).witness }),
})

function taprootKeyPath(): Lock {
  const { output, tweakedKey } = taprootOutput(alice)
  return { output, needs: 'taproot', unlock: signer => ({ witness: [signer.taproot(tweakedKey)] }) }
}

/**
 * Returns a Taproot lock whose tree has two leaves. It is spent through the leaf that takes two of three signatures.
 */
function taprootScriptPath(): Lock {
  const counting = [xOnly(alice), OP_CHECKSIG, xOnly(bob), OP_CHECKSIGADD, xOnly(carol), OP_CHECKSIGADD]
  const used = script.compile([...counting, OP_2, OP_NUMEQUAL])
  const unused = script.compile([xOnly(bob), OP_CHECKSIG])
  const tree = toHashTree([{ output: used }, { output: unused }])
  const leafHash = tapleafHash({ output: used })
  const { output, parity } = taprootOutput(alice, tree.hash)
  const path = findScriptPath(tree, leafHash) ?? []
  const controlBlock = Buffer.concat([Uint8Array.of(LEAF_VERSION_TAPSCRIPT | parity), xOnly(alice), ...path])
  return {
    output,
    needs: 'taproot',
    unlock: signer => ({
      witness: [signer.taproot(carol, leafHash), EMPTY, signer.taproot(alice, leafHash), used, controlBlock],
    }),
  }
}

const all = {
  'anyone-can-spend': inScriptHash(anybody),
  p2pk: bare(publicKey),
  p2pkh: bare(keyHash),
  // A bare multisig output counts as 20 signature operations, and each of them as 20 bytes.
  'bare-multisig': { ...bare(twoOfThree), extraBytes: 400 },
  'p2sh-multisig': inScriptHash(twoOfThree),
  'p2sh-cltv': { ...inScriptHash(timeLocked(STARTING_HEIGHT, OP_CHECKLOCKTIMEVERIFY)), lockTime: STARTING_HEIGHT },
  'p2sh-csv': { ...inScriptHash(timeLocked(1, OP_CHECKSEQUENCEVERIFY)), sequence: 1 },
  'p2sh-p2wpkh': wrapped(witnessKeyHash),
  'p2sh-p2wsh': wrapped(inWitnessScriptHash(twoOfThree)),
  p2wpkh: witnessKeyHash,
  p2wsh: inWitnessScriptHash(twoOfThree),
  'p2tr-key': taprootKeyPath(),
  'p2tr-script': taprootScriptPath(),
}

export type ScriptName = keyof typeof all
export const locks: Readonly<Record<ScriptName, Lock>> = all
export const scriptNames = Object.keys(all) as ScriptName[]
