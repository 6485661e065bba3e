// Limits of this stack on what one peer can make the node store, in addition to those of every stack (node/stacks/limits.ts).
import type { Lane, LaneLimits } from '../../gossip/outbox.ts'
import { controlRate, messageRates, methodLimits, strayRate, topicLimits } from '../limits.ts'

const MIB = 1_048_576
/** Fields of a message around its content. */
const ENVELOPE_BYTES = 256

/** Largest message of each lane for blocks of at most `maxBlockBytes`. */
export function laneLimits(maxBlockBytes: number): Readonly<Record<Lane, number>> {
  const methods = methodLimits(maxBlockBytes)
  const topics = topicLimits(maxBlockBytes)
  return {
    consensus: Math.max(...Object.values(methods).map(limits => limits.maxRequestBytes)) + ENVELOPE_BYTES,
    block: topics.block + ENVELOPE_BYTES,
    answer: Math.max(...Object.values(methods).map(limits => limits.maxFrameBytes)) + ENVELOPE_BYTES,
    transaction: topics.transaction + ENVELOPE_BYTES,
  }
}

/** Queue limits for a peer that reads slowly. Beyond them the peer loses gossip, and answers wait. */
export function laneLimitsOf(maxBlockBytes: number): LaneLimits {
  const limits = laneLimits(maxBlockBytes)
  return {
    consensus: { items: 16_384, bytes: MIB },
    block: { items: 4_096, bytes: 2 * limits.block },
    answer: { items: 4_096, bytes: limits.answer + MIB },
    transaction: { items: 4_096, bytes: 2 * MIB },
  }
}

/** Bytes of an answer that the server may send before the client grants more. */
export const ANSWER_WINDOW_BYTES = MIB
/** Counted against the window for every frame, in addition to its bytes: small frames need memory too. */
export const FRAME_COST_BYTES = 64
/** Requests of one peer that are served at once. */
export const MAX_SERVED = 24
/** Requests to one peer that may be open at once. */
export const MAX_ASKED = 64

/** Rates of one peer's messages. */
export const peerRates = {
  ...messageRates,
  /** A well-connected peer may send the addresses of all nodes at once. */
  address: { perSecond: 100, burst: 5_000 },
  /** A few offers for every item, and as many answers to our offers. */
  offer: { perSecond: 10_000, burst: 40_000 },
  control: controlRate,
  stray: strayRate,
} as const
/** Blocks whose transactions a peer may request; each block may have to be read from disk. */
export const transactionsRate = { perSecond: 20, burst: 100 }
/** How often a peer is reported for items that did not arrive in time. Honest peers may be slow, so it never disconnects a peer. */
export const silenceReportRate = { perSecond: 1 / 120, burst: 1 }

/** Stored contents of items. */
export const MAX_CONTENT_BYTES = 64 * MIB
/** Blocks that wait for their parents. */
export const MAX_PAUSED_BLOCKS = 256
/** Peers asked for the transactions of one block. */
export const MAX_SOURCES = 4
export const TRANSACTIONS_TIMEOUT_MS = 5_000
