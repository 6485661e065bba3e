// Known peers and the results of dialling them. As in Bitcoin's address manager, addresses that worked (`tried`) are kept
// apart from those that peers only reported (`new`), and no host, reporting peer or network group can fill the book.

import type { Defences } from '../../api/control/attack.ts'
import type { Rng } from '../../foundation/math/random.ts'
import { hostOf, isShared } from '../../foundation/net/address-host.ts'
import type { PeerAddress, PeerId } from '../port/stack.ts'
import { Buckets, fullestBucket } from './buckets.ts'
import { MAX_ADDRESS_LENGTH, MAX_ADDRESSES } from './exchange.ts'
import { MAX_ANCHORS } from './usefulness.ts'

export const MAX_NEW = 1_024
export const MAX_TRIED = 1_024
export const MAX_NEW_PER_HOST = 16
/** New peers in the book that one peer reported. */
export const MAX_NEW_PER_SOURCE = 128
/** After so many failures a new address makes room for any other. */
const MAX_FAILURES = 10
/** Peers that wait, beyond MAX_TRIED, for the test of the entry that they would replace; as in Bitcoin. */
const MAX_TRIED_COLLISIONS = 10

/** A connection that is lost sooner was not wanted by the peer. */
const EARLY_DISCONNECT_MS = 1_000
/** Connections also close immediately when both sides dial at the same time, as they do after a partition. */
export const FREE_EARLY_DISCONNECTS = 3
/** A full bootstrap node keeps a new peer this long, so that it can ask for addresses. */
export const BOOTSTRAP_GRACE_MS = 3_000
/** A bootstrap node that was killed soon after the dial looks full, so it is dialled once more. */
export const FREE_BOOTSTRAP_DISCONNECTS = 1

export type AddressSource = 'bootstrap' | 'static' | 'dht' | 'exchange'

export interface BookEntry {
  readonly id: PeerId
  addresses: readonly string[]
  source: AddressSource
  /** The peer that reported it; empty for our own configuration. */
  from: PeerId
  /** The network group of the first peer that reported it; empty when that is unknown. */
  readonly sourceGroup: string
  /** Milliseconds since the epoch; null when it never happened. */
  lastSuccess: number | null
  lastAttempt: number | null
  /** Failed dials since the last success. */
  failures: number
  /** 0..1, drawn again at each failure: spreads the redials of nodes that lost the same peer. */
  jitter: number
  /** When the connection was lost; null while connected, after this node closed it, or after the peer turned this node away. */
  lostAt: number | null
  latencyMs: number | null
  /** Connections in a row that the peer closed immediately, as it does when it is full or has banned us. */
  earlyDisconnects?: number
}

/** The peer answers dials, but has no slot for this node. */
export const hasTurnedAway = ({ source, failures, earlyDisconnects = 0 }: BookEntry): boolean =>
  failures === 0 && earlyDisconnects > (source === 'bootstrap' ? FREE_BOOTSTRAP_DISCONNECTS : FREE_EARLY_DISCONNECTS)

export interface BookOptions {
  /** Selects the buckets. Peers must not know it. */
  readonly secret?: string
  readonly defences?: Defences | undefined
  /** Entries of each table. @default MAX_NEW and MAX_TRIED */
  readonly tableSize?: number
}

type SavedEntry = BookEntry & { readonly isAnchor?: true }

export class AddressBook {
  /** The peers to dial first after a restart. */
  anchors: readonly PeerId[] = []
  readonly #self: PeerId
  readonly #options: BookOptions
  /** Without buckets, a full table drops its oldest entry. */
  readonly #buckets: Buckets | undefined
  readonly #entries = new Map<PeerId, BookEntry>()
  /** Tried peers that must answer a dial to stay, each with the peer that would replace it. */
  readonly #triedCollisions = new Map<PeerId, PeerId>()

  constructor(self: PeerId, options: BookOptions = {}) {
    this.#self = self
    this.#options = options
    this.#buckets = options.defences?.addressBuckets === false ? undefined : new Buckets(options.secret ?? '')
  }

  /**
   * Adds reported addresses; those of the configuration (`bootstrap`, `static`) are never refused. Returns the count of
   * new peers.
   */
  add(peers: readonly PeerAddress[], source: AddressSource, from: PeerId = '', sourceGroup = ''): number {
    let added = 0
    for (const peer of peers) {
      const addresses = [...new Set(peer.addresses.filter(a => a.length <= MAX_ADDRESS_LENGTH))].slice(0, MAX_ADDRESSES)
      if (peer.id === this.#self || addresses.length === 0) continue
      const known = this.#entries.get(peer.id)
      if (known !== undefined) this.#update(known, addresses, source, from)
      else if (this.#insert({ id: peer.id, addresses, source, from, sourceGroup, ...neverDialled })) added++
    }
    return added
  }

  /** A dial or an inbound connection proved the peer's identity. */
  succeeded(id: PeerId, now: number): void {
    const entry = this.#entries.get(id)
    if (entry === undefined) return
    Object.assign(entry, { lastSuccess: now, lastAttempt: now, failures: 0, lostAt: null })
    this.#resolveCollision(id, true)
    this.#boundTried(id)
  }

  failed(id: PeerId, now: number, rng: Rng): void {
    const entry = this.#entries.get(id)
    if (entry !== undefined) {
      // A full peer that stops answering may be behind a partition.
      const lostAt = hasTurnedAway(entry) ? now : entry.lostAt
      // One that cannot be dialled right after it was lost has died, and did not close the connection for lack of a slot.
      if (entry.lostAt !== null && entry.failures === 0) entry.earlyDisconnects = 0
      Object.assign(entry, { lastAttempt: now, failures: entry.failures + 1, jitter: rng(), lostAt })
    }
    this.#resolveCollision(id, false)
  }

  /** The connection ended. `lost` when this node did not close it: the peer is dialled again, unless it turned this node away. */
  ended(id: PeerId, now: number, lost: boolean, latencyMs: number | null): void {
    const entry = this.#entries.get(id)
    if (entry === undefined) return
    const withinMs = EARLY_DISCONNECT_MS + (entry.source === 'bootstrap' ? BOOTSTRAP_GRACE_MS : 0)
    const isEarly = lost && entry.lastSuccess !== null && now - entry.lastSuccess < withinMs
    entry.earlyDisconnects = isEarly ? (entry.earlyDisconnects ?? 0) + 1 : 0
    entry.lostAt = lost && !hasTurnedAway(entry) ? now : null
    // A peer that dialled us was not dialled, but it is known to work.
    entry.lastSuccess ??= now
    entry.latencyMs = latencyMs ?? entry.latencyMs
    this.#boundTried(id)
  }

  /** The peers that should be dialled, because the result decides whether they stay in the book. */
  colliding(): PeerId[] {
    return [...this.#triedCollisions.keys()]
  }

  get(id: PeerId): BookEntry | undefined {
    return this.#entries.get(id)
  }

  entries(): BookEntry[] {
    return [...this.#entries.values()]
  }

  get size(): number {
    return this.#entries.size
  }

  /** What is saved for the next start: peers that once worked. */
  toJSON(): readonly SavedEntry[] {
    return this.entries()
      .filter(entry => entry.lastSuccess !== null)
      .map(entry => (this.anchors.includes(entry.id) ? { ...entry, isAnchor: true } : entry))
  }

  /** Restores a saved book; malformed entries are skipped. */
  restore(saved: unknown): void {
    if (!Array.isArray(saved)) return
    this.anchors = saved
      .filter(isAnchor)
      .slice(0, MAX_ANCHORS)
      .map(({ id }) => id)
    for (const item of saved.slice(0, MAX_TRIED)) {
      if (!isKept(item)) continue
      this.add([item], item.source, item.from)
      const entry = this.#entries.get(item.id)
      if (entry !== undefined) Object.assign(entry, { lastSuccess: item.lastSuccess, latencyMs: item.latencyMs })
    }
  }

  #update(entry: BookEntry, addresses: readonly string[], source: AddressSource, from: PeerId): void {
    if (entry.source === 'bootstrap' || entry.source === 'static') return
    // What a peer reports of itself, and our configuration, replace what others reported.
    if (source === 'bootstrap' || source === 'static' || from === entry.id || entry.lastSuccess === null) {
      Object.assign(entry, { addresses, source, from })
    }
  }

  /** False when the entry is refused. */
  #insert(entry: BookEntry): boolean {
    const evicted = isConfigured(entry) ? undefined : this.#evictedBy(entry)
    if (evicted === entry) return false
    if (evicted !== undefined) this.#entries.delete(evicted.id)
    this.#entries.set(entry.id, entry)
    return true
  }

  /** The new entry that has to go, which may be the newcomer; undefined when there is room. */
  #evictedBy(newcomer: BookEntry): BookEntry | undefined {
    const buckets = this.#buckets
    const fresh = this.entries().filter(entry => entry.lastSuccess === null && !isConfigured(entry))
    if (buckets && exceedsShare(newcomer, fresh)) return newcomer
    if (fresh.length < (this.#options.tableSize ?? MAX_NEW)) return undefined
    const worst = mostFailed(fresh)
    if (worst.failures >= MAX_FAILURES) return worst
    if (!buckets) return fresh[0]
    return mostFailed(fullestBucket([newcomer, ...fresh], entry => buckets.ofNew(entry, entry.sourceGroup)))
  }

  #boundTried(newcomer: PeerId): void {
    const buckets = this.#buckets
    const { defences, tableSize = MAX_TRIED } = this.#options
    const tried = this.entries().filter(entry => entry.lastSuccess !== null && !isConfigured(entry))
    if (tried.length - this.#triedCollisions.size <= tableSize) return
    const waiting = new Set([newcomer, ...[...this.#triedCollisions].flat()])
    const crowd = buckets ? fullestBucket(tried, entry => buckets.ofTried(entry)) : tried
    const [oldest] = crowd.filter(({ id }) => !waiting.has(id)).sort((a, b) => a.lastSuccess! - b.lastSuccess!)
    if (oldest === undefined || this.#triedCollisions.size >= MAX_TRIED_COLLISIONS) this.#entries.delete(newcomer)
    else if (defences?.testBeforeEvict === false) this.#entries.delete(oldest.id)
    else this.#triedCollisions.set(oldest.id, newcomer)
  }

  #resolveCollision(id: PeerId, hasAnswered: boolean): void {
    const newcomer = this.#triedCollisions.get(id)
    if (newcomer === undefined) return
    this.#triedCollisions.delete(id)
    this.#entries.delete(hasAnswered ? newcomer : id)
  }
}

const neverDialled = { failures: 0, jitter: 0, lastSuccess: null, lastAttempt: null, lostAt: null, latencyMs: null }

const isConfigured = ({ source }: BookEntry): boolean => source === 'bootstrap' || source === 'static'
/** The first of those with the most failures. */
const mostFailed = (entries: readonly BookEntry[]): BookEntry =>
  entries.reduce((a, b) => (b.failures > a.failures ? b : a))

/** Whether the host of the entry, or the peer that reported it, already has its share of the new entries. */
function exceedsShare({ addresses, from }: BookEntry, fresh: readonly BookEntry[]): boolean {
  const host = hostOf(addresses[0]!)
  const onHost = fresh.filter(entry => hostOf(entry.addresses[0]!) === host).length
  if (!isShared(host) && onHost >= MAX_NEW_PER_HOST) return true
  return fresh.filter(entry => entry.from === from).length >= MAX_NEW_PER_SOURCE
}

function isAnchor(item: unknown): item is Pick<SavedEntry, 'id'> {
  const entry = item as Partial<SavedEntry> | null
  return typeof entry?.id === 'string' && entry.isAnchor === true
}

function isKept(item: unknown): item is BookEntry {
  const entry = item as Partial<BookEntry> | null
  return (
    typeof entry?.id === 'string' &&
    Array.isArray(entry.addresses) &&
    entry.addresses.every(address => typeof address === 'string') &&
    (entry.source === 'dht' || entry.source === 'exchange') &&
    typeof entry.from === 'string' &&
    typeof entry.lastSuccess === 'number' &&
    (entry.latencyMs === null || typeof entry.latencyMs === 'number')
  )
}
