// The messages of the network: JSON text with one schema for each type.
// NEW_VOTE is for finality, the SYNC messages for syncing, and COMPACT_RELAY for large blocks.
//
// Objects of the chain are base64 in `data` and `frames`; hashes and ids are hex. The length of an object is checked
// before it is decoded (`bytesOf`), and that of a message before it is read (`messageLimit`).

import { z } from 'zod'
import { required } from '../../../foundation/required.ts'
import { DecodeError } from '../../chain/index.ts'
import { MAX_RECORD_BYTES } from '../limits.ts'

/** The number of a request, chosen by the client. */
const request = z.int().min(0).max(0xffff_ffff)
const hash = z.string().regex(/^([0-9a-f]{2}){1,32}$/)
/** The id of an announcement: the first 20 bytes of SHA-256 over topic and object. */
const id = z.string().regex(/^[0-9a-f]{40}$/)
const base64 = z.string()
const word = z.string().regex(/^[a-z-]{1,32}$/)

const MAX_HASHES = 8_192
const MAX_FRAMES = 4_096
const MAX_CAPABILITIES = 32
const MAX_REASON_LENGTH = 256

/** How an answer ends: it is complete, the server failed to finish it (`broken`), or the server refused the request. */
const end = z.enum(['complete', 'broken', 'rate-limited', 'malformed', 'unknown', 'busy'])
const answer = {
  request,
  frames: z.array(base64).max(MAX_FRAMES),
  /** Present in the last message of the answer. */
  end: end.optional(),
  reason: z.string().max(MAX_REASON_LENGTH).optional(),
}

const schemas = [
  /** The first message of both ends: supported versions and capabilities. The dialler sends it first. */
  z.strictObject({
    type: z.literal('VERSION'),
    /** The newest and the oldest supported version. */
    version: z.int().min(1).max(65_535),
    oldest: z.int().min(1).max(65_535),
    /** Hash of the genesis. */
    chain: z.string().regex(/^[0-9a-f]{64}$/),
    node: z.enum(['full', 'light', 'mining']),
    /** Topics that the node subscribes to and methods that it serves. Unknown words are ignored. */
    capabilities: z.array(word).max(MAX_CAPABILITIES),
    /** The node's signed address record (node/stacks/address-record.ts); absent when it cannot be dialled. */
    record: base64.max(2 * MAX_RECORD_BYTES).optional(),
  }),
  z.strictObject({ type: z.literal('PING'), nonce: request }),
  z.strictObject({ type: z.literal('PONG'), nonce: request }),

  z.strictObject({ type: z.literal('NEW_BLOCK'), id, data: base64 }),
  /** Carries a batch of transactions. */
  z.strictObject({ type: z.literal('NEW_TRANSACTION'), id, data: base64 }),
  z.strictObject({ type: z.literal('NEW_VOTE'), id, data: base64 }),
  /** A message of compact relay (node/gossip/compact), for peers with the capability `compact`. */
  z.strictObject({ type: z.literal('COMPACT_RELAY'), data: base64 }),

  /** Requests bodies of blocks by hash. */
  z.strictObject({ type: z.literal('BLOCK_REQUEST'), request, hashes: z.array(hash).max(MAX_HASHES) }),
  z.strictObject({ type: z.literal('BLOCK_RESPONSE'), ...answer }),
  z.strictObject({ type: z.literal('TRANSACTION_REQUEST'), request, hashes: z.array(hash).max(MAX_HASHES) }),
  z.strictObject({ type: z.literal('TRANSACTION_RESPONSE'), ...answer }),
  /** Requests the best transactions of the pool that are not in the Bloom filter; answered by TRANSACTION_RESPONSE. */
  z.strictObject({ type: z.literal('MEMPOOL_SYNC'), request, filter: base64.optional() }),
  /** Without frames this is a request for signed address records, and with frames it is the answer. */
  z.strictObject({ type: z.literal('PEER_DISCOVERY'), ...answer, frames: answer.frames.optional() }),
  /** Carries every other method of node/port/stack.ts. */
  z.strictObject({ type: z.literal('SYNC_REQUEST'), request, method: word, data: base64 }),
  z.strictObject({ type: z.literal('SYNC_RESPONSE'), method: word, ...answer }),
  /** The client has read this many bytes of the answer, and the server may send as many more. 0 cancels the request. */
  z.strictObject({ type: z.literal('SYNC_CREDIT'), request, bytes: z.int().min(0).max(0xffff_ffff) }),
] as const
const schema = z.discriminatedUnion('type', schemas)

export type Message = z.infer<typeof schema>
export type MessageType = Message['type']
export type MessageOf<Type extends MessageType> = Extract<Message, { type: Type }>

export class MessageError extends DecodeError {
  override readonly name = 'MessageError'
}

/** The room for the fields around an object. */
const ENVELOPE_BYTES = 1_024

/** Returns the length of the base64 text of this many bytes. */
export const textLength = (bytes: number): number => 4 * Math.ceil(bytes / 3)

/** Returns the length of the longest message in a network whose largest object has `objectBytes`. */
export const messageLimit = (objectBytes: number): number => textLength(objectBytes) + ENVELOPE_BYTES

export const encodeMessage = (message: Message): Buffer => Buffer.from(JSON.stringify(message))

/** Throws MessageError. */
export function decodeMessage(text: Buffer): Message {
  let value: unknown
  try {
    value = JSON.parse(text.toString())
  } catch (error) {
    throw new MessageError('malformed', `not JSON: ${(error as Error).message}`)
  }
  const result = schema.safeParse(value)
  if (result.success) return result.data
  const issue = required(result.error.issues[0], 'the issue of a failed parse')
  throw new MessageError('malformed', `${issue.path.join('.') || 'message'}: ${issue.message}`)
}

/** Returns the number of bytes that the base64 text encodes. */
export function byteLengthOf(data: string): number {
  const padding = Number(data.endsWith('=')) + Number(data.endsWith('=='))
  return Math.floor(data.length / 4) * 3 - padding
}

/** Decodes the object in a message. Throws MessageError when it is not base64 or longer than `maxBytes`. */
export function bytesOf(data: string, maxBytes: number): Uint8Array {
  const length = byteLengthOf(data)
  if (length > maxBytes)
    throw new MessageError('oversized', `an object of ${length} bytes, at most ${maxBytes} allowed`)
  try {
    return Uint8Array.fromBase64(data)
  } catch {
    throw new MessageError('malformed', 'data is not base64')
  }
}

export const textOf = (bytes: Uint8Array): string => bytes.toBase64()
