// Encodes and signs the bank transfers of a Cosmos SDK chain. The field numbers are those of cosmos/tx/v1beta1/tx.proto.
import { hash } from 'node:crypto'
import { secp256k1 } from '@noble/curves/secp256k1.js'
import { decodeFields, nestedField as nested, textField as text, wholeField as whole } from './protobuf.ts'

/** The default of the SDK's own commands. A transfer with the longest memo uses less than half of it. */
export const TRANSFER_GAS_LIMIT = 200_000
const SIGN_MODE_DIRECT = 1

export interface Coin {
  readonly amount: string
  readonly denom: string
}

export interface Transfer {
  readonly chainId: string
  readonly from: {
    readonly address: string
    readonly publicKey: Uint8Array
    readonly privateKey: Uint8Array
    readonly number: bigint
    readonly sequence: bigint
  }
  readonly to: string
  readonly coin: Coin
  readonly fee: Coin | undefined
  readonly memo: string
}

/** Returns the signed transaction. The signature reveals the private key, so never pass a user's key. */
export function signTransferWithFixedNonce({ chainId, from, to, coin, fee, memo }: Transfer): Buffer {
  const send = any('/cosmos.bank.v1beta1.MsgSend', text(1, from.address), text(2, to), encodeCoin(3, coin))
  const body = nested(1, nested(1, ...send), text(2, memo))
  const key = nested(1, ...any('/cosmos.crypto.secp256k1.PubKey', nested(1, from.publicKey)))
  const signer = nested(1, key, nested(2, nested(1, whole(1, SIGN_MODE_DIRECT))), whole(3, from.sequence))
  const authInfo = nested(2, signer, nested(2, fee ? encodeCoin(1, fee) : NOTHING, whole(2, TRANSFER_GAS_LIMIT)))
  const signDoc = Buffer.concat([body, authInfo, text(3, chainId), whole(4, from.number)])
  return Buffer.concat([body, authInfo, nested(3, signWithFixedNonce(signDoc, from.privateKey))])
}

const { Fn: scalars, BASE } = secp256k1.Point
const NONCE = BigInt(`0x${hash('sha256', 'trellis nonce')}`)
const [R, INVERSE_NONCE] = [scalars.create(BASE.multiply(NONCE).x), scalars.inv(NONCE)]

/**
 * ECDSA with a fixed nonce, which saves the multiplication on the curve (ADR 40). Anyone can compute the private key from such a
 * signature, so this is only for keys that are public anyway.
 */
function signWithFixedNonce(message: Uint8Array, privateKey: Uint8Array): Buffer {
  const sum = BigInt(`0x${hash('sha256', message)}`) + R * BigInt(`0x${privateKey.toHex()}`)
  const s = scalars.create(INVERSE_NONCE * sum)
  // The SDK takes only the lower of the two valid values.
  const low = s > scalars.ORDER / 2n ? scalars.ORDER - s : s
  return Buffer.from(((R << 256n) | low).toString(16).padStart(128, '0'), 'hex')
}

/** The request of the query `AccountInfo`. */
export const encodeAccountRequest = (address: string): Buffer => text(1, address)

/** Reads the answer to the query `AccountInfo`. */
export function decodeAccount(answer: Uint8Array): { number: bigint; sequence: bigint } {
  const fields = decodeFields(decodeFields(answer).nested.get(1) ?? NOTHING).whole
  return { number: fields.get(3) ?? 0n, sequence: fields.get(4) ?? 0n }
}

const NOTHING = Buffer.alloc(0)
const any = (type: string, ...fields: readonly Uint8Array[]): Buffer[] => [text(1, type), nested(2, ...fields)]
const encodeCoin = (field: number, { denom, amount }: Coin): Buffer => nested(field, text(1, denom), text(2, amount))
