// Decides when a validator without a record of its signatures may sign. It is new, or it has lost its data and with
// them its last vote and its blocks (ADR 4).
import { MISSING_PEERS_MS } from '../../api/control/wipe.ts'
import type { Millis } from '../chain/types.ts'

/** The longest wait for one peer. Its status may be false, or its chain may be one that we cannot follow. */
export const PEER_PATIENCE_MS = 15_000
/**
 * A head that is this old counts as a standstill. The time exceeds the interval between statuses, so a peer that is
 * still syncing reports its progress first.
 */
export const STANDSTILL_MS = 7_000

export interface PeerProgress {
  /**
   * True if we have the head and the justified checkpoint of the peer's status, or better ones, and have asked the peer
   * for our last vote.
   */
  readonly isCaughtUp: boolean
  /** For how long we have not been caught up with it, over all its connections. */
  readonly waitedMs: Millis
}

export interface Situation {
  /** The validator's data were deleted on request, or a peer has one of its votes. */
  readonly hasSignedBefore: boolean
  readonly isSoleValidator: boolean
  readonly peers: readonly PeerProgress[]
  /** The head was made after this process started, so the validator cannot have built on it or voted for it. */
  readonly isHeadNew: boolean
  /** The time since the head last moved. */
  readonly headAgeMs: Millis
  /** How long the node has had all expected peers, or 0 while it has fewer. */
  readonly completeMs: Millis
}

/** Returns true when the validator may begin to produce and to vote. */
export function maySign(situation: Situation): boolean {
  const { hasSignedBefore, isSoleValidator, peers, isHeadNew, headAgeMs, completeMs } = situation
  if (peers.length === 0 && !isSoleValidator) return false
  if (peers.some(({ isCaughtUp, waitedMs }) => !isCaughtUp && waitedMs < PEER_PATIENCE_MS)) return false
  if (!hasSignedBefore || isHeadNew) return true
  // No other validator produces: all have lost their data, or this one is needed to continue the chain.
  const isStandstill = Math.min(headAgeMs, completeMs) >= STANDSTILL_MS && peers.every(({ isCaughtUp }) => isCaughtUp)
  return isStandstill || headAgeMs >= MISSING_PEERS_MS
}
