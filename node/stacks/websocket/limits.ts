// Limits of this stack, in addition to those of every stack (node/stacks/limits.ts).
import type { LaneLimits } from '../../gossip/outbox.ts'
import { BLOCK_OVERHEAD_BYTES, compactRate, controlRate, MAX_RECORD_BYTES, messageRates, strayRate } from '../limits.ts'
import { messageLimit } from './messages.ts'

const KIB = 1_024
const MIB = 1_048_576

/** The largest object of `methodLimits` that does not grow with the blocks. */
const LARGEST_FRAME_BYTES = MIB
/** Returns the length of the longest message in a network whose blocks have at most `maxBlockBytes`. */
export const maxMessageBytes = (maxBlockBytes: number): number =>
  messageLimit(Math.max(maxBlockBytes + BLOCK_OVERHEAD_BYTES, LARGEST_FRAME_BYTES))

/** Rates of one peer's messages. */
export const peerRates = { ...messageRates, compact: compactRate, control: controlRate, stray: strayRate } as const

/** The most bytes that were passed to the socket and are not sent yet. Urgent messages cannot overtake them. */
export const MAX_IN_FLIGHT_BYTES = 64 * KIB

/** Returns the queue limits for a slow peer. The queues of all peers share one copy of an announcement. */
export const outboxRoom = (longestMessage: number): LaneLimits => ({
  consensus: { items: 8_192, bytes: 4 * MIB },
  block: { items: 256, bytes: Math.max(16 * MIB, 2 * longestMessage) },
  answer: { items: 64, bytes: Math.max(MIB, longestMessage) },
  transaction: { items: 4_096, bytes: 4 * MIB },
})
/** A peer that reads nothing for this long while messages wait for it is disconnected. */
export const STALLED_AFTER_MS = 15_000

/** Bytes of an answer that the server may send before the client grants more. */
export const ANSWER_WINDOW_BYTES = MIB
/** Frames of an answer are gathered until they are this many bytes. */
export const GATHERED_BYTES = 32 * KIB

/** Deadline for TLS, the HTTP upgrade and VERSION on an inbound connection; by then its dialler has given up too. */
export const INTRODUCTION_TIMEOUT_MS = 5_000
/** A VERSION contains a signed address record and a few words. */
export const MAX_VERSION_BYTES = 4 * MAX_RECORD_BYTES
