// Limits of this stack, in addition to those of every stack (../limits.ts).
import { BLOCK_OVERHEAD_BYTES, compactRate, controlRate, messageRates } from '../limits.ts'

const KIB = 1_024
const MIB = 1_048_576

/** Returns the size limit of a gossip RPC, which may contain a block and control messages. */
export const rpcLimit = (maxBlockBytes: number): number => maxBlockBytes + BLOCK_OVERHEAD_BYTES + 256 * KIB

/** Rates of one peer's messages, including duplicates. */
export const peerRates = {
  ...messageRates,
  compact: compactRate,
  /** This counts subscriptions, GRAFT and PRUNE. A new connection needs three of each. */
  interest: { perSecond: 50, burst: 512 },
  /**
   * This counts RPCs, their other control messages, and the KiB of those messages. A peer sends an IDONTWANT for each
   * large message, and an IHAVE at each heartbeat.
   */
  gossip: { perSecond: 10_000, burst: 10_000 },
  /** Streams that the peer opens, and lookups in the DHT. */
  question: { perSecond: 100, burst: 200 },
  /** Data on those streams in KiB, and pings. */
  control: controlRate,
} as const

/** The most entries in one RPC. Other implementations fill their RPCs up to the same limits. */
export const rpcEntryLimits = {
  maxSubscriptions: peerRates.interest.burst,
  maxMessages: 5_000,
  maxIhaveMessageIDs: 5_000,
  maxIwantMessageIDs: 5_000,
  maxControlMessages: 512,
  maxIdontwantMessageIDs: 512,
  maxPeerInfos: 16,
}
/** Bytes that may wait for a slow peer before its gossip stream is reset: a few blocks of maximum size. */
export const gossipBacklog = (maxBlockBytes: number): number => Math.max(16 * MIB, 4 * rpcLimit(maxBlockBytes))

/** A finished stream that the peer has not closed is reset after this. */
export const CLOSE_GRACE_MS = 5_000
/** Frames of an answer are gathered until they are this many bytes. */
export const QUEUE_BYTES = 32 * KIB
/** Unread bytes of one stream above which the peer receives no further window. */
export const READ_HIGH_WATER_BYTES = 256 * KIB
/**
 * The largest window of a stream. It must stay below 4 MiB, at which libp2p resets an unread stream. Yamux renews a
 * window when half of it is used, so one stream fills a link that has up to half as many bytes in flight.
 */
export const MAX_STREAM_WINDOW_BYTES = 2 * MIB

/** The most disconnected peers in libp2p's peer store. */
export const MAX_STORED_PEERS = 2_048
/** Disjoint paths of a lookup in the DHT, so that no single peer decides its result. Source: S/Kademlia. */
export const LOOKUP_PATHS = 3
