// Finds peers in three ways, each of which is enough to join: the bootstrap list, lookups in the DHT, and signed
// records of other peers. It only reports addresses; node/peers decides which to dial.
import type { KadDHT } from '@libp2p/kad-dht'
import { acceptable } from '../../peers/exchange.ts'
import { SearchPace } from '../../peers/search-pace.ts'
import type { PeerAddress, PeerId, StackEvents } from '../../port/stack.ts'
import { receiveRecords } from '../address-record.ts'
import { MAX_ADDRESSES_PER_PEER } from '../limits.ts'
import type { ConnectionTable } from './connections.ts'
import { LOOKUP_PATHS } from './limits.ts'

const TICK_MS = 500
const WALK_TIMEOUT_MS = 5_000
const EXCHANGE_TIMEOUT_MS = 5_000
/** The most answers of one lookup. It queries only connected peers, so it finds no more than their tables contain. */
const MAX_WALK_ANSWERS = 32
const KEY_BYTES = 32

export interface DiscoveryInit {
  readonly self: PeerId
  readonly bootstrap: readonly PeerAddress[]
  readonly wanted: number
  readonly connections: ConnectionTable
  /** Null when the DHT is off. */
  readonly dht: KadDHT | null
  /** Requests address records from a peer; null when exchange is off. */
  readonly exchange: ((peer: PeerId, signal: AbortSignal) => AsyncIterable<Uint8Array>) | null
  readonly events: StackEvents
  readonly now: () => number
  readonly rng: () => number
}

type Search = 'dht' | 'exchange'

export class Discovery {
  readonly #init: DiscoveryInit
  readonly #paces: Record<Search, SearchPace> = { dht: new SearchPace(), exchange: new SearchPace() }
  readonly #running = new Set<Search>()
  readonly #abort = new AbortController()
  #timer: NodeJS.Timeout | null = null

  constructor(init: DiscoveryInit) {
    this.#init = init
  }

  start(): void {
    const { bootstrap, events, self } = this.#init
    const others = bootstrap.filter(peer => peer.id !== self)
    if (others.length > 0) events.onDiscovered(others, 'bootstrap')
    this.#timer = setInterval(() => this.#tick(), TICK_MS)
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer)
    this.#abort.abort()
  }

  /** Searches soon if the node wants more peers, because a new peer may know others. */
  connected(peer: PeerId): void {
    if (this.#init.connections.size > this.#init.wanted) return
    const soon = this.#init.now() + TICK_MS
    for (const pace of Object.values(this.#paces)) pace.hasten(soon, peer)
  }

  #tick(): void {
    const { connections, dht, exchange } = this.#init
    if (connections.size === 0) return
    if (dht !== null) this.#searchIfDue('dht', signal => this.#walk(dht, signal))
    if (exchange !== null) this.#searchIfDue('exchange', signal => this.#exchange(exchange, signal))
  }

  #searchIfDue(search: Search, work: (signal: AbortSignal) => Promise<void>): void {
    const { connections, wanted, now, rng } = this.#init
    if (this.#running.has(search) || !this.#paces[search].due(now(), connections.size < wanted, rng)) return
    this.#running.add(search)
    const timeout = search === 'dht' ? WALK_TIMEOUT_MS : EXCHANGE_TIMEOUT_MS
    work(AbortSignal.any([this.#abort.signal, AbortSignal.timeout(timeout)]))
      .catch(() => undefined) // A later search replaces one that fails.
      .finally(() => this.#running.delete(search))
  }

  /**
   * Looks up the peers closest to a random key. Queries only connected peers: the gater refuses the dials of the DHT.
   */
  async #walk(dht: KadDHT, signal: AbortSignal): Promise<void> {
    const key = Uint8Array.from({ length: KEY_BYTES }, () => Math.floor(this.#init.rng() * 256))
    let answers = 0
    const paths = new Set<number>()
    for await (const event of dht.getClosestPeers(key, { signal })) {
      if (event.name !== 'PEER_RESPONSE') continue
      const closer = event.closer.map(peer => ({
        id: peer.id.toString(),
        addresses: peer.multiaddrs.slice(0, MAX_ADDRESSES_PER_PEER).map(address => address.toString()),
      }))
      const valid = acceptable(closer, this.#init.self)
      if (valid.length > 0) this.#init.events.onDiscovered(valid, 'dht', event.from.toString())
      // The peers' tables overlap, and each answer makes both ends decode up to 20 records of their peer store.
      if (paths.add(event.path.index).size === LOOKUP_PATHS || ++answers === MAX_WALK_ANSWERS) return
    }
  }

  async #exchange(request: NonNullable<DiscoveryInit['exchange']>, signal: AbortSignal): Promise<void> {
    const { connections, rng, events } = this.#init
    const ids = connections.ids()
    const peer = ids[Math.floor(rng() * ids.length)]
    if (peer === undefined) return
    await receiveRecords(request(peer, signal), peer, this.#init.self, events)
  }
}
