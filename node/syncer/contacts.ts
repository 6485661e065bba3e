// Exchanges statuses with each connected peer: first as a handshake, then to renew them and to report a new head. A
// *status* names a node's chain, its head and its checkpoints. A peer is *wrong*, and is disconnected, if it is on
// another chain or protocol version, or completes no handshake.

import { sample } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'
import type { PeerId, PeerInfo } from '../port/stack.ts'
import { LIGHT, type Status } from '../sync/messages.ts'
import { judgeStatus, type StatusVerdict } from '../sync/status.ts'

/**
 * A peer whose head was not reported for this long is asked. A shorter interval would only cost both sides time:
 * important news comes sooner, by gossip, with a new connection or after a reorg.
 */
const STATUS_INTERVAL_MS = 6_000
/** A connection without a handshake is closed after this. */
const HANDSHAKE_MS = 5_000
/** Our status goes to one peer at most this often, however our head moves. */
const PUSH_INTERVAL_MS = 250
/**
 * How many peers are notified of a new head at a time. They pass it on, so that not all of them sync from this node.
 */
const PUSHED_TO = 3
/** How long the answer to a wrong peer's status may take to leave before the connection is closed. */
const FAREWELL_MS = 250

interface Contact {
  readonly connectedAt: number
  status: Status | null
  heardAt: number
  askedAt: number
  /** The head and checkpoint that we reported last (newsOf). */
  reported: string
  asking: boolean
  wrong: boolean
}

export interface ContactParts {
  readonly now: () => number
  readonly ownStatus: () => Status
  /** Sends our status and returns theirs. */
  readonly exchange: (peer: PeerId, ours: Status) => Promise<Status>
  /** Closes the connections of a wrong or silent peer. */
  readonly disconnect: (peer: PeerId, reason: string) => void
  /** The peer is on our network; `first` on the handshake, false on renewals. */
  readonly onStatus: (peer: PeerId, status: Status, first: boolean) => void
  readonly onWrong: (peer: PeerId, verdict: StatusVerdict & { kind: 'wrong' }) => void
  readonly onFailed: (peer: PeerId, error: unknown) => void
}

/** Keeps the status of every connected peer, so the stack's limit on connections bounds it. */
export class Contacts {
  readonly #parts: ContactParts
  readonly #contacts = new Map<PeerId, Contact>()
  /** The peers that still have to be notified after a sync or a reorg. */
  readonly #behind = new Set<PeerId>()
  #gossipAt = Number.NEGATIVE_INFINITY
  #renewedAt = Number.NEGATIVE_INFINITY

  constructor(parts: ContactParts) {
    this.#parts = parts
  }

  statusOf(peer: PeerId): Status | null {
    return this.#contacts.get(peer)?.status ?? null
  }

  isWrong(peer: PeerId): boolean {
    return this.#contacts.get(peer)?.wrong ?? false
  }

  /**
   * Starts the handshake with a new peer. The dialler sends its status first, and the other side learns from that
   * request.
   */
  connected(peer: Pick<PeerInfo, 'id' | 'direction'>): void {
    const now = this.#parts.now()
    if (!this.#contacts.has(peer.id)) {
      const contact = {
        connectedAt: now,
        status: null,
        heardAt: now,
        askedAt: 0,
        reported: '',
        asking: false,
        wrong: false,
      }
      this.#contacts.set(peer.id, contact)
    }
    if (peer.direction === 'outbound') void this.ask(peer.id)
  }

  /** Forgets a peer. Returns false if it was unknown. */
  disconnected(peer: PeerId): boolean {
    this.#behind.delete(peer)
    return this.#contacts.delete(peer)
  }

  /** Notes that gossip brought a new block from the peer, so it need not be asked for its status. */
  heard(peer: PeerId): void {
    const contact = this.#contacts.get(peer)
    this.#gossipAt = this.#parts.now()
    if (contact) contact.heardAt = this.#gossipAt
  }

  /** Exchanges statuses, unless an exchange is in progress. */
  async ask(peer: PeerId): Promise<void> {
    const contact = this.#contacts.get(peer)
    if (!contact || contact.asking || contact.wrong) return
    const { now, exchange, ownStatus, onFailed } = this.#parts
    this.#behind.delete(peer)
    contact.asking = true
    contact.askedAt = now()
    const ours = ownStatus()
    contact.reported = newsOf(ours)
    try {
      const status = await exchange(peer, ours)
      if (this.#contacts.get(peer) === contact) this.learn(peer, status)
    } catch (error) {
      onFailed(peer, error)
    } finally {
      contact.asking = false
    }
  }

  /** Takes a status of the peer, from its answer or its own request; false when the peer is on another network. */
  learn(peer: PeerId, status: Status): boolean {
    const contact = this.#contacts.get(peer)
    // The request may arrive before the stack reported the connection; the dialler asks again soon.
    if (!contact) return true
    const ours = this.#parts.ownStatus()
    const verdict = judgeStatus(ours, status)
    if (verdict.kind === 'wrong') {
      if (contact.wrong) return false
      contact.wrong = true
      this.#parts.onWrong(peer, verdict)
      setTimeout(() => this.#parts.disconnect(peer, verdict.reason), FAREWELL_MS).unref()
      return false
    }
    if (status.head.work >= ours.head.work) this.#behind.delete(peer)
    const first = contact.status === null
    contact.status = status
    contact.heardAt = this.#parts.now()
    this.#parts.onStatus(peer, status, first)
    return true
  }

  /** Renews old statuses, and disconnects peers without a handshake. */
  tick(): void {
    const now = this.#parts.now()
    for (const [peer, contact] of this.#contacts) {
      if (contact.wrong || contact.status !== null) continue
      // When two dials cross, both ends may take the other for the dialler.
      if (contact.reported === '' && now - contact.connectedAt > HANDSHAKE_MS / 4) void this.ask(peer)
      if (now - contact.connectedAt <= HANDSHAKE_MS) continue
      contact.wrong = true
      this.#parts.disconnect(peer, 'no handshake')
    }
    this.#renew(now)
    this.#notify([...this.#behind], PUSHED_TO)
  }

  /**
   * Asks peers for a new status. While gossip brings blocks and finality advances, it asks only one at a time, because
   * a peer that misses either asks by itself.
   */
  #renew(now: number): void {
    const isCalm = now - this.#gossipAt <= STATUS_INTERVAL_MS
    if (isCalm && now - this.#renewedAt <= STATUS_INTERVAL_MS) return
    const age = ({ heardAt, askedAt }: Contact): number => now - Math.max(heardAt, askedAt)
    const due = [...this.#contacts]
      .filter(([, contact]) => !contact.wrong && !contact.asking && age(contact) > STATUS_INTERVAL_MS)
      .sort(([, a], [, b]) => age(b) - age(a))
    for (const [peer] of isCalm ? due.slice(0, 1) : due) {
      this.#renewedAt = now
      void this.ask(peer)
    }
  }

  /**
   * Sends our status to peers whose last status had less work: to a few now, and to more with each tick. The more
   * blocks were `reverted`, the more peers get it. After a partition, a whole side is still on the old branch.
   */
  push(reverted = 0): void {
    const { work } = this.#parts.ownStatus().head
    const behind = [...this.#contacts].flatMap(([peer, { status }]) =>
      status && status.head.work < work ? [peer] : [],
    )
    for (const peer of sample(behind, PUSHED_TO * Math.max(1, reverted), Math.random)) this.#behind.add(peer)
    this.#notify([...this.#behind], PUSHED_TO)
  }

  /** Sends our status to light peers when it has changed: they receive no gossip. */
  lead(): void {
    const light = [...this.#contacts].filter(([, { status }]) => isLight(status))
    if (light.length === 0) return
    const news = newsOf(this.#parts.ownStatus())
    this.#notify(light.flatMap(([peer, { reported }]) => (reported === news ? [] : [peer])))
  }

  /** Exchanges statuses with up to `most` of these peers. It skips those that were asked within `PUSH_INTERVAL_MS`. */
  #notify(peers: readonly PeerId[], most = peers.length): void {
    const now = this.#parts.now()
    const isDue = ({ asking, wrong, askedAt }: Contact): boolean =>
      !asking && !wrong && now - askedAt >= PUSH_INTERVAL_MS
    const due = peers.filter(peer => isDue(required(this.#contacts.get(peer), 'the contact with', peer)))
    for (const peer of due.slice(0, most)) void this.ask(peer)
  }
}

/** Returns a key that changes whenever the head or the justified checkpoint does. */
const newsOf = ({ head, justified }: Status): string => head.hash + justified.hash

/** True when the peer keeps headers only. */
export const isLight = (status: Status | null): boolean => status?.capabilities.includes(LIGHT) ?? false
