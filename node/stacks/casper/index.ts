// The casper stack, modelled on casper-node: one-way connections over mutual TLS to every other node. A peer is
// *symmetric*, and counts as connected, once both directions are open. Votes are broadcast, and everything else is
// gossiped by *infection*: a node offers an item until a few peers have taken it as new (gossip/infection.ts).

import type { PrivateKey } from '@libp2p/interface'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { required } from '../../../foundation/required.ts'
import { fromHex } from '../../chain/index.ts'
import { sweepDelayOf } from '../../gossip/announce-delay.ts'
import type { InfectionOptions } from '../../gossip/infection.ts'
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
  topics,
} from '../../port/stack.ts'
import { sealRecord } from '../address-record.ts'
import { PING_INTERVAL_MS } from '../keep-alive.ts'
import { checkSize, methodLimits, topicLimits } from '../limits.ts'
import { networkKeyOf } from '../network-key.ts'
import type { StackOptions } from '../options.ts'
import { Traffic } from '../traffic.ts'
import { AddressGossip } from './address-gossip.ts'
import type { ChannelOptions } from './channel.ts'
import { Conversation } from './conversation.ts'
import { Endpoint } from './endpoint.ts'
import { Gossip } from './gossip.ts'
import { Heartbeat } from './heartbeat.ts'
import { itemKinds } from './items.ts'
import { laneLimits, laneLimitsOf } from './limits.ts'
import { infoOf, Peers, type SymmetricPeer } from './peers.ts'
import { trafficLabelOf } from './traffic.ts'

export type CasperStackOptions = StackOptions<'casper'>

/**
 * The times follow casper-node's configuration, but are shorter, because this stack detects dead links within seconds.
 */
const infection: Omit<InfectionOptions, 'infectionTarget' | 'saturation'> = {
  answerTimeoutMs: 10_000,
  fetchTimeoutMs: 5_000,
  judgeTimeoutMs: 60_000,
  finishedEntryMs: 60_000,
}

/** Creates the stack, which does not listen before `start`. */
export async function createCasperStack(options: CasperStackOptions): Promise<Stack> {
  const { config } = options
  const key = networkKeyOf(config.keys.network)
  const self = peerIdFromPrivateKey(key).toString()
  const traffic = new Traffic()
  const { maxBlockBytes } = config.genesis
  const channel: ChannelOptions = {
    maxBytes: laneLimits(maxBlockBytes),
    room: laneLimitsOf(maxBlockBytes),
    onTraffic: (message, direction, bytes) => traffic.count(trafficLabelOf(message), direction, bytes),
  }
  return new CasperStack(self, options, key, await Endpoint.create({ stack: options, self, channel }), traffic)
}

class CasperStack implements Stack {
  readonly name = 'casper'
  readonly id: PeerId
  readonly #options: CasperStackOptions
  readonly #key: PrivateKey
  readonly #endpoint: Endpoint
  readonly #traffic: Traffic
  readonly #now: () => number
  readonly #peers: Peers
  readonly #heartbeat: Heartbeat
  readonly #conversations = new Map<PeerId, Conversation>()
  #events: StackEvents | undefined
  #gossip: Gossip | undefined
  #addressGossip: AddressGossip | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(id: PeerId, options: CasperStackOptions, key: PrivateKey, endpoint: Endpoint, traffic: Traffic) {
    this.id = id
    this.#options = options
    this.#key = key
    this.#endpoint = endpoint
    this.#traffic = traffic
    this.#now = options.now ?? Date.now
    this.#heartbeat = new Heartbeat(this.#now)
    this.#peers = new Peers({
      self: id,
      dial: (peer, signal) => endpoint.dial(peer, signal),
      limits: options.config.network.limits,
      deny: options.deny ?? (() => false),
      now: this.#now,
      onSymmetric: peer => this.#joined(peer),
      onLost: (peer, reason) => this.#lost(peer, reason),
      onOffence: (peer, offence) => this.#events?.onMisbehaviour(peer, offence),
    })
  }

  addresses(): string[] {
    return this.#endpoint.address === undefined ? [] : [this.#endpoint.address]
  }

  async start(events: StackEvents, stackView: StackView): Promise<void> {
    const { config, genesisHash, rng = Math.random } = this.#options
    this.#events = events
    this.#addressGossip = new AddressGossip({
      self: this.id,
      announce: () => void this.#announce(),
      isConnected: peer => this.#peers.get(peer) !== undefined,
      events: {
        onMisbehaviour: (peer, offence) => events.onMisbehaviour(peer, offence),
        onDiscovered: (found, source, from) => {
          for (const peer of found) this.#peers.learn(peer)
          events.onDiscovered(found, source, from)
        },
      },
      now: this.#now,
      rng,
    })
    this.#gossip = new Gossip({
      infection: {
        ...infection,
        ...config.network.casper,
      },
      sweepDelayMs: sweepDelayOf(config.defences, () => this.peers()),
      genesis: fromHex(genesisHash),
      maxBytes: topicLimits(config.genesis.maxBlockBytes),
      events,
      stackView,
      send: (peer, lane, message) => this.#peers.get(peer)?.outgoing.send(lane, message) ?? false,
      askTransactions: (peer, block, places) => this.#conversation(peer).askTransactions(block, places),
      onAddress: (record, from) => this.#started.addressGossip.onAddress(record, from),
      now: this.#now,
      rng,
    })
    const bootstrap = config.network.bootstrap.map(peer => ({ id: peer.peerId, addresses: peer.addresses }))
    for (const peer of bootstrap) this.#peers.learn(peer)
    await this.#endpoint.listen(introduced => this.#peers.accept(introduced))
    this.#timer = setInterval(() => this.#tick(), PING_INTERVAL_MS)
    const others = bootstrap.filter(peer => peer.id !== this.id)
    if (others.length > 0) events.onDiscovered(others, 'bootstrap')
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer)
    this.#peers.stop()
    await this.#endpoint.close()
  }

  connect(peer: PeerAddress, options: RequestOptions): Promise<void> {
    return this.#peers.connect(peer, options)
  }

  async disconnect(peer: PeerId, reason: string): Promise<void> {
    this.#peers.drop(peer, reason)
  }

  /** Votes are broadcast if that reaches every known node, and gossiped otherwise. */
  async publish(topic: Topic, bytes: Uint8Array): Promise<number> {
    checkSize(topic, bytes, this.#options.config.genesis.maxBlockBytes)
    const { gossip, addressGossip } = this.#started
    if (topic !== 'vote' || !addressGossip.isComplete) return gossip.publish(topic, bytes)
    const message = { kind: 'Broadcast', item: itemKinds.indexOf(topic), content: bytes } as const
    return this.#peers.symmetric().filter(({ outgoing }) => outgoing.send('consensus', message)).length
  }

  async *request(peer: PeerId, method: Method, bytes: Uint8Array, options: RequestOptions): AsyncGenerator<Uint8Array> {
    yield* this.#conversation(peer).ask(method, bytes, options)
  }

  peers(): PeerInfo[] {
    return this.#peers.symmetric().map(infoOf)
  }

  /** Items of any topic are offered to any peer. */
  mesh(_topic: Topic): PeerId[] {
    return this.#peers.symmetric().map(({ id }) => id)
  }

  /** Returns no records, because this stack gossips addresses and peers do not request them. */
  records(): [] {
    return []
  }

  traffic() {
    return this.#traffic.totals()
  }

  blockImported(): void {
    this.#gossip?.resume()
  }

  /** The parts that `start` creates. */
  get #started() {
    return {
      events: required(this.#events, 'the listener of the started stack'),
      gossip: required(this.#gossip, 'the gossip of the started stack'),
      addressGossip: required(this.#addressGossip, 'the address gossip of the started stack'),
    }
  }

  #conversation(peer: PeerId): Conversation {
    const conversation = this.#conversations.get(peer)
    if (conversation === undefined) throw new RequestFailed('closed', 'the peer is not connected')
    return conversation
  }

  #joined(peer: SymmetricPeer): void {
    const { events, gossip, addressGossip } = this.#started
    const conversation = new Conversation({
      peer,
      limits: methodLimits(this.#options.config.genesis.maxBlockBytes),
      events,
      gossip,
      heartbeat: this.#heartbeat,
    })
    this.#conversations.set(peer.id, conversation)
    this.#heartbeat.begin(peer)
    events.onConnected(infoOf(peer))
    gossip.joined(peer.id)
    addressGossip.joined()
    this.#reportMesh()
    peer.incoming.listen(message => conversation.onMessage(message))
  }

  #lost(peer: SymmetricPeer, reason: string): void {
    this.#conversations.delete(peer.id)
    this.#heartbeat.end(peer.id)
    this.#started.gossip.gone(peer.id)
    this.#started.events.onDisconnected(infoOf(peer), reason)
    this.#reportMesh()
  }

  #reportMesh(): void {
    for (const topic of topics) this.#started.events.onMesh(topic, this.mesh(topic))
  }

  #tick(): void {
    for (const peer of this.#heartbeat.tick(this.#peers.symmetric())) this.#peers.drop(peer.id, 'dead link')
    this.#peers.tick()
    this.#started.gossip.tick()
    if (this.#options.config.network.discovery.exchange) this.#started.addressGossip.tick()
  }

  async #announce(): Promise<void> {
    this.#started.gossip.publish('address', await sealRecord(this.#key, this.addresses()))
  }
}
