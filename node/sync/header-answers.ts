// Handles the answers to header requests in two steps. `headersArrived` checks that the headers form a chain, and asks
// for their validation. `headersChecked` stores the valid ones, and compares them with the head that the
// peer announced.
// `planFinality` requests the certificates of peers.
import { required } from '../../foundation/required.ts'
import type { Millis } from '../chain/types.ts'
import { FINALITY_RETRY_MS } from './bounds.ts'
import type { SyncEffect, SyncEvent } from './events.ts'
import { type HeaderLink, insertHeader } from './header-tree.ts'
import { hold } from './import-queue.ts'
import type { SyncOffence } from './offences.ts'
import { backOff, type SyncPeer, succeeded } from './peer-table.ts'
import { type HeaderCheck, type OpenHeadersRequest, punish, type SyncState } from './state.ts'

/** Takes a peer's answer. Returns a `check-headers` effect for its new headers, or a penalty if it is malformed. */
export function headersArrived(
  state: SyncState,
  request: OpenHeadersRequest,
  headers: readonly HeaderLink[],
  now: Millis,
): SyncEffect[] {
  const peer = state.peers.get(request.peer)
  if (!peer) return []
  const first = headers[0]
  if (!first) return emptyAnswer(peer, request, now)
  if (headers.length > request.max) return backOffAndPunish(peer, 'sync-malformed-answer', now)
  if (headers.some(link => state.invalid.has(link.hash))) return backOffAndPunish(peer, 'sync-invalid-block', now)
  if (!request.locator.includes(first.parent) || !isLinked(headers))
    return backOffAndPunish(peer, 'sync-unlinked-headers', now)
  // The pending header that the answer continues was dropped while the answer was on its way.
  if (!isKnown(state, first.parent)) return []
  peer.emptyHeaders = 0
  const firstNew = headers.findIndex(link => !isKnown(state, link.hash))
  const isFull = headers.length === request.max
  const links = firstNew === -1 ? [] : headers.slice(firstNew)
  const check: HeaderCheck = { peer: peer.id, target: request.target, links, full: isFull }
  const lastKnown = headers[firstNew === -1 ? headers.length - 1 : firstNew - 1]
  if (lastKnown && state.tree.entries.has(lastKnown.hash)) peer.tip = lastKnown.hash
  const start = links[0]
  if (!start) {
    succeeded(peer)
    return settleClaim(state, peer, required(headers.at(-1), 'the last header'), isFull, now)
  }
  peer.checking = true
  state.checks.set(request.id, check)
  const after = state.tree.entries.get(start.parent) ?? null
  return [{ kind: 'check-headers', request: request.id, peer: peer.id, headers: links.map(link => link.header), after }]
}

/**
 * Takes the result of `check-headers`, and inserts the valid headers into the tree. Returns a penalty if the peer has
 * sent an invalid header, or has lied about its head.
 */
export function headersChecked(state: SyncState, event: SyncEvent & { kind: 'checked' }, now: Millis): SyncEffect[] {
  const check = state.checks.get(event.request)
  if (!check) return []
  state.checks.delete(event.request)
  const peer = state.peers.get(check.peer)
  if (peer) peer.checking = false
  const valid = check.links.slice(0, event.valid)
  for (const link of valid) {
    if (isKnown(state, link.hash)) continue
    const parentWork = workOf(state, link.parent)
    // The parent was dropped or marked invalid while the check ran.
    if (parentWork === undefined) break
    const entry = insertHeader(state.tree, link, parentWork, check.peer, now)
    // A light node downloads no bodies, so it queues the header for import with an empty one.
    if (state.scope === 'headers') hold(state, entry, { header: link.header, transactions: [] }, 0, check.peer)
  }
  if (!peer) return []
  const last = valid.at(-1)
  if (last && state.tree.entries.has(last.hash)) peer.tip = last.hash
  if (event.problem === null) {
    succeeded(peer)
    return last ? settleClaim(state, peer, last, check.full, now) : []
  }
  // Neither a clock ahead of ours nor a chain that left ours before the finalized block is an attack.
  if (event.problem === 'early' || event.problem === 'below-finalized') {
    if (event.problem === 'below-finalized') peer.head = null
    backOff(peer, now, false)
    return []
  }
  return backOffAndPunish(peer, 'sync-invalid-headers', now)
}

/** Checks the peer's claim about its head, once the peer has sent its whole chain. */
function settleClaim(state: SyncState, peer: SyncPeer, last: HeaderLink, isFull: boolean, now: Millis): SyncEffect[] {
  const work = workOf(state, last.hash)
  const claim = peer.head
  if (work === undefined || claim === null) return []
  const reached = claim.hash === last.hash
  if (!reached && isFull) return []
  peer.head = { hash: last.hash, height: last.height, work, fetchFrom: now }
  if (claim.work === null) return []
  if (reached && claim.work !== work) return [punish(peer.id, 'sync-false-status')]
  // Its head may have moved since, but an honest head rarely loses work: only a repeated false claim is punished.
  if (work >= claim.work) {
    peer.falseClaims = 0
    return []
  }
  backOff(peer, now, false)
  return ++peer.falseClaims < 2 ? [] : [punish(peer.id, 'sync-false-status')]
}

/** Handles an answer without headers. A peer is punished from the second time that it cannot back up its status. */
function emptyAnswer(peer: SyncPeer, request: OpenHeadersRequest, now: Millis): SyncEffect[] {
  // An honest peer may just have switched forks, or have forwarded a block of a losing fork. So ask for its status.
  const claimed = peer.head?.hash === request.target && peer.head.work !== null
  if (peer.head?.hash === request.target) peer.head = null
  const effects: SyncEffect[] = [{ kind: 'request-status', peer: peer.id }]
  if (!claimed) return effects
  backOff(peer, now, false)
  if (++peer.emptyHeaders >= 2) effects.push(punish(peer.id, 'sync-empty-answer'))
  return effects
}

/** Requests certificates from a peer with a higher justified checkpoint, once we have that block. */
export function planFinality(state: SyncState, now: Millis): SyncEffect[] {
  for (const request of state.requests.values()) if (request.kind === 'finality') return []
  const ours = state.view.justified().height
  for (const peer of state.peers.values()) {
    const theirs = peer.justified
    if (!theirs || theirs.height <= ours || peer.backoffUntil > now || !state.view.has(theirs.hash)) continue
    if (peer.finalityAsked?.hash === theirs.hash && now - peer.finalityAsked.at < FINALITY_RETRY_MS) continue
    peer.finalityAsked = { hash: theirs.hash, at: now }
    const id = state.nextRequest++
    state.requests.set(id, { kind: 'finality', id, peer: peer.id, startedAt: now, progressAt: now })
    return [{ kind: 'request-finality', request: id, peer: peer.id, fromHeight: ours }]
  }
  return []
}

function backOffAndPunish(peer: SyncPeer, offence: SyncOffence, now: Millis): SyncEffect[] {
  backOff(peer, now, false)
  return [punish(peer.id, offence)]
}

function isKnown(state: SyncState, hash: string): boolean {
  return state.view.has(hash) || state.tree.entries.has(hash)
}

function isLinked(headers: readonly HeaderLink[]): boolean {
  return headers.every((link, i) => {
    const below = headers[i - 1]
    return !below || (link.parent === below.hash && link.height === below.height + 1)
  })
}

function workOf(state: SyncState, hash: string): bigint | undefined {
  return state.tree.entries.get(hash)?.work ?? state.view.work(hash)
}
