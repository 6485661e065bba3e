// A payload in a block of Trellis is the JSON of an `ExecutionPayloadV3`, with the two lists that `engine_newPayloadV4`
// takes beside it (execution-apis, engine/prague.md). Before Prague it has no `executionRequests`. Pure.
import { sha256 } from '@noble/hashes/sha2.js'
import { keccak_256 } from '@noble/hashes/sha3.js'
import { bytesToHex } from '@noble/hashes/utils.js'
import { z } from 'zod'
import type { Payload } from '../../../node/execution/port.ts'

const hash = z.string().regex(/^0x[0-9a-f]{64}$/)
const number = z.string().regex(/^0x[0-9a-f]{1,13}$/)

const byteStrings = z.array(z.string().startsWith('0x'))

/** Only these fields are parsed. The client checks the others. */
const blockSchema = z.looseObject({
  blockHash: hash,
  parentHash: hash,
  blockNumber: number,
  timestamp: number,
  transactions: byteStrings,
})
const executionPayloadSchema = blockSchema.extend({ executionRequests: byteStrings.nullish(), blobHashes: byteStrings })
export type ExecutionPayload = z.infer<typeof executionPayloadSchema>

/**
 * This parses the payload of a block that the client has built. The blobs are left out, because as on mainnet they are
 * no part of the block.
 */
export const builtPayloadSchema = z
  .object({
    executionPayload: blockSchema,
    executionRequests: byteStrings.nullish(),
    blobsBundle: z.object({ commitments: byteStrings }),
  })
  .transform(({ executionPayload, executionRequests, blobsBundle }) => ({
    ...executionPayload,
    executionRequests,
    blobHashes: blobsBundle.commitments.map(versionedHash),
  }))

/** Returns the versioned hash of a blob's commitment (EIP-4844). */
const versionedHash = (commitment: string): string => `0x01${bytesToHex(sha256(bytesOf(commitment)).subarray(1))}`
const bytesOf = (text: string): Uint8Array => Buffer.from(text.slice(2), 'hex')

/** Returns whether a signed transaction is of type 3, which carries blobs. */
export const hasBlobs = (signed: string): boolean => signed.startsWith('0x03')

export const encodePayload = (fields: ExecutionPayload): Payload => Buffer.from(JSON.stringify(fields))

/** Parses a payload, and returns undefined for any other bytes. The size of a block bounds the input. */
export function decodePayload(payload: Payload): ExecutionPayload | undefined {
  try {
    return executionPayloadSchema.parse(JSON.parse(new TextDecoder().decode(payload)))
  } catch {
    return undefined
  }
}

/** Returns the ids of a payload's transactions, as 64 hex digits without `0x`. */
export const payloadTransactionIds = (payload: Payload): string[] =>
  (decodePayload(payload)?.transactions ?? []).map(signed => bytesToHex(keccak_256(bytesOf(signed))))
