// The sync scheduler, a pure state machine that brings the chain up to the best head among the peers. It requests
// headers from the peer that claims the best head, and has them checked. Then it requests the bodies from many peers at
// once, and imports them parents first. Catching up by one block, joining late and taking the other side's chain after
// a partition are all this same process. It plans after each event, so a better head is requested in the step in which
// it is announced. Source: Bitcoin Core's headers-first download with parallel block fetching.
import type { Millis } from '../chain/types.ts'
import { bodiesEnded, bodyArrived, bodyMissing, bodyRefuted } from './body-answers.ts'
import {
  BRANCH_IDLE_MS,
  GOSSIP_GRACE_MS,
  MAX_FOLLOWED_HEADERS,
  MAX_IMPORTING,
  MAX_SYNC_PEERS,
  REQUEST_MAX_MS,
  STALL_MS,
} from './bounds.ts'
import type { SyncEffect, SyncEvent } from './events.ts'
import { headersArrived, headersChecked, planFinality } from './header-answers.ts'
import { isAncestor } from './header-tree.ts'
import { drainQueue, dropSubtree, imported, importFailed } from './import-queue.ts'
import { adaptChunk, announce, backOff, createPeer, type SyncPeer } from './peer-table.ts'
import { planBodies, worthyLevels } from './plan-bodies.ts'
import { planHeaders, promises } from './plan-headers.ts'
import { closeRequest, isBetter, type OpenRequest, punish, type SyncState } from './state.ts'

export { createState, type SyncState } from './state.ts'

/** Takes one event and returns what to do now, in order. Changes `state`. `now` must not run backwards. */
export function stepSync(state: SyncState, event: SyncEvent, now: Millis): SyncEffect[] {
  const effects = take(state, event, now)
  if (state.isHeld) return effects
  effects.push(...drainQueue(state))
  // Planning is skipped where it would find nothing new. A body in the middle of an answer and a measured round trip
  // free no peer. Neither does an import while the importer has more than enough blocks. The end of an answer and the
  // next tick plan again.
  const busy = event.kind === 'imported' && state.queue.length >= MAX_IMPORTING
  if (!busy && event.kind !== 'body' && event.kind !== 'no-body' && event.kind !== 'latency') {
    if (state.scope !== 'finality') effects.push(...planHeaders(state, now), ...planBodies(state, now))
    effects.push(...planFinality(state, now))
  }
  effects.push(...reportProgress(state))
  return effects
}

/** Returns the height that sync is aiming for, which is that of the head if there is nothing to fetch. */
export function targetHeight(state: SyncState): number {
  let target = state.view.head().height
  for (const branch of state.tree.branches.values()) target = Math.max(target, branch.tip.height)
  for (const peer of state.peers.values())
    if (peer.head && promises(state, peer)) target = Math.max(target, peer.head.height)
  return target
}

/**
 * Returns the height of the best chain whose headers were checked. It is our own, or one whose blocks are still to
 * come.
 */
export function checkedHeight(state: SyncState): number {
  let height = state.view.head().height
  for (const { tip } of state.tree.branches.values())
    if (isBetter(state, tip.hash, tip.work)) height = Math.max(height, tip.height)
  return height
}

/** Applies an event to the state, and returns its direct effects. It plans no new requests. */
function take(state: SyncState, event: SyncEvent, now: Millis): SyncEffect[] {
  switch (event.kind) {
    case 'connected':
      if (state.peers.size < MAX_SYNC_PEERS && !state.peers.has(event.peer))
        state.peers.set(event.peer, createPeer(event.peer, event.latencyMs))
      return []
    case 'gone':
      return forgetPeer(state, event.peer)
    case 'latency': {
      const peer = state.peers.get(event.peer)
      if (peer) peer.latencyMs = event.latencyMs
      return []
    }
    case 'status': {
      const peer = state.peers.get(event.peer)
      return peer ? learnStatus(state, peer, event, now) : []
    }
    case 'saw': {
      const peer = state.peers.get(event.peer)
      const { hash, height } = event
      // Gossip may deliver old blocks late: they do not show the peer's present head.
      if (peer && (peer.head === null || height >= peer.head.height || event.orphan)) {
        const work = state.view.work(hash) ?? null
        announce(peer, { hash, height, work, fetchFrom: event.orphan ? now : now + GOSSIP_GRACE_MS }, now)
      }
      return []
    }
    case 'checked':
      return headersChecked(state, event, now)
    case 'imported':
      imported(state, event.hash)
      return []
    case 'import-failed':
      return importFailed(state, event, now)
    case 'tick':
      forgetIdleBranches(state, now)
      return timeOut(state, now)
    default: {
      const request = state.requests.get(event.request)
      return request ? takeAnswer(state, request, event, now) : []
    }
  }
}

function takeAnswer(
  state: SyncState,
  request: OpenRequest,
  event: SyncEvent & { readonly request: number },
  now: Millis,
): SyncEffect[] {
  if (event.kind === 'failed') return failed(state, request, event.reason, now)
  if (request.kind === 'headers' && event.kind === 'headers') {
    closeRequest(state, request)
    return headersArrived(state, request, event.headers, now)
  }
  if (request.kind === 'finality' && event.kind === 'finality-end') closeRequest(state, request)
  if (request.kind !== 'bodies') return []
  if (event.kind === 'body') bodyArrived(state, request, event, now)
  else if (event.kind === 'no-body') bodyMissing(state, request, event.hash, now)
  else if (event.kind === 'bad-body') return bodyRefuted(state, request, now)
  else if (event.kind === 'bodies-end') return bodiesEnded(state, request, now)
  return []
}

function learnStatus(
  state: SyncState,
  peer: SyncPeer,
  event: SyncEvent & { kind: 'status' },
  now: Millis,
): SyncEffect[] {
  const { head, justified, base = 0 } = event.claim
  if (state.invalid.has(head.hash)) return [punish(peer.id, 'sync-invalid-block')]
  // A block's work follows from its ancestors, so all nodes that have it agree on it.
  const work = state.tree.entries.get(head.hash)?.work ?? state.view.work(head.hash)
  if (work !== undefined && head.work !== work) return [punish(peer.id, 'sync-false-status')]
  peer.justified = justified
  peer.base = base
  announce(peer, { ...head, fetchFrom: now }, now)
  return []
}

/** Closes a failed request and pauses its peer. A malformed answer or repeated silence is an offence. */
function failed(
  state: SyncState,
  request: OpenRequest,
  reason: 'silence' | 'refused' | 'malformed',
  now: Millis,
): SyncEffect[] {
  closeRequest(state, request)
  const peer = state.peers.get(request.peer)
  if (!peer) return []
  if (request.kind === 'bodies') adaptChunk(peer, 0, 0, true)
  backOff(peer, now, reason === 'silence')
  if (reason === 'malformed') return [punish(peer.id, 'sync-malformed-answer')]
  return reason === 'silence' && peer.failures >= 3 ? [punish(peer.id, 'sync-no-answer')] : []
}

/** Cancels the requests that have stalled or taken too long. */
function timeOut(state: SyncState, now: Millis): SyncEffect[] {
  // Requests to one peer share its connection, so progress on one is a sign of life for the others.
  const progress = new Map<string, Millis>()
  for (const request of state.requests.values())
    progress.set(request.peer, Math.max(request.progressAt, progress.get(request.peer) ?? 0))
  const effects: SyncEffect[] = []
  for (const request of [...state.requests.values()]) {
    const stalled = now - (progress.get(request.peer) ?? 0) >= STALL_MS
    if (!stalled && now - request.startedAt < REQUEST_MAX_MS) continue
    effects.push({ kind: 'cancel', request: request.id }, ...failed(state, request, 'silence', now))
  }
  return effects
}

function forgetPeer(state: SyncState, id: string): SyncEffect[] {
  const effects: SyncEffect[] = []
  for (const request of [...state.requests.values()]) {
    if (request.peer !== id) continue
    closeRequest(state, request)
    effects.push({ kind: 'cancel', request: request.id })
  }
  state.peers.delete(id)
  return effects
}

/** Drops idle branches that would not win, or that no peer has any more. */
function forgetIdleBranches(state: SyncState, now: Millis): void {
  const worthy = worthyLevels(state)
  for (const branch of [...state.tree.branches.values()]) {
    if (now - branch.grownAt < BRANCH_IDLE_MS || state.tree.branches.get(branch.id) !== branch) continue
    const { tip } = branch
    const served = [...state.peers.values()].some(peer => {
      const known = peer.tip === null ? undefined : state.tree.entries.get(peer.tip)
      return known !== undefined && isAncestor(state.tree, tip, known)
    })
    if (served && tip.height <= (worthy.get(branch.id) ?? -1)) continue
    let root = tip
    for (let below = state.tree.entries.get(root.parent); below?.branch === branch.id;) {
      root = below
      below = state.tree.entries.get(root.parent)
    }
    dropSubtree(state, root)
  }
}

function reportProgress(state: SyncState): SyncEffect[] {
  const syncing = state.tree.entries.size > (state.scope === 'headers' ? MAX_FOLLOWED_HEADERS : 0)
  if (syncing === state.syncing) return []
  state.syncing = syncing
  return [{ kind: 'progress', state: syncing ? 'started' : 'finished', target: targetHeight(state) }]
}
