// Builds and signs the Bitcoin transaction that a *draft* of the generator describes (notation.ts). Pure.
import { schnorr, secp256k1 } from '@noble/curves/secp256k1.js'
import { opcodes, script, Transaction } from 'bitcoinjs-lib'
import { ImpossibleDraft } from '../../generator/ledger.ts'
import { hashBytes } from '../preset/blocks.ts'
import { type LockedCoin, totalValue } from './account.ts'
import type { PaymentKey } from './keys.ts'
import type { InputSettings, PaymentContent } from './notation.ts'
import { type InputSigner, locks } from './scripts.ts'

export interface PaymentInput extends InputSettings {
  readonly coin: LockedCoin
}

/** Relative lock times need this version (BIP 68). */
const VERSION = 2
/** This sequence number allows a replacement (BIP 125) and turns the lock time on, but sets no relative lock. */
const REPLACEABLE = 0xffff_fffd
/** With fixed auxiliary data, a Schnorr signature depends only on its key and its digest. */
const NO_RANDOMNESS = new Uint8Array(32)

const sighashes = { all: Transaction.SIGHASH_ALL, none: Transaction.SIGHASH_NONE, single: Transaction.SIGHASH_SINGLE }

/** This signer makes blanks as long as the longest signature, so that the fee is known before anything is signed. */
const blankSigner: InputSigner = {
  legacy: () => new Uint8Array(72),
  segwit: () => new Uint8Array(72),
  taproot: () => new Uint8Array(65),
}

/** Returns the signed transaction, and the coins that it makes. @throws ImpossibleDraft */
export function signPayment(inputs: readonly PaymentInput[], { outputs, feeRate, lockTime }: PaymentContent) {
  if (inputs.slice(outputs.length).some(({ sighash }) => sighash === 'single'))
    throw new ImpossibleDraft('an input with `sighash: single` needs an output at the same position')
  const transaction = new Transaction()
  transaction.version = VERSION
  transaction.locktime = lockTime ?? Math.max(0, ...inputs.map(({ coin }) => locks[coin.script].lockTime ?? 0))
  for (const { coin, sequence } of inputs)
    transaction.addInput(hashBytes(coin.id), coin.output, sequence ?? locks[coin.script].sequence ?? REPLACEABLE)
  const setOutputs = (share: number): void => {
    transaction.outs = outputs.map(output =>
      typeof output === 'string'
        ? { script: locks[output].output, value: BigInt(share) }
        : { script: script.compile([opcodes.OP_RETURN, Buffer.alloc(output.dataBytes, 'data')]), value: 0n },
    )
  }

  setOutputs(0)
  unlockInputs(transaction, inputs, () => blankSigner)
  const scripts = outputs.filter(output => typeof output === 'string')
  const bytes = scripts.reduce((sum, name) => sum + (locks[name].extraBytes ?? 0), transaction.virtualSize())
  const rest = totalValue(inputs.map(({ coin }) => coin)) - Math.ceil(bytes * feeRate)
  if (rest < 0) throw new ImpossibleDraft('its inputs cannot pay its fee')
  const value = Math.floor(rest / Math.max(1, scripts.length))

  setOutputs(value)
  unlockInputs(transaction, inputs, (input, index) => signerOf(transaction, inputs, input, index))
  const id = transaction.getId()
  const coins = outputs.flatMap((script, output): LockedCoin[] =>
    typeof script === 'string' ? [{ id, output, value, script }] : [],
  )
  return { id, raw: transaction.toHex(), coins }
}

/** Sets the input script and the witness of every input. */
function unlockInputs(
  transaction: Transaction,
  inputs: readonly PaymentInput[],
  signerFor: (input: PaymentInput, index: number) => InputSigner,
): void {
  for (const [index, input] of inputs.entries()) {
    const { pushes = [], witness = [] } = locks[input.coin.script].unlock(signerFor(input, index))
    transaction.setInputScript(index, script.compile(pushes))
    transaction.setWitness(index, witness)
  }
}

/** Returns the signer of the input at `index`, which signs with that input's sighash type. */
function signerOf(
  transaction: Transaction,
  inputs: readonly PaymentInput[],
  input: PaymentInput,
  index: number,
): InputSigner {
  const { coin, sighash, anyoneCanPay } = input
  const hashType = sighashes[sighash ?? 'all'] | (anyoneCanPay ? Transaction.SIGHASH_ANYONECANPAY : 0)
  const signEcdsa = (digest: Uint8Array, { secret }: PaymentKey): Uint8Array =>
    script.signature.encode(secp256k1.sign(digest, secret, { prehash: false }), hashType)
  return {
    legacy: (code, key) => signEcdsa(transaction.hashForSignature(index, code, hashType), key),
    segwit: (code, key) => signEcdsa(transaction.hashForWitnessV0(index, code, BigInt(coin.value), hashType), key),
    taproot({ secret }, leafHash) {
      const isDefault = sighash === undefined && !anyoneCanPay
      const scripts = inputs.map(each => locks[each.coin.script].output)
      const values = inputs.map(each => BigInt(each.coin.value))
      const type = isDefault ? Transaction.SIGHASH_DEFAULT : hashType
      const digest = transaction.hashForWitnessV1(index, scripts, values, type, leafHash)
      const signature = schnorr.sign(digest, secret, NO_RANDOMNESS)
      return isDefault ? signature : Uint8Array.of(...signature, hashType)
    },
  }
}
