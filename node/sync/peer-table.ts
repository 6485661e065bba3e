// What the sync scheduler knows of each peer: its announced head, its speed, and its backoff. A header is *pending*
// when it is validated and its block is not imported yet.
import { exponentialDelayMs } from '../../foundation/async/backoff.ts'
import type { Checkpoint, Hash, Millis } from '../chain/types.ts'
import type { PeerId } from '../port/stack.ts'
import { FIRST_CHUNK, MAX_BODIES_PER_REQUEST, MIN_CHUNK, REQUEST_TARGET_MS, syncBackoff } from './bounds.ts'

export interface AnnouncedHead {
  readonly hash: Hash
  readonly height: number
  /** The work is null if only the block itself was seen, and no status. */
  readonly work: bigint | null
  /** Its headers are not requested before this moment: the importer may be busy with that block. */
  readonly fetchFrom: Millis
}

export interface SyncPeer {
  readonly id: PeerId
  head: AnnouncedHead | null
  justified: Checkpoint | null
  /** The peer has no bodies up to this height. */
  base: number
  latencyMs: number | null
  /** The highest pending header known to be on its chain. */
  tip: Hash | null
  /** The peer lacked a block below its announced height, so only `tip` is trusted until it announces another head. */
  disagrees: boolean
  headerRequest: number | null
  /** Whether headers from this peer are being checked. */
  checking: boolean
  bodyRequests: number
  /** The number of bodies in one request to this peer. */
  chunk: number
  failures: number
  backoffUntil: Millis
  /** The backoff is due to silence only: a new announcement ends it. */
  silent: boolean
  /** How often the peer sent no headers for the head in its status. An answer with headers resets this. */
  emptyHeaders: number
  /** How often the peer failed to deliver blocks that it had announced. Each answer with a body resets this. */
  emptyBodies: number
  /** How often the peer claimed more work than its headers have. A true claim resets this. */
  falseClaims: number
  finalityAsked: { readonly hash: Hash; readonly at: Millis } | null
}

export function createPeer(id: PeerId, latencyMs: number | null): SyncPeer {
  return {
    id,
    head: null,
    justified: null,
    base: 0,
    latencyMs,
    tip: null,
    disagrees: false,
    headerRequest: null,
    checking: false,
    bodyRequests: 0,
    chunk: FIRST_CHUNK,
    failures: 0,
    backoffUntil: 0,
    silent: false,
    emptyHeaders: 0,
    emptyBodies: 0,
    falseClaims: 0,
    finalityAsked: null,
  }
}

/** Pauses the requests to a peer, for a time that grows exponentially from 250 ms to 15 s. */
export function backOff(peer: SyncPeer, now: Millis, silent: boolean): void {
  peer.backoffUntil = now + exponentialDelayMs(syncBackoff, ++peer.failures)
  peer.silent = silent
}

export function succeeded(peer: SyncPeer): void {
  peer.failures = 0
  peer.backoffUntil = 0
}

/** Takes an announced head. A new one clears what was recorded against the old one. */
export function announce(peer: SyncPeer, head: AnnouncedHead, now: Millis): void {
  if (peer.head?.hash === head.hash) {
    // A status adds the work, which gossip lacks, and never delays the request for a head that could be
    // fetched already.
    peer.head = { ...head, work: head.work ?? peer.head.work, fetchFrom: Math.min(head.fetchFrom, peer.head.fetchFrom) }
    return
  }
  peer.head = head
  peer.disagrees = false
  if (peer.silent && peer.backoffUntil > now) peer.backoffUntil = now
}

/** Moves the chunk half way to what the peer would deliver in REQUEST_TARGET_MS; a stall halves it instead. */
export function adaptChunk(peer: SyncPeer, bodies: number, elapsedMs: number, stalled: boolean): void {
  const aim = stalled ? peer.chunk / 2 : (bodies * REQUEST_TARGET_MS) / Math.max(1, elapsedMs)
  const next = stalled ? aim : (peer.chunk + Math.min(aim, peer.chunk * 4)) / 2
  peer.chunk = Math.max(MIN_CHUNK, Math.min(MAX_BODIES_PER_REQUEST, Math.round(next)))
}

/** Orders peers by reliability, then by latency, then by speed. The id breaks ties. */
export function preferPeer(a: SyncPeer, b: SyncPeer): number {
  return (
    a.failures - b.failures ||
    (a.latencyMs ?? 1_000) - (b.latencyMs ?? 1_000) ||
    b.chunk - a.chunk ||
    (a.id < b.id ? -1 : 1)
  )
}
