// The websocket stack, in which every node floods JSON messages to all its peers. This class implements the `Stack`
// interface of node/port/stack.ts. The methods from `startNode` to `announceBlock` are the network's own operations, on
// which that interface is built.
import type { PrivateKey } from '@libp2p/interface'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { sample } from '../../../foundation/math/random.ts'
import { announcedAddress, withoutPeer } from '../../../runtime/wire/addresses.ts'
import { SearchPace } from '../../peers/search-pace.ts'
import {
  type BlockForm,
  type Method,
  type PeerAddress,
  type PeerId,
  type PeerInfo,
  type ProtocolBytes,
  RequestFailed,
  type RequestOptions,
  type Stack,
  type StackEvents,
  type StackView,
  type Topic,
  topics,
} from '../../port/stack.ts'
import type { Credentials } from '../../tls/certificate.ts'
import { openRecord, receiveRecords, sealRecord } from '../address-record.ts'
import { PING_INTERVAL_MS } from '../keep-alive.ts'
import { checkSize, MAX_ADDRESSES_PER_PEER, MAX_RECORD_BYTES, strayCost } from '../limits.ts'
import type { StackOptions } from '../options.ts'
import { MessageRates } from '../rates.ts'
import { type Announcement, headOf, isAnnouncement, topicOf } from './announcements.ts'
import { type Parcel, parcelOf } from './channel.ts'
import { Connections } from './connections.ts'
import { Flooding } from './flooding.ts'
import { peerRates } from './limits.ts'
import { bytesOf, decodeMessage, type Message, MessageError, textOf } from './messages.ts'
import { answerIn, trafficLabelOf } from './methods.ts'
import type { Peer } from './peer.ts'
import { type Version, versionOf } from './version.ts'

/** How often the node checks whether a search for peers is due. */
const SEARCH_TICK_MS = 500
const SEARCH_TIMEOUT_MS = 5_000
const CONNECT_TIMEOUT_MS = 10_000

const lanes = { block: 'block', transaction: 'transaction', vote: 'consensus' } as const
const relayParcel = (bytes: Uint8Array) => parcelOf({ type: 'COMPACT_RELAY', data: textOf(bytes) })

export class WebsocketNode implements Stack {
  readonly name = 'websocket'
  readonly id: PeerId
  readonly #options: StackOptions<'websocket'>
  readonly #key: PrivateKey
  readonly #credentials: Credentials
  readonly #now: () => number
  readonly #rng: () => number
  readonly #dialling = new Map<PeerId, Promise<void>>()
  readonly #rates: MessageRates<keyof typeof peerRates>
  readonly #pace = new SearchPace()
  readonly #timers: NodeJS.Timeout[] = []
  #events!: StackEvents
  #connections!: Connections
  #flooding!: Flooding
  #addresses: readonly string[] = []
  /** Our signed address record; null for a light node. */
  #record: Uint8Array | null = null

  constructor(key: PrivateKey, options: StackOptions<'websocket'>, credentials: Credentials) {
    this.id = peerIdFromPrivateKey(key).toString()
    this.#key = key
    this.#options = options
    this.#credentials = credentials
    this.#now = options.now ?? Date.now
    this.#rng = options.rng ?? Math.random
    this.#rates = new MessageRates(peerRates, this.#now, peer => this.#events.onMisbehaviour(peer, 'message-flood'))
  }

  /** Listens on the port (0: any free one) and starts to manage connections. A light node does not listen. */
  async startNode(port: number): Promise<void> {
    const { config } = this.#options
    const listening = await this.#connections.open(config.role === 'light' ? null : port)
    if (listening !== null) {
      this.#addresses = [announcedAddress(config, listening)]
      this.#record = await sealRecord(this.#key, this.#addresses)
    }
    this.#timers.push(setInterval(() => this.managePeerConnections(), PING_INTERVAL_MS))
    if (config.network.discovery.exchange) this.#timers.push(setInterval(() => this.#search(), SEARCH_TICK_MS))
  }

  /**
   * Dials an address such as `/ip4/10.0.0.1/tcp/4001`; a suffix `/p2p/ID` names the expected peer. Resolves to the
   * peer's id.
   */
  async connectToPeer(address: string, signal = AbortSignal.timeout(CONNECT_TIMEOUT_MS)): Promise<PeerId> {
    const expected = /\/p2p\/([^/]+)$/.exec(address)?.[1]
    return await this.#connections.dial(withoutPeer(address), signal, expected)
  }

  /** Requests addresses from a random peer and reports them to the node, which decides which to dial (node/peers). */
  async discoverPeers(): Promise<void> {
    const [peer] = sample(this.#connections.all(), 1, this.#rng)
    if (peer === undefined) return
    const answer = this.request(peer.id, 'peers', new Uint8Array(0), { timeoutMs: SEARCH_TIMEOUT_MS })
    await receiveRecords(answer, peer.id, this.id, this.#events)
  }

  /**
   * Sends to all peers that subscribe to the topic, except the holders. Returns the number of peers that took it at
   * once. With `bytes`, the object in the message, a large block is sent compactly to peers that support it.
   */
  broadcastMessage(message: Announcement, holders: ReadonlySet<PeerId> = new Set(), bytes?: Uint8Array): number {
    const topic = topicOf(message.type)
    let whole: Parcel | undefined
    const parcelFor = ({ id, agreement }: Peer) => {
      const compact =
        topic === 'block' && agreement.takesCompactBlocks && bytes && this.#flooding.relay.compact(bytes, id)
      if (compact) return this.#counted('compact', relayParcel(compact))
      whole ??= parcelOf(message)
      return topic === 'block' ? this.#counted('whole', whole) : whole
    }
    return this.#connections
      .all()
      .filter(peer => peer.agreement.topics.has(topic) && !holders.has(peer.id))
      .filter(peer => peer.channel.send(lanes[topic], parcelFor(peer))).length
  }

  /** Dispatches a peer's message. @throws MessageError if a connected peer must not send this message. */
  handleIncomingMessage(message: Message, from: PeerId): void {
    const peer = this.#connections.get(from)
    if (peer === undefined) return
    const answer = answerIn(message)
    if (answer !== null) {
      const bytes = answer.frames.reduce((sum, { length }) => sum + length, 0)
      if (!peer.requestClient.onAnswer(answer)) this.#rates.take('stray', from, strayCost(bytes))
    } else if (isAnnouncement(message)) this.#flooding.receive(message, from)
    else if (message.type === 'COMPACT_RELAY' && this.#options.config.role !== 'light')
      this.#flooding.receiveCompact(message.data, from)
    else if (this.#rates.take('control', from)) this.#handleControlOrRequest(message, peer)
  }

  /**
   * Closes dead links, and compares chains with peers that missed messages because they were slow. It runs every
   * second.
   */
  managePeerConnections(): void {
    const onTime = this.#connections.checkPeers()
    if (!onTime) this.syncBlockchain()
    for (const peer of this.#connections.all()) if (peer.channel.takeLost() > 0) this.#events.onMissed?.(peer.id)
  }

  /** Makes the node compare its chain with every peer's, and download missing blocks (node/sync). */
  syncBlockchain(): void {
    for (const { id } of this.#connections.all()) this.#events.onMissed?.(id)
  }

  /** Floods an encoded block. Resolves to the number of peers that took it at once. */
  async announceBlock(block: Uint8Array): Promise<number> {
    return this.#flooding.publish('block', block)
  }

  async start(events: StackEvents, stackView: StackView): Promise<void> {
    const { config, genesisHash } = this.#options
    this.#events = events
    this.#connections = new Connections({
      self: this.id,
      options: this.#options,
      credentials: this.#credentials,
      events,
      version: () => versionOf(config.role, genesisHash, this.#record),
      onConnected: (peer, version) => this.#connected(peer, version),
      onDisconnected: (peer, reason) => {
        this.#flooding.relay.lost(peer.id)
        events.onDisconnected(peer.info, reason)
        this.#reportMesh()
      },
      onText: (peer, text) => this.#read(peer, text),
      onControlFrame: peer => this.#rates.take('control', peer.id),
    })
    this.#flooding = new Flooding({
      maxBlockBytes: config.genesis.maxBlockBytes,
      events,
      spread: (message, holders, bytes) => this.broadcastMessage(message, holders, bytes),
      send: (to, bytes) =>
        this.#connections.get(to)?.channel.send('block', this.#counted('missing', relayParcel(bytes))),
      pooled: () => stackView.pooled(),
      now: this.#now,
      rates: this.#rates,
    })
    await this.startNode(config.listen.p2p)
    const known = config.network.bootstrap.map(peer => ({ id: peer.peerId, addresses: peer.addresses }))
    const others = known.filter(peer => peer.id !== this.id)
    if (others.length > 0) events.onDiscovered(others, 'bootstrap')
  }

  async stop(): Promise<void> {
    for (const timer of this.#timers) clearInterval(timer)
    await this.#connections?.close()
  }

  connect(peer: PeerAddress, options: RequestOptions): Promise<void> {
    if (this.#connections.get(peer.id) !== undefined) return Promise.resolve()
    const dial = () => this.#dial(peer, options).finally(() => this.#dialling.delete(peer.id))
    return this.#dialling.getOrInsertComputed(peer.id, dial)
  }

  async disconnect(id: PeerId, reason: string): Promise<void> {
    const peer = this.#connections.get(id)
    if (peer !== undefined) await this.#connections.disconnect(peer, reason)
  }

  async publish(topic: Topic, bytes: Uint8Array): Promise<number> {
    checkSize(topic, bytes, this.#options.config.genesis.maxBlockBytes)
    return topic === 'block' ? await this.announceBlock(bytes) : this.#flooding.publish(topic, bytes)
  }

  async *request(
    id: PeerId,
    method: Method,
    bytes: Uint8Array,
    options: RequestOptions,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const peer = this.#connections.get(id)
    if (peer === undefined) throw new RequestFailed('closed', 'the peer is not connected')
    if (!peer.agreement.methods.has(method)) throw new RequestFailed('refused', `the peer does not serve ${method}`)
    yield* peer.requestClient.ask(method, bytes, options)
  }

  addresses(): readonly string[] {
    return this.#addresses
  }

  peers(): PeerInfo[] {
    return this.#connections.all().map(({ info }) => info)
  }

  mesh(topic: Topic): PeerId[] {
    const listeners = this.#connections.all().filter(peer => peer.agreement.topics.has(topic))
    return listeners.map(({ id }) => id)
  }

  records(): { id: PeerId; bytes: Uint8Array }[] {
    return this.#connections.all().flatMap(({ id, record }) => (record === null ? [] : [{ id, bytes: record }]))
  }

  traffic(): ProtocolBytes[] {
    return this.#connections.traffic.totals()
  }

  async #dial(peer: PeerAddress, { timeoutMs, signal: callerSignal }: RequestOptions): Promise<void> {
    const deadline = AbortSignal.timeout(timeoutMs)
    const signal = callerSignal === undefined ? deadline : AbortSignal.any([deadline, callerSignal])
    let failure = new Error('the peer has no address')
    for (const address of peer.addresses.slice(0, MAX_ADDRESSES_PER_PEER)) {
      try {
        await this.connectToPeer(`${withoutPeer(address)}/p2p/${peer.id}`, signal)
        return
      } catch (error) {
        // A simultaneous dial by the peer may have succeeded.
        if (this.#connections.get(peer.id) !== undefined) return
        failure = error as Error
      }
    }
    if (deadline.aborted) throw new RequestFailed('timeout', `no connection in ${timeoutMs} ms`)
    throw new RequestFailed('closed', failure.message)
  }

  #connected(peer: Peer, { record }: Version): void {
    this.#events.onConnected(peer.info)
    this.#reportMesh()
    this.#pace.hasten(this.#now() + SEARCH_TICK_MS, peer.info.id)
    if (record !== undefined) void this.#learnRecord(peer, record)
  }

  /** Verifies a peer's address record, and stores it for the node's answers to `peers`. */
  async #learnRecord(peer: Peer, text: string): Promise<void> {
    try {
      const bytes = bytesOf(text, MAX_RECORD_BYTES)
      const address = await openRecord(bytes)
      if (address?.id !== peer.id) throw new MessageError('malformed', 'the record belongs to another peer')
      peer.record = bytes
      this.#events.onDiscovered([address], 'exchange', peer.id)
    } catch {
      this.#events.onMisbehaviour(peer.id, 'invalid-record')
    }
  }

  #search(): void {
    const { size } = this.#connections
    const eager = size < this.#options.config.network.limits.outbound
    // A later search replaces one that fails.
    if (size > 0 && this.#pace.due(this.#now(), eager, this.#rng)) this.discoverPeers().catch(() => undefined)
  }

  #handleControlOrRequest(message: Message, peer: Peer): void {
    switch (message.type) {
      case 'PING':
        peer.send({ type: 'PONG', nonce: message.nonce })
        break
      case 'PONG':
        peer.onPong(message.nonce)
        break
      case 'SYNC_CREDIT':
        peer.requestServer.credit(message.request, message.bytes)
        break
      case 'BLOCK_REQUEST':
      case 'TRANSACTION_REQUEST':
      case 'MEMPOOL_SYNC':
      case 'PEER_DISCOVERY':
      case 'SYNC_REQUEST':
        // Sending an answer fails only when the peer has disconnected.
        peer.requestServer.answer(message).catch(() => undefined)
        break
      default:
        throw new MessageError('malformed', `${message.type} is not expected on this connection`)
    }
  }

  /** Decodes and dispatches a peer's message, unless it is a duplicate. An invalid message ends the connection. */
  #read(peer: Peer, text: Buffer): void {
    const head = headOf(text)
    if (head !== null && this.#flooding.repeats(head.topic, head.id, peer.id)) {
      this.#connections.traffic.count('gossip', 'in', text.length)
      return
    }
    try {
      const message = decodeMessage(text)
      this.#connections.traffic.count(trafficLabelOf(message), 'in', text.length)
      this.handleIncomingMessage(message, peer.id)
    } catch (error) {
      if (!(error instanceof MessageError)) throw error
      this.#events.onMisbehaviour(peer.id, `${error.code}-frame`)
      this.#connections.abort(peer, 'broken message')
    }
  }

  /** Reports the size of a block message to the metrics, and returns the message. */
  #counted(form: BlockForm, parcel: Parcel): Parcel {
    this.#events.onBlockSent?.(form, parcel.text.length)
    return parcel
  }

  #reportMesh(): void {
    for (const topic of topics) this.#events.onMesh(topic, this.mesh(topic))
  }
}
