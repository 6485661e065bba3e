// Finds nodes by lookups, as CasperLabs does: for our own id at every new peer, which finds our neighbours, and for
// artificial keys in ranges where the table has few nodes. The node decides which to dial; the table contains only
// connected nodes.
// A peer is *linked* when it is connected in both directions (peer-links.ts).

import { type Rng, sample } from '../../../foundation/math/random.ts'
import { required } from '../../../foundation/required.ts'
import { acceptable } from '../../peers/exchange.ts'
import { type Challenge, commonPrefix, KademliaTable, type NodeId } from '../../peers/kademlia-table.ts'
import { EAGER_INTERVAL_MS, SearchPace } from '../../peers/search-pace.ts'
import type { PeerAddress, PeerId, StackEvents } from '../../port/stack.ts'
import { addressOf, type Contact, contactOf, type NodeIdentity } from './identity.ts'
import type { PeerLink, PeerLinks } from './peer-links.ts'
import { kademliaService } from './protocol/services.ts'

const TICK_MS = 500
const CALL_MS = 5_000
const MAX_PING_BYTES = 1_024
/** The size limit of an answer with a full bucket of nodes. */
const MAX_LOOKUP_BYTES = 64 * 1_024

export interface DiscoveryInit {
  readonly self: PeerId
  readonly identity: NodeIdentity
  readonly links: PeerLinks
  readonly bootstrap: readonly PeerAddress[]
  /** Maximum number of nodes in a bucket and in an answer. */
  readonly bucketSize: number
  readonly wanted: number
  /** Whether to search for nodes. */
  readonly lookups: boolean
  readonly events: StackEvents
  readonly now: () => number
  readonly rng: Rng
}

export class Discovery {
  readonly #init: DiscoveryInit
  readonly #table: KademliaTable<Contact>
  readonly #pace = new SearchPace()
  #timer: NodeJS.Timeout | undefined

  constructor(init: DiscoveryInit) {
    this.#init = init
    this.#table = new KademliaTable(init.identity.id, init.bucketSize)
  }

  start(): void {
    const { bootstrap, events, lookups } = this.#init
    const others = bootstrap.filter(({ id }) => id !== this.#init.self)
    if (others.length > 0) events.onDiscovered(others, 'bootstrap')
    if (lookups) this.#timer = setInterval(() => this.#tick(), TICK_MS)
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  /** Adds a new peer to the table, and asks it for the nodes nearest to our own id. */
  linked(link: PeerLink): void {
    const challenge = this.#table.seen(link.contact)
    if (challenge !== undefined) void this.#settle(challenge)
    const { events, lookups, identity, now } = this.#init
    if (link.info.direction === 'inbound') events.onDiscovered([addressOf(link.contact)], 'exchange', link.contact.peer)
    if (!lookups) return
    // This lookup counts as a search, so the next one waits for the usual interval.
    this.#pace.hasten(now() + EAGER_INTERVAL_MS, link.contact.peer)
    void this.#lookup(link, identity.id)
  }

  /**
   * Removes the peer from the table at once: it will have another id after a restart, and lookups must not return it.
   */
  unlinked({ contact }: PeerLink): void {
    if (this.#table.get(contact.id) === undefined) return
    this.#table.remove(contact.id)
    // Adds a linked peer that found the bucket full.
    const bucket = commonPrefix(this.#table.self, contact.id)
    const next = this.#init.links
      .all()
      .find(({ contact: { id } }) => commonPrefix(this.#table.self, id) === bucket && this.#table.get(id) === undefined)
    if (next !== undefined) this.#table.seen(next.contact)
  }

  /** Linked peers in the table, the nearest first. */
  get neighbours(): PeerLink[] {
    return this.#table.closest(this.#table.self).flatMap(({ peer }) => this.#init.links.get(peer) ?? [])
  }

  /** Answers a Lookup. */
  closest(id: NodeId, asker: PeerId): Contact[] {
    const { bucketSize } = this.#init
    return this.#table
      .closest(id, bucketSize + 1)
      .filter(({ peer }) => peer !== asker)
      .slice(0, bucketSize)
  }

  #tick(): void {
    const { links, wanted, now, rng } = this.#init
    const all = links.all()
    if (all.length === 0 || !this.#pace.due(now(), all.length < wanted, rng)) return
    void this.#lookup(required(sample(all, 1, rng)[0], 'a random peer'), this.#table.sparseKey(rng))
  }

  async #lookup({ channel, contact }: PeerLink, key: NodeId): Promise<void> {
    const { identity, events } = this.#init
    const request = { sender: identity.sender, id: Buffer.from(key, 'hex') }
    try {
      const options = { timeoutMs: CALL_MS, maxBytes: MAX_LOOKUP_BYTES }
      const { nodes } = await channel.call(kademliaService.Lookup, request, options)
      const listening = nodes.flatMap(node => contactOf(node) ?? []).filter(({ port }) => port > 0)
      const valid = acceptable(listening.map(addressOf), this.#init.self)
      if (valid.length > 0) events.onDiscovered(valid, 'dht', contact.peer)
    } catch {
      // A later lookup at another peer replaces one that fails.
    }
  }

  /** Pings the oldest node of a full bucket, which keeps its place if it answers. */
  async #settle(challenge: Challenge<Contact>): Promise<void> {
    const { identity, links } = this.#init
    const oldest = links.get(challenge.oldest.peer)
    const options = { timeoutMs: CALL_MS, maxBytes: MAX_PING_BYTES }
    const alive = await oldest?.channel.call(kademliaService.Ping, identity.greeting(links.port), options).then(
      () => true,
      () => false,
    )
    this.#table.settle(challenge, alive ?? false)
  }
}
