// The part of the sync scheduler that decides which peers to ask for headers now. A peer's *claim* is the head that it
// has announced. A header is *pending* when it is validated and its block is not imported yet.

import { MAX_LOCATOR } from '../chain/bounds.ts'
import type { Millis } from '../chain/types.ts'
import { HEDGE_MS, MAX_HEADER_REQUESTS, MAX_HEADERS_PER_ANSWER, MAX_PENDING_HEADERS, MIN_HEDGE_MS } from './bounds.ts'
import type { SyncEffect } from './events.ts'
import { type HeaderEntry, tips, treeLocator } from './header-tree.ts'
import { type AnnouncedHead, preferPeer, type SyncPeer } from './peer-table.ts'
import { isBetter, type SyncState } from './state.ts'

/** A peer that has announced a head. */
type AnnouncingPeer = SyncPeer & { head: AnnouncedHead }

const hasHead = (peer: SyncPeer): peer is AnnouncingPeer => peer.head !== null

/** True when the peer's announced head is one we lack and would follow. */
export function promises(state: SyncState, peer: SyncPeer): boolean {
  const head = peer.head
  if (!head || state.invalid.has(head.hash) || state.view.has(head.hash)) return false
  if (head.work === null || isBetter(state, head.hash, head.work)) return true
  return peer.justified !== null && peer.justified.height > state.view.justified().height
}

/**
 * Asks the peers with the best claims first. While we are far behind, it asks one peer at a time, because all honest
 * peers would answer the same. When one answer can reach the head, it asks several. A late request does not hold up the
 * others.
 */
export function planHeaders(state: SyncState, now: Millis): SyncEffect[] {
  const effects: SyncEffect[] = []
  const best = tips(state.tree)[0]
  const covered = Math.max(state.view.head().height, best?.height ?? 0)
  for (const peer of candidates(state, now)) {
    const { head } = peer
    const start = startOf(state, peer, best)
    const far = head.height - covered > MAX_HEADERS_PER_ANSWER
    const open = openTargets(state, now, far ? HEDGE_MS : hedgeFor(peer))
    if (open.includes(head.hash)) continue
    if (open.length >= (far ? 1 : MAX_HEADER_REQUESTS)) continue
    const room = MAX_PENDING_HEADERS - state.tree.entries.size - open.length * MAX_HEADERS_PER_ANSWER
    if (room < MAX_HEADERS_PER_ANSWER) break
    effects.push(openRequest(state, peer, start, now))
  }
  return effects
}

/**
 * Returns the peers that can be asked now and claim a better chain, the best first. It also updates each peer's `tip`.
 */
function candidates(state: SyncState, now: Millis): AnnouncingPeer[] {
  const found: AnnouncingPeer[] = []
  for (const peer of state.peers.values()) {
    if (peer.tip !== null && !state.tree.entries.has(peer.tip)) peer.tip = null
    if (peer.head && state.tree.entries.has(peer.head.hash)) peer.tip = peer.head.hash
    else if (
      hasHead(peer) &&
      peer.head.fetchFrom <= now &&
      peer.backoffUntil <= now &&
      peer.headerRequest === null &&
      !peer.checking &&
      promises(state, peer)
    )
      found.push(peer)
  }
  return found.sort((a, b) => a.failures - b.failures || compareClaims(a, b) || preferPeer(a, b))
}

/** Orders the greater claim first. A claim without work (a block seen by gossip) ranks by height, after all others. */
function compareClaims({ head: a }: AnnouncingPeer, { head: b }: AnnouncingPeer): number {
  if (a.work === null && b.work === null) return b.height - a.height
  if (a.work === null) return 1
  if (b.work === null) return -1
  if (a.work === b.work) return 0
  return a.work > b.work ? -1 : 1
}

/** Returns how long a short answer may take before a second peer is asked for it. */
function hedgeFor(peer: SyncPeer): Millis {
  return Math.min(HEDGE_MS, Math.max(MIN_HEDGE_MS, 4 * (peer.latencyMs ?? HEDGE_MS)))
}

/** Returns the heads whose headers are being checked, or were requested within the last `youngMs`. */
function openTargets(state: SyncState, now: Millis, youngMs: Millis): string[] {
  const targets: string[] = []
  for (const request of state.requests.values())
    if (request.kind === 'headers' && now - request.startedAt < youngMs) targets.push(request.target)
  for (const check of state.checks.values()) targets.push(check.target)
  return targets
}

/**
 * Returns the pending header to continue from. It is the peer's own tip, or else our best one if the peer is higher.
 */
function startOf(state: SyncState, peer: AnnouncingPeer, best: HeaderEntry | undefined): HeaderEntry | undefined {
  const peerTip = peer.tip === null ? undefined : state.tree.entries.get(peer.tip)
  return peerTip ?? (best && best.height < peer.head.height ? best : undefined)
}

function openRequest(state: SyncState, peer: AnnouncingPeer, start: HeaderEntry | undefined, now: Millis): SyncEffect {
  const id = state.nextRequest++
  const max = MAX_HEADERS_PER_ANSWER
  const pending = start ? treeLocator(state.tree, start, MAX_LOCATOR / 2) : []
  const locator = [...pending, ...state.view.locator().slice(0, MAX_LOCATOR - pending.length)]
  peer.headerRequest = id
  state.requests.set(id, {
    kind: 'headers',
    id,
    peer: peer.id,
    startedAt: now,
    progressAt: now,
    target: peer.head.hash,
    locator,
    max,
  })
  return { kind: 'request-headers', request: id, peer: peer.id, locator, max }
}
