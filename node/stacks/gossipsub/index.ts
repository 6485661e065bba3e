// The gossipsub stack: implements the interface of node/port/stack.ts with libp2p 3.

import { peerIdFromPrivateKey, peerIdFromString } from '@libp2p/peer-id'
import { multiaddr } from '@multiformats/multiaddr'
import { withoutNatMark } from '../../../api/configs/nat-address.ts'
import type { CompactRelay } from '../../gossip/compact/relay.ts'
import { acceptable } from '../../peers/exchange.ts'
import {
  type Method,
  type PeerAddress,
  type PeerId,
  type PeerInfo,
  RequestFailed,
  type RequestOptions,
  type Stack,
  type StackEvents,
  type StackView,
  type Topic,
} from '../../port/stack.ts'
import { checkSize, MAX_ADDRESSES_PER_PEER, methodLimits } from '../limits.ts'
import { networkKeyOf } from '../network-key.ts'
import { MessageRates } from '../rates.ts'
import { relayCompactly } from './compact.ts'
import { ConnectionTable } from './connections.ts'
import { Discovery } from './discovery.ts'
import { connectionGater } from './libp2p/gater.ts'
import { createHost, type Host } from './libp2p/host.ts'
import { meterLookups, meterStreams } from './libp2p/meter.ts'
import { peerRates } from './limits.ts'
import { Liveness } from './liveness.ts'
import { type GossipsubStackOptions, protocolNames } from './options.ts'
import { RecordTable } from './records.ts'
import { ask, serveStream } from './requests.ts'
import { GossipRouter, messageId } from './router.ts'
import { appScoreOf, scoreThresholds } from './scoring.ts'

/** The time between checks of gossip scores and streams. */
const REVIEW_INTERVAL_MS = 2_000
/** Identify and both gossip streams take a few round trips. A connection without them after this is closed. */
const STREAMS_READY_MS = 15_000
const EXCHANGE_TIMEOUT_MS = 5_000

/**
 * Creates the stack, which does not listen before `start`. Throws if the configuration's key is not an ed25519 seed.
 */
export async function createGossipsubStack(options: GossipsubStackOptions): Promise<Stack> {
  const privateKey = networkKeyOf(options.config.keys.network)
  const now = options.now ?? Date.now
  const id = peerIdFromPrivateKey(privateKey).toString()
  const connections = new ConnectionTable(id, now)
  const dialling = new Map<PeerId, Promise<void>>()
  const appScore = (peer: PeerId) => appScoreOf(options.scoreOf?.(peer) ?? 0)
  const names = protocolNames(options.genesisHash)
  const gater = connectionGater({
    connections,
    limits: options.config.network.limits,
    defences: options.config.defences,
    deny: options.deny ?? (() => false),
    identified: options.onIdentified ?? (() => {}),
    dialling,
  })
  const host = await createHost(options, privateKey, names, gater, appScore)
  return new GossipsubStack(id, options, host, connections, dialling, appScore)
}

class GossipsubStack implements Stack {
  readonly name = 'gossipsub'
  readonly id: PeerId
  readonly #options: GossipsubStackOptions
  readonly #host: Host
  readonly #connections: ConnectionTable
  readonly #dialling: Map<PeerId, Promise<void>>
  readonly #appScore: (peer: PeerId) => number
  readonly #names: ReturnType<typeof protocolNames>
  readonly #limits: ReturnType<typeof methodLimits>
  readonly #rates: MessageRates<keyof typeof peerRates>
  readonly #router: GossipRouter
  readonly #records = new RecordTable()
  readonly #now: () => number
  #events: StackEvents | null = null
  #liveness: Liveness | null = null
  #discovery: Discovery | null = null
  #review: NodeJS.Timeout | null = null

  constructor(
    id: PeerId,
    options: GossipsubStackOptions,
    host: Host,
    connections: ConnectionTable,
    dialling: Map<PeerId, Promise<void>>,
    appScore: (peer: PeerId) => number,
  ) {
    this.id = id
    this.#options = options
    this.#host = host
    this.#connections = connections
    this.#dialling = dialling
    this.#appScore = appScore
    this.#now = options.now ?? Date.now
    this.#names = protocolNames(options.genesisHash)
    this.#limits = methodLimits(options.config.genesis.maxBlockBytes)
    this.#rates = new MessageRates(peerRates, this.#now, peer => this.#events?.onMisbehaviour(peer, 'message-flood'))
    this.#router = new GossipRouter({
      router: host.router,
      names: this.#names,
      config: options.config,
      connections,
      rates: this.#rates,
      onBroken: (peer, offence) => {
        this.#events?.onMisbehaviour(peer, offence)
        connections.abort(peer, 'broken gossip framing')
      },
    })
  }

  get traversal() {
    return this.#host.traversal
  }

  addresses(): string[] {
    return this.#host.libp2p.getMultiaddrs().map(address => address.toString())
  }

  async start(events: StackEvents, stackView: StackView): Promise<void> {
    const { libp2p, dht } = this.#host
    this.#events = events
    const relay = this.#options.config.role === 'light' ? null : this.#createRelay(events, stackView)
    this.#connections.listen({
      onConnected: peer => events.onConnected(peer),
      onDisconnected: (peer, reason) => {
        this.#router.lost(peer.id)
        relay?.lost(peer.id)
        events.onDisconnected(peer, reason)
      },
    })
    this.#records.listen(
      libp2p,
      peer => this.#connections.get(peer) !== null,
      peer => events.onDiscovered(acceptable([peer], this.id), 'exchange', peer.id),
    )
    this.#liveness = new Liveness({
      libp2p,
      protocol: this.#names.ping,
      connections: this.#connections,
      onAbuse: peer => events.onMisbehaviour(peer, 'ping-flood'),
    })
    if (dht !== null) meterLookups(dht, this.#rates)
    libp2p.addEventListener('connection:open', event => {
      meterStreams(event.detail, this.#rates)
      // A relayed connection is not a peer (circuits.ts).
      if (!event.detail.direct) return
      this.#connections.opened(event.detail)
      this.#liveness?.opened(event.detail)
      this.#discovery?.connected(event.detail.remotePeer.toString())
    })
    await serveStream(libp2p, this.#names.method, this.#limits, events)
    await this.#liveness.start()
    await libp2p.start()
    this.#router.start(events)
    this.#discovery = this.#createDiscovery(events)
    this.#discovery.start()
    this.#review = setInterval(() => this.#reviewPeers(events), REVIEW_INTERVAL_MS)
  }

  async stop(): Promise<void> {
    if (this.#review !== null) clearInterval(this.#review)
    this.#discovery?.stop()
    this.#liveness?.stop()
    await this.#host.libp2p.stop()
  }

  connect(peer: PeerAddress, options: RequestOptions): Promise<void> {
    if (this.#connections.get(peer.id) !== null) return Promise.resolve()
    const dial = () => this.#dial(peer, options).finally(() => this.#dialling.delete(peer.id))
    return this.#dialling.getOrInsertComputed(peer.id, dial)
  }

  async #dial(peer: PeerAddress, options: RequestOptions): Promise<void> {
    const timeout = AbortSignal.timeout(options.timeoutMs)
    const signal = options.signal === undefined ? timeout : AbortSignal.any([timeout, options.signal])
    // The gater checks `dialling`, which `connect` sets after this function has yielded.
    await Promise.resolve()
    try {
      const addresses = peer.addresses.slice(0, MAX_ADDRESSES_PER_PEER).map(address => withPeer(address, peer.id))
      await this.#host.libp2p.dial(addresses, { signal })
    } catch (error) {
      // A simultaneous dial by the peer may have succeeded.
      if (this.#connections.get(peer.id) !== null) return
      if (timeout.aborted) throw new RequestFailed('timeout', `no connection in ${options.timeoutMs} ms`)
      throw new RequestFailed('closed', (error as Error).message)
    }
  }

  disconnect(peer: PeerId, reason: string): Promise<void> {
    return this.#connections.close(peer, reason)
  }

  async publish(topic: Topic, bytes: Uint8Array): Promise<number> {
    checkSize(topic, bytes, this.#options.config.genesis.maxBlockBytes)
    return await this.#router.publish(topic, bytes)
  }

  request(peer: PeerId, method: Method, bytes: Uint8Array, options: RequestOptions): AsyncIterable<Uint8Array> {
    const connection = this.#connections.get(peer)
    if (connection === null) return failed(new RequestFailed('closed', 'the peer is not connected'))
    return ask(connection, this.#names.method(method), this.#limits[method], bytes, options, offence =>
      this.#events?.onMisbehaviour(peer, offence),
    )
  }

  peers(): PeerInfo[] {
    return this.#connections.infos()
  }

  mesh(topic: Topic): PeerId[] {
    return this.#router.mesh(topic)
  }

  routingScore(peer: PeerId): number {
    return this.#router.score(peer)
  }

  traffic() {
    return this.#host.traffic.totals()
  }

  records() {
    return this.#records.all()
  }

  #createRelay(events: StackEvents, stackView: StackView): CompactRelay {
    return relayCompactly(this.#host.router, this.#names, {
      maxBlockBytes: this.#options.config.genesis.maxBlockBytes,
      idOf: block => messageId(this.#names.topic('block'), block).toHex(),
      onSent: (form, bytes) => events.onBlockSent?.(form, bytes),
      pooled: () => stackView.pooled(),
      onMisbehaviour: (peer, offence) => events.onMisbehaviour(peer, offence),
      now: this.#now,
    })
  }

  #createDiscovery(events: StackEvents): Discovery {
    const { network } = this.#options.config
    const exchange = (peer: PeerId, signal: AbortSignal) =>
      this.request(peer, 'peers', new Uint8Array(0), { timeoutMs: EXCHANGE_TIMEOUT_MS, signal })
    return new Discovery({
      self: this.id,
      bootstrap: network.bootstrap.map(peer => ({ id: peer.peerId, addresses: peer.addresses })),
      wanted: network.limits.outbound,
      connections: this.#connections,
      dht: this.#host.dht,
      exchange: network.discovery.exchange ? exchange : null,
      events,
      now: this.#now,
      rng: this.#options.rng ?? Math.random,
    })
  }

  /** Reports peers that gossipsub ignores, and disconnects those without gossip streams. */
  #reviewPeers(events: StackEvents): void {
    for (const peer of this.#connections.infos()) {
      if (this.#router.score(peer.id) - this.#appScore(peer.id) < scoreThresholds.graylistThreshold) {
        events.onMisbehaviour(peer.id, 'gossip-graylisted')
      }
      if (this.#router.hasStreams(peer.id)) continue
      const connection = this.#connections.get(peer.id)
      if (this.#now() - peer.connectedAt > STREAMS_READY_MS) this.#connections.abort(peer.id, 'no gossip stream')
      else if (connection !== null) this.#router.reopen(connection)
    }
  }
}

/** Returns the address with the id that the peer must prove. */
function withPeer(address: string, peer: PeerId) {
  const bare = withoutNatMark(address).replace(/\/p2p\/[^/]+$/, '')
  return multiaddr(`${bare}/p2p/${peerIdFromString(peer)}`)
}

// biome-ignore lint/correctness/useYield: an answer that fails before its first frame
async function* failed(error: RequestFailed): AsyncGenerator<Uint8Array> {
  throw error
}
