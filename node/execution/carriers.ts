// How a block carries a payload: in pieces, as the data of transactions from its producer to itself. So blocks have one format on
// the wire and on disk, with or without an execution client (ADR 25). Pure.
import type { SigningKey } from '../../foundation/secrets/ed25519.ts'
import { MIN_BYTES_IN_BODY } from '../chain/body.ts'
import { MAX_PAYLOAD_BYTES } from '../chain/bounds.ts'
import { type SignedTransaction, transactionRoot } from '../chain/index.ts'
import type { Payload } from './port.ts'

/** The last piece is shorter than the others, if necessary empty: that marks the end of a payload. */
const piecesOf = (bytes: number): number => Math.floor(bytes / MAX_PAYLOAD_BYTES) + 1

/** Bytes of a payload whose carriers fit into a body of this size. */
export const payloadRoom = (maxBlockBytes: number): number =>
  maxBlockBytes - piecesOf(maxBlockBytes) * MIN_BYTES_IN_BODY

/** `nonce`: the next one of the key's account; `domain`: the genesis hash. */
export const carriersOf = (payload: Payload, key: SigningKey, nonce: number, domain: Uint8Array): SignedTransaction[] =>
  Array.from({ length: piecesOf(payload.length) }, (_, index) => {
    const message = {
      sender: key.publicKey,
      recipient: key.publicKey,
      amount: 0,
      fee: 0,
      nonce: nonce + index,
      payload: payload.subarray(index * MAX_PAYLOAD_BYTES, (index + 1) * MAX_PAYLOAD_BYTES),
    }
    return { message, signature: key.sign(transactionRoot(message, domain)) }
  })

/** The payload of one block. */
export const payloadIn = (carriers: readonly SignedTransaction[]): Payload =>
  Buffer.concat(carriers.map(({ message }) => message.payload))

/** The payloads of several blocks, whose carriers follow each other. */
export function payloadsIn(carriers: readonly SignedTransaction[]): Payload[] {
  const ends = carriers.flatMap(({ message }, index) => (message.payload.length < MAX_PAYLOAD_BYTES ? [index + 1] : []))
  return ends.map((end, index) => payloadIn(carriers.slice(ends[index - 1] ?? 0, end)))
}
