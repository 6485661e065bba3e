// Combines address book, scores and policy: events in, a plan out. node/peering carries out the plan over a stack.

import { isBehindNat } from '../../api/nat-address.ts'
import type { Rng } from '../../foundation/random.ts'
import type { PeerAddress, PeerId, PeerInfo } from '../port/stack.ts'
import { AddressBook, type AddressSource } from './address-book.ts'
import { type Limits, type PeerPlan, plan } from './policy.ts'
import { RelayTable } from './relay-table.ts'
import { PeerScores, type PeerStanding } from './score.ts'

/** How long a lost peer counts as lost. (It is dialled again for LOST_MEMORY_MS.) */
export const LOST_RECENTLY_MS = 600_000

/** How a node knows of a peer. */
export type PeerKind = 'static' | 'bootstrap' | 'discovered'

export interface KeeperInit {
  readonly self: PeerId
  readonly bootstrap: readonly PeerAddress[]
  readonly static: readonly PeerAddress[]
  readonly limits: Limits
  readonly rng: Rng
  /** The saved book (AddressBook.toJSON) of an earlier run. */
  readonly savedBook?: unknown
  /** Without it, peers behind NAT are never dialled. */
  readonly canPunch?: boolean
  /** For comparison (docs/attacks.md). */
  readonly ignoresOffences?: boolean
}

export class PeerKeeper {
  readonly book: AddressBook
  readonly scores = new PeerScores()
  readonly relays = new RelayTable(peer => this.isReachable(peer) === true)
  readonly #canPunch: boolean
  readonly #limits: Limits
  readonly #rng: Rng
  readonly #ignoresOffences: boolean
  readonly #dialling = new Set<PeerId>()
  /** Peers we are disconnecting: their end is no loss. */
  readonly #dropping = new Set<PeerId>()
  #lastSeekAt = Number.NEGATIVE_INFINITY
  #lastFeelerAt: number | null = null
  #lastTrimAt = Number.NEGATIVE_INFINITY

  constructor(init: KeeperInit) {
    this.book = new AddressBook(init.self)
    this.#limits = init.limits
    this.#rng = init.rng
    this.#canPunch = init.canPunch ?? false
    this.#ignoresOffences = init.ignoresOffences ?? false
    this.book.restore(init.savedBook)
    this.book.add(init.bootstrap, 'bootstrap')
    this.book.add(init.static, 'static')
  }

  discovered(peers: readonly PeerAddress[], source: AddressSource, from?: PeerId): void {
    this.book.add(peers, source, from)
    if (from !== undefined) for (const { id } of peers.filter(isBehindNat)) this.relays.reported(id, from)
  }

  /** False for a peer behind NAT; undefined when no address of it is known. */
  isReachable(peer: PeerId): boolean | undefined {
    const entry = this.book.get(peer)
    return entry && !isBehindNat(entry)
  }

  connected(peer: PeerInfo, now: number): void {
    this.#dropping.delete(peer.id)
    this.book.succeeded(peer.id, now)
  }

  /** The peer counts as lost unless the plan disconnected it. */
  disconnected(peer: PeerInfo, now: number): void {
    this.book.ended(peer.id, now, !this.#dropping.delete(peer.id), peer.latencyMs)
  }

  kindOf(peer: PeerId): PeerKind {
    const source = this.book.get(peer)?.source
    return source === 'static' || source === 'bootstrap' ? source : 'discovered'
  }

  /** How many peers were lost within LOST_RECENTLY_MS and are not back. */
  lost(now: number): number {
    return this.book.entries().filter(({ lostAt }) => lostAt !== null && now - lostAt < LOST_RECENTLY_MS).length
  }

  /** Milliseconds since the last dial of this peer failed; null when it did not. */
  sinceFailure(peer: PeerId, now: number): number | null {
    const entry = this.book.get(peer)
    return entry === undefined || entry.failures === 0 || entry.lastAttempt === null ? null : now - entry.lastAttempt
  }

  /** A planned dial ended. (`connected` records a success.) */
  dialEnded(peer: PeerId, ok: boolean, now: number): void {
    this.#dialling.delete(peer)
    if (!ok) this.book.failed(peer, now, this.#rng)
  }

  /** Records an offence; the next plan disconnects the peer unless its standing is still `good`. */
  offended(peer: PeerId, offence: string, now: number): PeerStanding {
    return this.#ignoresOffences ? 'good' : this.scores.offend(peer, offence, now)
  }

  /** For the stack's gater: blocked peers are refused in both directions. */
  denies(peer: PeerId, now: number): boolean {
    return this.scores.blocked(peer, now) !== null
  }

  /**
   * The plan for now. Each dial must be reported by `dialEnded`; call again a few times a second and after a peer was
   * lost.
   */
  plan(connected: readonly PeerInfo[], now: number): PeerPlan {
    this.#lastFeelerAt ??= now
    const result = plan(
      {
        connected,
        dialling: this.#dialling,
        entries: this.book.entries(),
        blocked: peer => this.scores.blocked(peer, now),
        ...(this.#canPunch && { hasRelay: peer => this.relays.choose(peer, connected, now).length > 0 }),
        lastSeekAt: this.#lastSeekAt,
        lastFeelerAt: this.#lastFeelerAt,
        lastTrimAt: this.#lastTrimAt,
      },
      this.#limits,
      now,
      this.#rng,
    )
    for (const { peer, reason } of result.connect) {
      this.#dialling.add(peer.id)
      if (reason === 'seek lost') this.#lastSeekAt = now
      if (reason === 'feeler') this.#lastFeelerAt = now
    }
    for (const { peer, reason } of result.disconnect) {
      this.#dropping.add(peer)
      if (reason.startsWith('more outbound')) this.#lastTrimAt = now
    }
    return result
  }
}
