// Limits of this stack, in addition to those of every stack (../limits.ts).
import { messageRates } from '../limits.ts'

/** Rates of one peer's calls. An announcement counts as many times as it has items. */
export const peerRates = {
  ...messageRates,
  /** All calls, including refused and unknown ones. */
  call: { perSecond: 10_000, burst: 20_000 },
  /** Pings, whose signature must be verified, lookups, and requests for tips. */
  question: { perSecond: 100, burst: 200 },
  /** Blocks, deploys and summaries, for a peer that syncs as fast as it can. */
  fetch: { perSecond: 4_096, burst: 8_192 },
} as const

/** The most hashes in one announcement. */
export const MAX_HASHES = 256
/** The most streamed answers to one peer at one time. Each may keep a block in memory. */
export const MAX_STREAMS = 16
