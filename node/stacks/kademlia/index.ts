// The kademlia stack, after CasperLabs' specification. Nodes find each other with a Kademlia table, call each other
// with gRPC, announce blocks and deploys (transactions) by hash, and fetch missing blocks along the DAG.

import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { announcedAddress } from '../../../runtime/wire/addresses.ts'
import { Wire } from '../../../runtime/wire/wire.ts'
import { blockHash, type Checkpoint, headerOfBlock } from '../../chain/index.ts'
import { sweepDelayOf } from '../../gossip/announce-delay.ts'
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
import { newCredentials } from '../../tls/certificate.ts'
import { Handshakes } from '../../tls/handshake.ts'
import { checkSize } from '../limits.ts'
import { networkKeyOf } from '../network-key.ts'
import type { StackOptions } from '../options.ts'
import { MessageRates } from '../rates.ts'
import { Traffic } from '../traffic.ts'
import type { Caller } from './callers.ts'
import { Deploys } from './deploys.ts'
import { Discovery } from './discovery.ts'
import { NodeIdentity } from './identity.ts'
import { peerRates } from './limits.ts'
import { type PeerLink, PeerLinks } from './peer-links.ts'
import { gossipService } from './protocol/services.ts'
import { newsOptions, Relays } from './relays.ts'
import { Requests } from './requests.ts'
import { RpcServer } from './rpc/server.ts'
import { addServices } from './services.ts'
import { BlockFetch } from './sync/block-fetch.ts'
import { DagServer } from './sync/dag-server.ts'
import { Downloader } from './sync/downloader.ts'
import { withFreshBlocks } from './sync/fresh-blocks.ts'
import { Synchronizer } from './sync/synchronizer.ts'
import { meterOf } from './traffic.ts'
import { Votes } from './votes.ts'

/** The largest request lists the ids of a whole pool. */
const MAX_REQUEST_BYTES = 512 * 1_024

/** Creates the stack with a new certificate. It does not listen before `start`. */
export async function createKademliaStack(options: StackOptions<'kademlia'>): Promise<Stack> {
  const { keys, listen, announce, nat } = options.config
  const key = networkKeyOf(keys.network)
  const id = peerIdFromPrivateKey(key).toString()
  const credentials = await newCredentials('p256')
  const host = announce ?? listen.host
  const identity = new NodeIdentity(credentials, id, keys.network, options.genesisHash, host, nat === 'inside')
  return new KademliaStack(id, options, identity, new Handshakes('p256', credentials, 'h2'))
}

/** Parts of the stack that `start` creates. */
interface Parts {
  readonly events: StackEvents
  readonly discovery: Discovery
  readonly relays: Relays
  readonly deploys: Deploys
  readonly votes: Votes
  readonly downloader: Downloader
  readonly synchronizer: Synchronizer
}

class KademliaStack implements Stack {
  readonly name = 'kademlia'
  readonly id: PeerId
  readonly #options: StackOptions<'kademlia'>
  readonly #identity: NodeIdentity
  readonly #server: RpcServer<Caller>
  readonly #links: PeerLinks
  readonly #traffic = new Traffic()
  readonly #rates: MessageRates<keyof typeof peerRates>
  readonly #requests: Requests
  #parts: Parts | undefined

  constructor(id: PeerId, options: StackOptions<'kademlia'>, identity: NodeIdentity, handshakes: Handshakes) {
    const { config, wrapTransport, onIdentified, deny = () => false, now = Date.now } = options
    const meter = meterOf(this.#traffic)
    this.id = id
    this.#options = options
    this.#identity = identity
    this.#rates = new MessageRates(peerRates, now, peer => this.#parts?.events.onMisbehaviour(peer, 'message-flood'))
    // An unidentified caller is not limited: it is disconnected after ten seconds.
    const admits = ({ contact }: Caller) => contact === null || this.#rates.take('call', contact.peer)
    this.#server = new RpcServer(MAX_REQUEST_BYTES, meter, admits)
    this.#requests = new Requests(config.genesis.maxBlockBytes, identity.sender, this.#traffic)
    this.#links = new PeerLinks({
      wire: new Wire({ listen: config.listen, defences: config.defences, wrapTransport, onIdentified }),
      handshakes,
      identity,
      server: this.#server,
      limits: config.network.limits,
      configured: new Map(
        [...config.network.bootstrap, ...config.network.static].map(({ peerId, addresses }) => [peerId, addresses]),
      ),
      deny,
      meter,
      now,
    })
  }

  addresses(): string[] {
    return [announcedAddress(this.#options.config, this.#links.port)]
  }

  async start(events: StackEvents, stackView: StackView): Promise<void> {
    const parts = this.#createParts(events, stackView)
    const { discovery, downloader, synchronizer, relays } = parts
    this.#parts = parts
    await this.#links.start({
      onLinked: link => {
        events.onConnected(infoOf(link))
        discovery.linked(link)
        synchronizer.linked(link)
      },
      onUnlinked: (link, reason) => {
        const { peer } = link.contact
        discovery.unlinked(link)
        downloader.gone(peer)
        relays.gone(peer)
        events.onDisconnected(infoOf(link), reason)
      },
    })
    downloader.start()
    synchronizer.start()
    discovery.start()
  }

  async stop(): Promise<void> {
    this.#parts?.discovery.stop()
    this.#parts?.synchronizer.stop()
    this.#parts?.downloader.stop()
    await this.#links.stop()
    this.#server.stop()
  }

  async connect(peer: PeerAddress, options: RequestOptions): Promise<void> {
    if (peer.id === this.id) throw new RequestFailed('closed', 'a node cannot connect to itself')
    await this.#links.connect(peer, options)
  }

  async disconnect(peer: PeerId, reason: string): Promise<void> {
    this.#links.drop(peer, reason)
  }

  async publish(topic: Topic, bytes: Uint8Array): Promise<number> {
    checkSize(topic, bytes, this.#options.config.genesis.maxBlockBytes)
    const parts = this.#parts
    if (parts === undefined) return 0
    if (topic === 'transaction') return await parts.deploys.publish(bytes)
    if (topic === 'vote') return await parts.votes.publish(bytes)
    return await this.#announce(parts.relays, blockHash(headerOfBlock(bytes).message), [])
  }

  async *request(peer: PeerId, method: Method, bytes: Uint8Array, options: RequestOptions): AsyncGenerator<Uint8Array> {
    const link = this.#links.get(peer)
    if (link === undefined) throw new RequestFailed('closed', 'the peer is not connected')
    yield* this.#requests.ask(link, method, bytes, options, offence =>
      this.#parts?.events.onMisbehaviour(peer, offence),
    )
  }

  peers(): PeerInfo[] {
    return this.#links.all().map(infoOf)
  }

  mesh(): PeerId[] {
    return this.#parts?.discovery.neighbours.map(({ contact }) => contact.peer) ?? []
  }

  /** Returns no records, because this stack finds addresses with Lookup. */
  records() {
    return []
  }

  traffic() {
    return this.#traffic.totals()
  }

  progress() {
    return this.#parts?.synchronizer.progress ?? { state: 'idle' as const, target: 0, checked: 0 }
  }

  checkClaim(peer: PeerId, head: Checkpoint, isBetter: boolean): void {
    const link = this.#links.get(peer)
    if (link !== undefined) void this.#parts?.synchronizer.checkClaim(link, head, isBetter)
  }

  resumeSync(): void {
    this.#parts?.synchronizer.resume()
  }

  #announce(relays: Relays, hash: string, holders: readonly PeerId[]): Promise<number> {
    const request = { sender: this.#identity.sender, blockHashes: [Buffer.from(hash, 'hex')] }
    return relays.spread(hash, holders, ({ channel }) => channel.call(gossipService.NewBlocks, request, newsOptions))
  }

  #createParts(events: StackEvents, nodeView: StackView): Parts {
    const stackView = withFreshBlocks(nodeView)
    const { config, genesisHash, now = Date.now, rng = Math.random } = this.#options
    const { network, genesis } = config
    const { sender } = this.#identity
    const links = this.#links
    const discovery = new Discovery({
      self: this.id,
      identity: this.#identity,
      links,
      bootstrap: network.bootstrap.map(({ peerId, addresses }) => ({ id: peerId, addresses })),
      bucketSize: network.kademlia.bucketSize,
      wanted: network.limits.outbound,
      lookups: network.discovery.exchange,
      events,
      now,
      rng,
    })
    const relays = new Relays({
      sweepDelayMs: sweepDelayOf(config.defences, () => this.peers()),
      relay: { factor: network.kademlia.relayFactor, saturation: network.kademlia.relaySaturation },
      neighbours: () => discovery.neighbours,
      rng,
      onLie: (peer, lie) => events.onMisbehaviour(peer, lie),
    })
    const relay = (hash: string, holders: readonly PeerId[]) => void this.#announce(relays, hash, holders)
    const deploys = new Deploys({ links, relays, stackView, events, sender, genesisHash, now })
    const votes = new Votes({ relays, events, sender })
    const fetch = new BlockFetch({ sender, genesisHash, maxBlockBytes: genesis.maxBlockBytes, stackView })
    const downloader = new Downloader({ links, fetch, stackView, events, now, rng, relay })
    const producers = new Set(genesis.validators.map(({ publicKey }) => publicKey))
    const synchronizer = new Synchronizer({
      links,
      fetch,
      downloader,
      stackView,
      sender,
      producers,
      events,
      rng,
      relay,
    })
    addServices(this.#server, {
      links,
      discovery,
      identity: this.#identity,
      dagServer: new DagServer(stackView, genesisHash, hash => deploys.isYoung(hash)),
      synchronizer,
      deploys,
      votes,
      relays,
      requests: this.#requests,
      hasBlock: hash => stackView.hasBlock(hash),
      events,
      rates: this.#rates,
    })
    return { events, discovery, relays, deploys, votes, downloader, synchronizer }
  }
}

const infoOf = ({ info, latencyMs }: PeerLink): PeerInfo => ({ ...info, latencyMs })
