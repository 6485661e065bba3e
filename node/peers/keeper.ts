// Decides which peers a node connects to. It keeps the address book and the scores, takes events, and asks policy.ts
// for a *plan* of dials and disconnections, which node/peering carries out. A peer is *lost* if its connection ended
// without this node closing it. Anchors and feelers are explained in policy.ts, and scouts in partition-search.ts.

import { isBehindNat } from '../../api/configs/nat-address.ts'
import type { Defences } from '../../api/control/attack.ts'
import type { Rng } from '../../foundation/math/random.ts'
import { networkGroup } from '../../foundation/net/address-host.ts'
import type { PeerAddress, PeerId, PeerInfo } from '../port/stack.ts'
import { AddressBook, type AddressSource, type BookOptions } from './address-book.ts'
import { type PeerRecord, stableSample } from './exchange.ts'
import { PartitionSearch } from './partition-search.ts'
import { type Limits, type PeerPlan, type PolicyState, planPeers } from './policy.ts'
import { RelayTable } from './relay-table.ts'
import { PeerScores, type PeerStanding } from './score.ts'
import { chooseAnchors } from './usefulness.ts'

/**
 * How long a lost peer counts towards a suspected partition. It is redialled for longer (`LOST_MEMORY_MS` in
 * policy.ts).
 */
export const LOST_RECENTLY_MS = 600_000

/** How a node knows of a peer. */
export type PeerKind = 'static' | 'bootstrap' | 'discovered'

export interface KeeperInit extends BookOptions {
  readonly self: PeerId
  readonly bootstrap: readonly PeerAddress[]
  readonly static: readonly PeerAddress[]
  readonly limits: Limits
  readonly rng: Rng
  /** The saved book (AddressBook.toJSON) of an earlier run. */
  readonly savedBook?: unknown
  /** Other nodes join through this one. */
  readonly isBootstrap?: boolean
  /** Whether the node can punch holes. If it cannot, it never dials a peer behind NAT. */
  readonly canPunch?: boolean
  /** The regions of the peers whose region is known. */
  readonly regions?: ReadonlyMap<PeerId, string>
}

export class PeerKeeper {
  readonly book: AddressBook
  readonly scores = new PeerScores()
  readonly relays = new RelayTable(peer => this.isReachable(peer) === true)
  readonly #isBootstrap: boolean
  readonly #canPunch: boolean
  readonly #limits: Limits
  readonly #rng: Rng
  readonly #defences: Defences
  readonly #secret: string
  readonly #regions: ReadonlyMap<PeerId, string>
  readonly #search = new PartitionSearch()
  readonly #connected = new Map<PeerId, PeerInfo>()
  readonly #deliveries = new Map<PeerId, number>()
  readonly #dialling = new Set<PeerId>()
  /** The peers that this node is disconnecting. They do not count as lost. */
  readonly #dropping = new Set<PeerId>()
  #savedAnchors: readonly PeerId[]
  /** When a lost peer was last dialled. `#seekJitter`, from 0 to 1, lengthens the wait until the next such dial. */
  #lastSeekAt = Number.NEGATIVE_INFINITY
  #seekJitter = 0
  #lastFeelerAt: number | null = null
  #lastTrimAt = Number.NEGATIVE_INFINITY

  constructor(init: KeeperInit) {
    this.book = new AddressBook(init.self, init)
    this.#limits = init.limits
    this.#rng = init.rng
    this.#isBootstrap = init.isBootstrap ?? false
    this.#canPunch = init.canPunch ?? false
    this.#defences = init.defences ?? {}
    this.#secret = init.secret ?? ''
    this.#regions = init.regions ?? new Map()
    this.book.restore(init.savedBook)
    this.#savedAnchors = this.#defences.anchors === false ? [] : this.book.anchors
    this.book.add(init.bootstrap, 'bootstrap')
    this.book.add(init.static, 'static')
  }

  discovered(peers: readonly PeerAddress[], source: AddressSource, from?: PeerId): void {
    this.book.add(peers, source, from, networkGroup(this.#connected.get(from ?? '')?.host ?? ''))
    if (from !== undefined) for (const { id } of peers.filter(isBehindNat)) this.relays.reported(id, from)
  }

  /** Returns false for a peer behind NAT, and undefined if no address of the peer is known. */
  isReachable(peer: PeerId): boolean | undefined {
    const entry = this.book.get(peer)
    return entry && !isBehindNat(entry)
  }

  connected(peer: PeerInfo, now: number): void {
    this.#dropping.delete(peer.id)
    this.#connected.set(peer.id, peer)
    // A peer that did not answer is back. The random wait before the next redial of a lost peer is set to its mean, so
    // that this peer's blocks can arrive first.
    if (this.book.get(peer.id)?.failures) this.#seekJitter = 0.5
    this.book.succeeded(peer.id, now)
  }

  /** Notes a disconnection. The peer counts as lost unless the plan disconnected it. */
  disconnected(peer: PeerInfo, now: number): void {
    this.#connected.delete(peer.id)
    this.#deliveries.delete(peer.id)
    this.book.ended(peer.id, now, !this.#dropping.delete(peer.id), peer.latencyMs)
  }

  /** Notes that the peer was the first to deliver a block. */
  delivered(peer: PeerId, now: number): void {
    if (this.#connected.has(peer)) this.#deliveries.set(peer, now)
  }

  /** Returns the records from which the asker's peer exchange is answered. */
  shownTo(asker: PeerId, records: readonly PeerRecord[], now: number): readonly PeerRecord[] {
    if (this.#defences.stableAnswers === false) return records
    return stableSample(records, this.#connected.get(asker) ?? { id: asker, host: '' }, this.#secret, now)
  }

  kindOf(peer: PeerId): PeerKind {
    const source = this.book.get(peer)?.source
    return source === 'static' || source === 'bootstrap' ? source : 'discovered'
  }

  /** Returns how many peers were lost within LOST_RECENTLY_MS and are not back. */
  lost(now: number): number {
    return this.book.entries().filter(({ lostAt }) => lostAt !== null && now - lostAt < LOST_RECENTLY_MS).length
  }

  /** Milliseconds since the last dial of this peer failed; null when it did not. */
  sinceFailure(peer: PeerId, now: number): number | null {
    const entry = this.book.get(peer)
    return entry === undefined || entry.failures === 0 || entry.lastAttempt === null ? null : now - entry.lastAttempt
  }

  /** Notes that a planned dial has ended. A success is recorded by `connected`. */
  dialEnded(peer: PeerId, ok: boolean, now: number): void {
    this.#dialling.delete(peer)
    if (!ok) this.book.failed(peer, now, this.#rng)
  }

  /** Records an offence; the next plan disconnects the peer unless its standing is still `good`. */
  offended(peer: PeerId, offence: string, now: number): PeerStanding {
    return this.#defences.scores === false ? 'good' : this.scores.offend(peer, offence, now)
  }

  /** Tells the stack's gater whom to refuse. Blocked peers are refused in both directions. */
  denies(peer: PeerId, now: number): boolean {
    return this.scores.blocked(peer, now) !== null || this.#lacksSlotFor(peer)
  }

  /**
   * Tells whether a new inbound peer must be refused because all slots are taken. That happens only when the defence
   * `inboundEviction` is off. Otherwise the peer is admitted, and the next plan evicts one.
   */
  #lacksSlotFor(peer: PeerId): boolean {
    if (this.#defences.inboundEviction !== false) return false
    if (this.#connected.has(peer) || this.#dialling.has(peer) || this.kindOf(peer) === 'static') return false
    const inbound = [...this.#connected.values()].filter(
      ({ id, direction }) => direction === 'inbound' && this.kindOf(id) !== 'static',
    )
    return inbound.length >= this.#limits.inbound
  }

  /**
   * Plans whom to dial and to disconnect now. Report each dial with `dialEnded`. Call this a few times a second, and
   * after a peer was lost. `isCutOff` says that too few blocks arrive.
   */
  plan(connected: readonly PeerInfo[], now: number, isCutOff = false): PeerPlan {
    this.#updateBook(connected, now)
    const state = this.#state(connected, now)
    const usual = this.#record(planPeers(state, this.#limits, now, this.#rng), now)
    this.#savedAnchors = []
    // Without outbound slots a node keeps to its static topology.
    if (this.#defences.partitionSearch === false || this.#limits.outbound === 0) return usual
    const disconnect = usual.disconnect.length > 0 ? [] : this.#search.settle(state, this.#limits, now)
    const connect = this.#search.dial(state, isCutOff, now, this.#rng)
    this.#record({ connect, disconnect }, now)
    return { connect: [...usual.connect, ...connect], disconnect: [...usual.disconnect, ...disconnect] }
  }

  /** Marks colliding entries of the address book as working if they are connected, and chooses the next anchors. */
  #updateBook(connected: readonly PeerInfo[], now: number): void {
    // A connected peer needs no test.
    for (const id of this.book.colliding()) if (this.#connected.has(id)) this.book.succeeded(id, now)
    const anchors = chooseAnchors(connected, this.#deliveries, this.#limits.outbound)
    if (anchors.length > 0) this.book.anchors = anchors
  }

  #state(connected: readonly PeerInfo[], now: number): PolicyState {
    this.#lastFeelerAt ??= now
    return {
      isBootstrap: this.#isBootstrap,
      connected,
      dialling: this.#dialling,
      entries: this.book.entries(),
      blocked: peer => this.scores.blocked(peer, now),
      ...(this.#canPunch && { hasRelay: peer => this.relays.choose(peer, connected, now).length > 0 }),
      defences: this.#defences,
      deliveries: this.#deliveries,
      regions: this.#regions,
      anchors: this.#savedAnchors,
      colliding: this.book.colliding(),
      scouts: this.#search.scouts,
      lastSeekAt: this.#lastSeekAt,
      seekJitter: this.#seekJitter,
      lastFeelerAt: this.#lastFeelerAt,
      lastTrimAt: this.#lastTrimAt,
    }
  }

  /** Notes the plan's dials and disconnections as in progress, and returns the plan. */
  #record(result: PeerPlan, now: number): PeerPlan {
    for (const { peer, reason } of result.connect) {
      this.#dialling.add(peer.id)
      if (reason === 'seek lost') {
        this.#lastSeekAt = now
        this.#seekJitter = this.#rng()
      }
      if (reason === 'feeler') this.#lastFeelerAt = now
    }
    for (const { peer, reason } of result.disconnect) {
      this.#dropping.add(peer)
      if (reason.startsWith('more outbound')) this.#lastTrimAt = now
    }
    return result
  }
}
