// Limits on what a peer may send, for every stack. A length is compared with its limit before memory is allocated
// for it.
import { MAX_TRANSACTION_MESSAGE_BYTES, type Method, ObjectTooLarge, type Topic } from '../port/stack.ts'

const KIB = 1_024
const MIB = 1_048_576

/** Encoding overhead allowed on top of genesis.maxBlockBytes: header, offsets and the fields of a frame. */
export const BLOCK_OVERHEAD_BYTES = 64 * KIB

export interface MethodLimits {
  readonly maxRequestBytes: number
  readonly maxFrameBytes: number
  /** The most frames of one answer. */
  readonly maxFrames: number
}

/** Returns the limits of each request method, for blocks of at most `maxBlockBytes`. */
export function methodLimits(maxBlockBytes: number): Readonly<Record<Method, MethodLimits>> {
  const block = maxBlockBytes + BLOCK_OVERHEAD_BYTES
  return {
    status: { maxRequestBytes: 4 * KIB, maxFrameBytes: 4 * KIB, maxFrames: 1 },
    headers: { maxRequestBytes: 8 * KIB, maxFrameBytes: 512 * KIB, maxFrames: 512 },
    bodies: { maxRequestBytes: 8 * KIB, maxFrameBytes: block, maxFrames: 256 },
    finality: { maxRequestBytes: 8 * KIB, maxFrameBytes: MIB, maxFrames: 64 },
    pool: { maxRequestBytes: 256 * KIB, maxFrameBytes: 256 * KIB, maxFrames: 4_096 },
    proofs: { maxRequestBytes: 128, maxFrameBytes: 16 * KIB, maxFrames: 1 },
    snapshot: { maxRequestBytes: 512, maxFrameBytes: 512 * KIB, maxFrames: 1 },
    peers: { maxRequestBytes: 320, maxFrameBytes: MAX_RECORD_BYTES, maxFrames: MAX_RECORDS_PER_ANSWER },
  }
}

/** Returns the size of the largest message of each topic. */
export function topicLimits(maxBlockBytes: number): Readonly<Record<Topic, number>> {
  return { block: maxBlockBytes + BLOCK_OVERHEAD_BYTES, transaction: MAX_TRANSACTION_MESSAGE_BYTES, vote: 4 * KIB }
}

/** Checks an object before it is published. Throws ObjectTooLarge. */
export function checkSize(topic: Topic, { length }: Uint8Array, maxBlockBytes: number): void {
  const limit = topicLimits(maxBlockBytes)[topic]
  if (length > limit) throw new ObjectTooLarge(topic, length, limit)
}

/** Messages of each topic that one peer may send. Messages beyond the rate are dropped and lower the peer's score. */
export const messageRates: Readonly<Record<Topic, { readonly perSecond: number; readonly burst: number }>> = {
  block: { perSecond: 50, burst: 500 },
  transaction: { perSecond: 5_000, burst: 10_000 },
  vote: { perSecond: 1_000, burst: 8_192 },
}
/** The rate for messages of compact relay. A block takes up to three of them from one peer. */
export const compactRate = { perSecond: 3 * messageRates.block.perSecond, burst: 3 * messageRates.block.burst }
/** Keep-alive messages, requests and credits that one peer may send: far more than an honest peer does. */
export const controlRate = { perSecond: 500, burst: 2_000 }
/** The rate, in KiB, of answers to requests that are not open. Some still arrive after a request was cancelled. */
export const strayRate = { perSecond: 8 * KIB, burst: 64 * KIB }
/** Returns what an answer of this size counts against `strayRate`. */
export const strayCost = (bytes: number): number => 1 + Math.floor(bytes / KIB)
/** The most peers whose rates are tracked. It exceeds the connections that a node may have. */
export const MAX_RATED_PEERS = 4_096
/**
 * These limit the messages and bytes that wait for validation, for each peer and in total. Further messages are dropped
 * without blame. The bytes also limit the signatures to verify, so a peer cannot queue minutes of work before its first
 * message is found invalid.
 */
export const MAX_PENDING_VERDICTS_PER_PEER = 4_096
export const MAX_PENDING_VERDICTS = 16_384
export const MAX_PENDING_VERDICT_BYTES_PER_PEER = 8 * MIB
export const MAX_PENDING_VERDICT_BYTES = 64 * MIB

/** A signed peer record with eight addresses takes about 600 bytes. */
export const MAX_RECORD_BYTES = 2 * KIB
export const MAX_RECORDS_PER_ANSWER = 32
export const MAX_ADDRESSES_PER_PEER = 8

/** The most requests of one peer that are served at one time, for each method. */
export const MAX_INBOUND_STREAMS_PER_METHOD = 4
/** The most requests to one peer that may be open at one time, for each method. */
export const MAX_OUTBOUND_STREAMS_PER_METHOD = 16
/** Deadline for the request frame of a new stream. */
export const REQUEST_READ_TIMEOUT_MS = 5_000
/** Deadline for the peer to read a whole answer. */
export const SERVE_TIMEOUT_MS = 30_000
/** Connections accepted beyond limits.inbound, so that the node can choose which peer to evict. */
export const INBOUND_SLACK = 8
