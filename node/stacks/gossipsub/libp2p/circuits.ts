// Hole punching with libp2p's circuit relay v2 and DCUtR. Every full node is a relay for its peers. A relayed
// connection only arranges a direct one. It never counts as a peer, so gossip and requests cannot use it to bypass a
// network fault. See ADR 5.
import { circuitRelayServer, circuitRelayTransport, RELAY_V2_HOP_CODEC } from '@libp2p/circuit-relay-v2'
import type { Connection, Libp2p, PeerId as Libp2pPeerId, Transport } from '@libp2p/interface'
import { MAX_ROSTER } from '../../../../api/configs/node-config.ts'
import type { TransportFactory } from '../../../../runtime/wire/wire.ts'
import type { PeerId } from '../../../port/stack.ts'
import { PUNCH_TIMEOUT_MS, type Traversal } from '../../../port/stack.ts'
import { HoleOpener } from '../../../traversal/hole-opener.ts'
import type { GossipsubStackOptions } from '../options.ts'
import { dcutrService } from './dcutr.ts'

/** The time between attempts to reserve a slot at a relay. */
const RESERVE_RETRY_MS = 5_000
/** The most relayed connections at one time. The node's own limits on connections do not count them. */
const MAX_CIRCUITS = 32

const transportOptions = {
  // This filter hides all relays from the library's own search. Otherwise our attempt to reserve a slot would be merged
  // with one of the library's attempts, which is rejected.
  discoveryFilter: { has: () => true, add: () => {}, remove: () => {} },
  // No reservation may wait: the library empties its queue after each success.
  reservationConcurrency: MAX_ROSTER,
}

/** Members that are not in the library's interface, which reserves only at relays that it may dial by itself. */
interface CircuitTransport extends Transport {
  dial(address: Connection['remoteAddr'], options: { readonly signal: AbortSignal }): Promise<Connection>
  readonly reservationStore: { addRelay(relay: Libp2pPeerId, type: 'configured'): Promise<unknown> }
}

export class Circuits implements Traversal {
  /** A node behind NAT opens holes with this. It is undefined for a reachable node. */
  readonly #opener: HoleOpener | undefined
  /** Completes the punch that is in progress with a peer. */
  readonly #punching = new Map<PeerId, () => void>()
  #transport!: CircuitTransport
  #libp2p!: Libp2p

  readonly transport: TransportFactory = components => {
    this.#transport = circuitRelayTransport(transportOptions)(components) as CircuitTransport
    return this.#transport
  }

  readonly services = {
    relay: circuitRelayServer({ reservations: { maxReservations: MAX_ROSTER } }),
    dcutr: dcutrService({
      openHole: address => this.#opener?.open(address),
      onSynchronized: peer => this.#punching.get(peer)?.(),
    }),
  }

  constructor(options: GossipsubStackOptions) {
    this.#opener = options.config.nat === 'inside' ? new HoleOpener(options) : undefined
  }

  /** Attaches to the host that was built with `transport` and `services`. Call it before the host starts. */
  attach(libp2p: Libp2p): void {
    this.#libp2p = libp2p
    libp2p.addEventListener('connection:open', ({ detail: connection }) => {
      if (!connection.direct) this.#confine(connection)
    })
    libp2p.addEventListener('peer:identify', ({ detail: { connection, protocols } }) => {
      if (this.#opener && connection.direct && protocols.includes(RELAY_V2_HOP_CODEC)) this.#reserve(connection)
    })
  }

  /** Dials the peer through the relay, and resolves when DCUtR has made the peer dial us, which opens its NAT. */
  async punch(peer: PeerId, relay: PeerId, signal: AbortSignal): Promise<void> {
    const toRelay = this.#libp2p.getConnections().find(each => each.direct && each.remotePeer.toString() === relay)
    if (toRelay === undefined) throw new Error('the relay is not connected')
    const circuit = await this.#transport.dial(toRelay.remoteAddr.encapsulate(`/p2p-circuit/p2p/${peer}`), { signal })
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const fail = (): void => reject(new Error('the peer did not complete DCUtR'))
    this.#punching.set(peer, resolve)
    circuit.addEventListener('close', fail)
    signal.addEventListener('abort', fail)
    if (signal.aborted || circuit.status !== 'open') fail()
    try {
      await promise
    } finally {
      signal.removeEventListener('abort', fail)
      this.#punching.delete(peer)
      circuit.abort(new Error('the punch is over'))
    }
  }

  /**
   * Ends a relayed connection after `PUNCH_TIMEOUT_MS`. If its relay has set no limits on it, it ends immediately,
   * because libp2p would use it for gossip and requests.
   */
  #confine(circuit: Connection): void {
    const end = (): void => circuit.abort(new Error('a relayed connection is only for a hole punch'))
    const circuits = this.#libp2p.getConnections().filter(({ direct }) => !direct).length
    if (circuit.limits === undefined || circuits > MAX_CIRCUITS) end()
    else setTimeout(end, PUNCH_TIMEOUT_MS).unref()
  }

  /** Reserves a slot at a relay. The library renews the reservation while the connection lasts. */
  #reserve(toRelay: Connection): void {
    if (toRelay.status !== 'open') return
    this.#transport.reservationStore
      .addRelay(toRelay.remotePeer, 'configured')
      .catch(() => setTimeout(() => this.#reserve(toRelay), RESERVE_RETRY_MS).unref())
  }
}
