// The part of the sync scheduler (scheduler.ts) that gives downloaded blocks to the importer, parents first, and
// handles its results. A block is *held* when its body has arrived, *queued* once its parent is in the chain or ahead
// of it, and then *importing*.

import { dropOldest } from '../../foundation/bounded-map.ts'
import { required } from '../../foundation/required.ts'
import type { Block, Hash, Millis } from '../chain/types.ts'
import type { PeerId } from '../port/stack.ts'
import { MAX_IMPORT_ATTEMPTS, MAX_IMPORTING, MAX_INVALID, MIN_IMPORT_ROOM } from './bounds.ts'
import type { SyncEffect, SyncEvent } from './events.ts'
import { childrenOf, type HeaderEntry, removeEntry, subtree } from './header-tree.ts'
import { backOff } from './peer-table.ts'
import { punish, type SyncState } from './state.ts'

/** Keeps a body that arrived. */
export function hold(state: SyncState, entry: HeaderEntry, block: Block, bytes: number, from: PeerId): void {
  if (entry.state !== 'requested' && entry.state !== 'wanted') return
  entry.state = 'held'
  entry.block = block
  entry.bytes = bytes
  entry.bodyFrom = from
  state.heldBytes += bytes
  enqueue(state, entry)
}

/** Queues a held block whose parent is in the chain or ahead of it, and then its held descendants. */
function enqueue(state: SyncState, entry: HeaderEntry): void {
  const pending = [entry]
  for (let next = pending.pop(); next; next = pending.pop()) {
    if (next.state !== 'held') continue
    const parent = state.tree.entries.get(next.parent)
    const ready = parent ? parent.state === 'queued' || parent.state === 'importing' : state.view.has(next.parent)
    if (!ready) continue
    next.state = 'queued'
    state.queue.push(next)
    pending.push(...childrenOf(state.tree, next.hash))
  }
}

/** Returns `import` effects for queued blocks, as many as the importer has room for. */
export function drainQueue(state: SyncState): SyncEffect[] {
  if (MAX_IMPORTING - state.importing < MIN_IMPORT_ROOM) return []
  const effects: SyncEffect[] = []
  while (state.importing < MAX_IMPORTING) {
    const entry = state.queue.shift()
    if (!entry) break
    entry.state = 'importing'
    state.importing++
    const { hash, block, bodyFrom } = entry
    effects.push({
      kind: 'import',
      hash,
      block: required(block, 'the body of', hash),
      from: required(bodyFrom, 'the sender of', hash),
    })
  }
  return effects
}

/** Notes that the chain has the block, from our import, gossip or production. */
export function imported(state: SyncState, hash: Hash): void {
  const entry = state.tree.entries.get(hash)
  if (!entry) return
  drop(state, entry)
  for (const child of childrenOf(state.tree, hash)) enqueue(state, child)
}

/** Handles a block that the importer did not take. Depending on the reason, it is dropped, fetched again or retried. */
export function importFailed(
  state: SyncState,
  event: SyncEvent & { kind: 'import-failed' },
  now: Millis,
): SyncEffect[] {
  const entry = state.tree.entries.get(event.hash)
  // A result for a body of another peer belongs to an entry that was dropped and fetched again.
  if (entry?.state !== 'importing' || entry.bodyFrom !== event.from) return []
  state.importing--
  entry.state = 'held'
  if (event.reason === 'invalid') return rejectBranch(state, entry)
  // Waiting for a parent that is itself fetched again does not count as an attempt.
  if (!state.tree.entries.has(entry.parent)) entry.attempts++
  if (event.reason === 'stale' || entry.attempts >= MAX_IMPORT_ATTEMPTS) {
    dropSubtree(state, entry)
    return []
  }
  if (event.reason === 'bad-body') return distrust(state, event.from, now)
  if (entry.tainted) want(state, entry)
  else enqueue(state, entry)
  return []
}

/** Punishes a peer for a wrong body. Its other bodies that are not in import yet are fetched again from other peers. */
function distrust(state: SyncState, source: PeerId, now: Millis): SyncEffect[] {
  const peer = state.peers.get(source)
  if (peer) backOff(peer, now, false)
  for (const other of state.tree.entries.values()) {
    const parent = state.tree.entries.get(other.parent)
    if ((other.state === 'held' || other.state === 'queued') && other.bodyFrom === source) {
      want(state, other)
    } else if (other.state === 'importing' && other.bodyFrom === source) {
      other.tainted = true
    } else if (other.state === 'queued' && parent && parent.state !== 'queued' && parent.state !== 'importing') {
      other.state = 'held'
    }
  }
  state.queue = state.queue.filter(queued => queued.state === 'queued')
  return [punish(source, 'sync-wrong-body')]
}

/** Drops a block that breaks a rule, with its descendants, and punishes all peers that claimed its chain. */
function rejectBranch(state: SyncState, root: HeaderEntry): SyncEffect[] {
  const culprits = new Set<PeerId>([root.headerFrom])
  const hashes = new Set<Hash>()
  for (const entry of subtree(state.tree, root)) {
    hashes.add(entry.hash)
    dropOldest(state.invalid.add(entry.hash), MAX_INVALID)
  }
  for (const peer of state.peers.values()) {
    if (peer.tip === null || !hashes.has(peer.tip)) continue
    // Gossip forwards a block before it is executed: a peer that only forwarded it has claimed nothing.
    const forwarded = peer.head?.hash === peer.tip && peer.head.work === null
    if (!forwarded) culprits.add(peer.id)
    peer.tip = null
  }
  dropSubtree(state, root)
  return [...culprits].map(peer => punish(peer, 'sync-invalid-block'))
}

/** Drops an entry with its descendants. Later results of the importer and of peers for them are ignored. */
export function dropSubtree(state: SyncState, root: HeaderEntry): void {
  for (const entry of subtree(state.tree, root).reverse()) drop(state, entry)
  state.queue = state.queue.filter(entry => state.tree.entries.has(entry.hash))
}

/** Drops all pending headers: after a snapshot their parents are no longer in the chain. */
export function dropPending(state: SyncState): void {
  const { entries } = state.tree
  for (const root of [...entries.values()].filter(({ parent }) => !entries.has(parent))) dropSubtree(state, root)
}

function drop(state: SyncState, entry: HeaderEntry): void {
  if (entry.state === 'importing') state.importing--
  if (entry.state === 'queued') state.queue = state.queue.filter(queued => queued !== entry)
  releaseBody(state, entry)
  removeEntry(state.tree, entry)
}

/** Marks the body to be fetched again. */
function want(state: SyncState, entry: HeaderEntry): void {
  releaseBody(state, entry)
  entry.state = entry.requests > 0 ? 'requested' : 'wanted'
}

function releaseBody(state: SyncState, entry: HeaderEntry): void {
  state.heldBytes -= entry.bytes
  entry.bytes = 0
  entry.block = null
  entry.tainted = false
}
