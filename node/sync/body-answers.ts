// The part of the sync scheduler (scheduler.ts) that handles the answers to requests for block bodies. An answer brings
// its bodies one by one, and then ends. A body is *held* from its arrival until its block is imported.
import type { Millis } from '../chain/types.ts'
import type { SyncEffect, SyncEvent } from './events.ts'
import { hold } from './import-queue.ts'
import { adaptChunk, backOff, succeeded } from './peer-table.ts'
import { closeRequest, type OpenBodiesRequest, punish, releaseEntry, type SyncState, worstBytes } from './state.ts'

/** Takes one body of an answer, and holds it for import. */
export function bodyArrived(
  state: SyncState,
  request: OpenBodiesRequest,
  event: SyncEvent & { kind: 'body' },
  now: Millis,
): void {
  const entry = request.pending.get(event.hash)
  if (!entry) return
  request.pending.delete(event.hash)
  request.progressAt = now
  request.got++
  request.gotBytes += event.bytes
  reserve(state, request)
  entry.requests--
  if (state.tree.entries.get(entry.hash) === entry) hold(state, entry, event.block, event.bytes, request.peer)
}

/** Notes that the peer lacks one of the requested bodies, so that it can be requested from another. */
export function bodyMissing(state: SyncState, request: OpenBodiesRequest, hash: string, now: Millis): void {
  const entry = request.pending.get(hash)
  if (!entry) return
  request.pending.delete(hash)
  request.progressAt = now
  request.missing++
  reserve(state, request)
  releaseEntry(entry)
}

/** Updates the bytes that a request reserves for the bodies still to come. Bodies that have arrived count as held. */
function reserve(state: SyncState, request: OpenBodiesRequest): void {
  const reserved = worstBytes(state, request.pending.size, request.gotBytes)
  state.reservedBytes += reserved - request.reserved
  request.reserved = reserved
}

/** Cancels a request and punishes its peer, after one body of the answer was malformed. */
export function bodyRefuted(state: SyncState, request: OpenBodiesRequest, now: Millis): SyncEffect[] {
  closeRequest(state, request)
  const peer = state.peers.get(request.peer)
  if (peer) backOff(peer, now, false)
  return [{ kind: 'cancel', request: request.id }, punish(request.peer, 'sync-wrong-body')]
}

/**
 * Closes a request whose answer is complete, and adapts the size of the peer's next one. A peer that did not deliver
 * blocks that it announced is paused, and punished if that repeats. An `optimistic` request, which only assumed that
 * the peer has the blocks, is never punished.
 */
export function bodiesEnded(state: SyncState, request: OpenBodiesRequest, now: Millis): SyncEffect[] {
  closeRequest(state, request)
  const peer = state.peers.get(request.peer)
  if (!peer) return []
  if (request.missing > 0) {
    // The peer does not have the chain that we assumed. Until it announces another head, we request only blocks that it
    // announced.
    peer.disagrees = true
    if (!request.optimistic) peer.tip = null
  }
  if (request.got > 0) {
    adaptChunk(peer, request.got, now - request.startedAt, false)
    peer.emptyBodies = 0
  }
  if (request.got === request.asked || request.optimistic) {
    if (request.got > 0) succeeded(peer)
    else if (request.missing === 0) backOff(peer, now, false)
    return []
  }
  // An answer may end early at its byte limit. It may not lack announced blocks, and it may not be empty.
  if (request.missing === 0 && request.got > 0) return []
  backOff(peer, now, false)
  return ++peer.emptyBodies < 2 ? [] : [punish(request.peer, 'sync-empty-answer')]
}
