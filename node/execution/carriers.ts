// A block carries an execution client's payload in pieces, as the data of transactions from its producer to itself.
// These transactions are the carriers. So blocks have one format on the wire and on disk, with or without an execution
// client. See ADR 25.
import type { SigningKey } from '../../foundation/secrets/ed25519.ts'
import { MIN_BYTES_IN_BODY } from '../chain/body.ts'
import { MAX_PAYLOAD_BYTES } from '../chain/bounds.ts'
import { type SignedTransaction, transactionRoot } from '../chain/index.ts'
import type { Payload } from './port.ts'

/**
 * Returns the number of pieces. The last piece is shorter than the others, or empty, which marks the end of a payload.
 */
const piecesOf = (bytes: number): number => Math.floor(bytes / MAX_PAYLOAD_BYTES) + 1

/** Returns the size of the largest payload whose carriers fit into a body of this size. */
export const payloadRoom = (maxBlockBytes: number): number =>
  maxBlockBytes - piecesOf(maxBlockBytes) * MIN_BYTES_IN_BODY

/**
 * Splits a payload into signed carriers. `nonce` is the next nonce of the key's account, and `domain` the genesis hash.
 */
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

/** Joins the carriers of one block into its payload. */
export const payloadIn = (carriers: readonly SignedTransaction[]): Payload =>
  Buffer.concat(carriers.map(({ message }) => message.payload))

/** Returns the payloads of several blocks, whose carriers follow each other. */
export function payloadsIn(carriers: readonly SignedTransaction[]): Payload[] {
  const ends = carriers.flatMap(({ message }, index) => (message.payload.length < MAX_PAYLOAD_BYTES ? [index + 1] : []))
  return ends.map((end, index) => payloadIn(carriers.slice(ends[index - 1] ?? 0, end)))
}
