// Limits of this stack on what one peer can make the node store, in addition to those of every
// stack (node/stacks/limits.ts).
// A *lane* is one of the queues, by priority, in which messages wait to be sent to a peer (gossip/outbox.ts).
import type { Lane, LaneLimits } from '../../gossip/outbox.ts'
import { controlRate, messageRates, methodLimits, strayRate, topicLimits } from '../limits.ts'

const MIB = 1_048_576
/** Room for the fields of a message around its content. */
const ENVELOPE_BYTES = 256

/** Returns the size of the largest message in each lane, for blocks of at most `maxBlockBytes`. */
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

/** Returns the queue limits for a peer that reads slowly. Beyond them the peer loses gossip, and answers wait. */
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
/** Every frame counts this much against the window in addition to its bytes, because small frames need memory too. */
export const FRAME_COST_BYTES = 64
/** The most requests of one peer that are served at one time. */
export const MAX_SERVED = 24
/** The most requests to one peer that may be open at one time. */
export const MAX_ASKED = 64

/** Rates of one peer's messages. */
export const peerRates = {
  ...messageRates,
  /** A well-connected peer may send the addresses of all nodes at once. */
  address: { perSecond: 100, burst: 5_000 },
  /** Every item causes a few offers, and as many answers to our offers. */
  offer: { perSecond: 10_000, burst: 40_000 },
  control: controlRate,
  stray: strayRate,
} as const
/** The rate of blocks whose transactions a peer may request. Each block may have to be read from disk. */
export const transactionsRate = { perSecond: 20, burst: 100 }
/**
 * How often a peer is reported for items that did not arrive in time. Honest peers may be slow, so this rate is too low
 * to disconnect a peer.
 */
export const silenceReportRate = { perSecond: 1 / 120, burst: 1 }

/** The limit for the stored contents of items. */
export const MAX_CONTENT_BYTES = 64 * MIB
/** The most blocks that wait for their parents. */
export const MAX_PAUSED_BLOCKS = 256
/** The most peers that are asked for the transactions of one block. */
export const MAX_SOURCES = 4
export const TRANSACTIONS_TIMEOUT_MS = 5_000
