// The state of the sync scheduler (scheduler.ts), and the steps that its parts share. A body is *wanted* until it is
// requested, and *held* from its arrival until its block is imported.
import type { Hash, Millis } from '../chain/types.ts'
import type { PeerId } from '../port/stack.ts'
import { MAX_BODIES_ANSWER_BYTES } from './bounds.ts'
import type { ChainView, RequestId, SyncEffect } from './events.ts'
import { createTree, type HeaderEntry, type HeaderLink, type HeaderTree } from './header-tree.ts'
import type { SyncOffence } from './offences.ts'
import type { SyncPeer } from './peer-table.ts'

interface RequestBase {
  readonly id: RequestId
  readonly peer: PeerId
  readonly startedAt: Millis
  progressAt: Millis
}
export interface OpenHeadersRequest extends RequestBase {
  readonly kind: 'headers'
  /** The announced head that the request is meant to reach. */
  readonly target: Hash
  readonly locator: readonly Hash[]
  readonly max: number
}
export interface OpenBodiesRequest extends RequestBase {
  readonly kind: 'bodies'
  readonly pending: Map<Hash, HeaderEntry>
  readonly asked: number
  /** The bytes that the answer may still bring at worst. */
  reserved: number
  /** We only assume that the peer has these blocks. */
  readonly optimistic: boolean
  got: number
  gotBytes: number
  missing: number
}
interface OpenFinalityRequest extends RequestBase {
  readonly kind: 'finality'
}
export type OpenRequest = OpenHeadersRequest | OpenBodiesRequest | OpenFinalityRequest

/** Headers that are being checked. */
export interface HeaderCheck {
  readonly peer: PeerId
  readonly target: Hash
  readonly links: readonly HeaderLink[]
  /** The answer had the requested length, so the peer has more. */
  readonly full: boolean
}

/**
 * What is synchronised. `headers`: a light node keeps no bodies. `finality`: the network stack fetches blocks itself,
 * so only certificates are requested.
 */
export type SyncScope = 'blocks' | 'headers' | 'finality'

export interface SyncState {
  readonly view: ChainView
  readonly maxBlockBytes: number
  readonly scope: SyncScope
  readonly peers: Map<PeerId, SyncPeer>
  readonly tree: HeaderTree
  readonly requests: Map<RequestId, OpenRequest>
  readonly checks: Map<RequestId, HeaderCheck>
  readonly invalid: Set<Hash>
  /** Held blocks whose parents are in the chain or ahead of them in this queue or in import. */
  queue: HeaderEntry[]
  importing: number
  heldBytes: number
  reservedBytes: number
  nextRequest: RequestId
  syncing: boolean
  /** The node downloads a snapshot: the claims of peers are noted, and nothing is requested. */
  isHeld: boolean
}

/**
 * Creates the state. `maxBlockBytes` is the chain's limit for a block, and is assumed for a body that has not arrived.
 */
export function createState(view: ChainView, maxBlockBytes: number, scope: SyncScope = 'blocks'): SyncState {
  return {
    view,
    maxBlockBytes,
    scope,
    peers: new Map(),
    tree: createTree(),
    requests: new Map(),
    checks: new Map(),
    invalid: new Set(),
    queue: [],
    importing: 0,
    heldBytes: 0,
    reservedBytes: 0,
    nextRequest: 1,
    syncing: false,
    isHeld: false,
  }
}

export function punish(peer: PeerId, offence: SyncOffence): SyncEffect {
  return { kind: 'punish', peer, offence }
}

/** True when a chain ending like this would become the head: more work, or equal work and the lower hash. */
export function isBetter(state: SyncState, hash: Hash, work: bigint): boolean {
  const head = state.view.head()
  return work > head.work || (work === head.work && hash < head.hash)
}

/** Ends a request; its missing bodies are wanted again. */
export function closeRequest(state: SyncState, request: OpenRequest): void {
  state.requests.delete(request.id)
  const peer = state.peers.get(request.peer)
  if (request.kind === 'headers' && peer) peer.headerRequest = null
  if (request.kind !== 'bodies') return
  state.reservedBytes -= request.reserved
  if (peer) peer.bodyRequests--
  for (const entry of request.pending.values()) releaseEntry(entry)
  request.pending.clear()
}

/** Returns the most bytes that `count` more bodies of an answer may have, after `gotBytes` of it have arrived. */
export function worstBytes(state: SyncState, count: number, gotBytes = 0): number {
  return Math.max(0, Math.min(count * state.maxBlockBytes, MAX_BODIES_ANSWER_BYTES + state.maxBlockBytes - gotBytes))
}

/** Notes that one request for the entry's body has ended without it. */
export function releaseEntry(entry: HeaderEntry): void {
  entry.requests--
  if (entry.requests === 0 && entry.state === 'requested') entry.state = 'wanted'
}
