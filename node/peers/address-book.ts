// Known peers and the results of dialling them. As in Bitcoin's address manager, addresses that worked (`tried`) are
// kept apart from those that peers only reported (`new`), and no host, reporting peer or network group can fill
// the book.

import type { Defences } from '../../api/control/attack.ts'
import type { Rng } from '../../foundation/math/random.ts'
import { hostOf, isShared } from '../../foundation/net/address-host.ts'
import { required } from '../../foundation/required.ts'
import type { PeerAddress, PeerId } from '../port/stack.ts'
import { Buckets, fullestBucket } from './buckets.ts'
import { MAX_ADDRESS_LENGTH, MAX_ADDRESSES } from './exchange.ts'
import { MAX_ANCHORS } from './usefulness.ts'

export const MAX_NEW = 1_024
export const MAX_TRIED = 1_024
export const MAX_NEW_PER_HOST = 16
/** The most new entries in the book that one peer may have reported. */
export const MAX_NEW_PER_SOURCE = 128
/** After this many failures, a new address is replaced by any other. */
const MAX_FAILURES = 10
/**
 * The most peers that wait, beyond MAX_TRIED, for the test of the entry that they would replace. Bitcoin has the same
 * limit.
 */
const MAX_TRIED_COLLISIONS = 10

/** A connection that is lost within this time is an *early disconnect*: the peer probably did not want it. */
const EARLY_DISCONNECT_MS = 1_000
/**
 * This many early disconnects cause no backoff. Connections also close immediately when both sides dial at the same
 * time, as they do after a partition.
 */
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
  /** Both times are in milliseconds since the epoch, and null if it never happened. */
  lastSuccess: number | null
  lastAttempt: number | null
  /** The number of failed dials since the last success. */
  failures: number
  /** A number from 0 to 1 that is drawn at each failure. It spreads the redials of nodes that lost the same peer. */
  jitter: number
  /**
   * When the connection was lost; null while connected, after this node closed it, or after the peer turned this
   * node away.
   */
  lostAt: number | null
  latencyMs: number | null
  /** Connections in a row that the peer closed immediately, as it does when it is full or has banned us. */
  earlyDisconnects?: number
}

/** Tells whether the peer answers dials, but has no slot for this node. */
export const hasTurnedAway = ({ source, failures, earlyDisconnects = 0 }: BookEntry): boolean =>
  failures === 0 && earlyDisconnects > (source === 'bootstrap' ? FREE_BOOTSTRAP_DISCONNECTS : FREE_EARLY_DISCONNECTS)

/** Returns the host of the entry's first address. The book takes no entry without an address. */
export const hostOfEntry = ({ id, addresses }: BookEntry): string =>
  hostOf(required(addresses[0], 'the address of', id))

export interface BookOptions {
  /** The secret selects the buckets, so peers must not know it. */
  readonly secret?: string
  readonly defences?: Defences | undefined
  /** The number of entries in each table. @default MAX_NEW and MAX_TRIED */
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

  /** Notes that a dial or an inbound connection has proved the peer's identity. */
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
      // A peer that cannot be dialled right after it was lost has died. It did not close the connection for lack of a
      // slot.
      if (entry.lostAt !== null && entry.failures === 0) entry.earlyDisconnects = 0
      Object.assign(entry, { lastAttempt: now, failures: entry.failures + 1, jitter: rng(), lostAt })
    }
    this.#resolveCollision(id, false)
  }

  /**
   * Notes that a connection has ended. It is `lost` if this node did not close it. A lost peer is dialled again, unless
   * it turned this node away.
   */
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

  /** Lists the peers that should be dialled, because the result decides whether they stay in the book. */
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

  /** Returns what is saved for the next start, which is the peers that once worked. */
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
      if (!isSavedEntry(item)) continue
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

  /** Adds an entry, and returns false if it is refused. */
  #insert(entry: BookEntry): boolean {
    const evicted = isConfigured(entry) ? undefined : this.#evictedBy(entry)
    if (evicted === entry) return false
    if (evicted !== undefined) this.#entries.delete(evicted.id)
    this.#entries.set(entry.id, entry)
    return true
  }

  /** Returns the new entry that has to go, which may be the newcomer, or undefined if there is room. */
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

  /**
   * Keeps the tried table within its size after `newcomer` has entered it. An old entry is not dropped at once: it
   * becomes a *collision*, and goes only if it fails a test dial.
   */
  #boundTried(newcomer: PeerId): void {
    const buckets = this.#buckets
    const { defences, tableSize = MAX_TRIED } = this.#options
    const tried = this.entries().filter(entry => entry.lastSuccess !== null && !isConfigured(entry))
    if (tried.length - this.#triedCollisions.size <= tableSize) return
    const waiting = new Set([newcomer, ...[...this.#triedCollisions].flat()])
    const crowd = buckets ? fullestBucket(tried, entry => buckets.ofTried(entry)) : tried
    const lastSuccessOf = ({ id, lastSuccess }: BookEntry) =>
      required(lastSuccess, 'the last success of tried peer', id)
    const [oldest] = crowd.filter(({ id }) => !waiting.has(id)).sort((a, b) => lastSuccessOf(a) - lastSuccessOf(b))
    if (oldest === undefined || this.#triedCollisions.size >= MAX_TRIED_COLLISIONS) this.#entries.delete(newcomer)
    else if (defences?.testBeforeEvict === false) this.#entries.delete(oldest.id)
    else this.#triedCollisions.set(oldest.id, newcomer)
  }

  /** Ends the test of a tried peer. The book keeps it if it has answered, and otherwise keeps its replacement. */
  #resolveCollision(id: PeerId, hasAnswered: boolean): void {
    const newcomer = this.#triedCollisions.get(id)
    if (newcomer === undefined) return
    this.#triedCollisions.delete(id)
    this.#entries.delete(hasAnswered ? newcomer : id)
  }
}

const neverDialled = { failures: 0, jitter: 0, lastSuccess: null, lastAttempt: null, lostAt: null, latencyMs: null }

const isConfigured = ({ source }: BookEntry): boolean => source === 'bootstrap' || source === 'static'
/** Returns the first of the entries with the most failures. */
const mostFailed = (entries: readonly BookEntry[]): BookEntry =>
  entries.reduce((a, b) => (b.failures > a.failures ? b : a))

/** Whether the host of the entry, or the peer that reported it, already has its share of the new entries. */
function exceedsShare(newcomer: BookEntry, fresh: readonly BookEntry[]): boolean {
  const host = hostOfEntry(newcomer)
  const onHost = fresh.filter(entry => hostOfEntry(entry) === host).length
  if (!isShared(host) && onHost >= MAX_NEW_PER_HOST) return true
  return fresh.filter(entry => entry.from === newcomer.from).length >= MAX_NEW_PER_SOURCE
}

function isAnchor(item: unknown): item is Pick<SavedEntry, 'id'> {
  const entry = item as Partial<SavedEntry> | null
  return typeof entry?.id === 'string' && entry.isAnchor === true
}

function isSavedEntry(item: unknown): item is BookEntry {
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
