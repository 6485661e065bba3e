// Links to peers. A gRPC connection carries calls in one direction only, so a node that calls us is called back. A link
// consists of both connections, and ends when either of them ends. A node that cannot be called back is not a peer.
import { status } from '@grpc/grpc-js'
import type { NetworkOf } from '../../../api/configs/node-config.ts'
import { isShared } from '../../../foundation/net/address-host.ts'
import { hostComponent } from '../../../runtime/wire/addresses.ts'
import type { RawConnection, Wire } from '../../../runtime/wire/wire.ts'
import { type PeerAddress, type PeerId, type PeerInfo, RequestFailed, type RequestOptions } from '../../port/stack.ts'
import type { Handshakes } from '../../tls/handshake.ts'
import { DEAD_AFTER_TICKS, PING_INTERVAL_MS, smoothedLatency, TickWatch } from '../keep-alive.ts'
import { INBOUND_SLACK, MAX_ADDRESSES_PER_PEER } from '../limits.ts'
import { type Caller, Callers } from './callers.ts'
import { type Contact, type NodeIdentity, nodeIdOf, verifiedContact } from './identity.ts'
import { kademliaService, type NodeMessage, type WithEndorsement, type WithSender } from './protocol/services.ts'
import { CallRefused } from './rpc/call-refused.ts'
import { Channel } from './rpc/channel.ts'
import type { CallMeter } from './rpc/meter.ts'
import type { RpcServer } from './rpc/server.ts'

/** Deadline for the connection back: the caller waits for it. */
const CALL_BACK_MS = 5_000
const MAX_PING_BYTES = 1_024
/** Ticks without a connection from the peer after which a link is dropped. */
const ONE_SIDED_TICKS = 5

export interface PeerLink {
  readonly contact: Contact
  readonly channel: Channel
  readonly info: Omit<PeerInfo, 'latencyMs'>
  latencyMs: number | null
  silentTicks: number
  oneSidedTicks: number
}

export interface PeerLinksInit {
  readonly wire: Wire
  readonly handshakes: Handshakes
  readonly identity: NodeIdentity
  readonly server: RpcServer<Caller>
  readonly limits: NetworkOf<'kademlia'>['limits']
  /** Addresses in the node's configuration. */
  readonly configured: ReadonlyMap<PeerId, readonly string[]>
  readonly deny: (peer: PeerId) => boolean
  readonly meter: CallMeter
  readonly now: () => number
}

export interface LinkEvents {
  onLinked(link: PeerLink): void
  onUnlinked(link: PeerLink, reason: string): void
}

export class PeerLinks {
  readonly callers: Callers
  readonly #init: PeerLinksInit
  readonly #links = new Map<PeerId, PeerLink>()
  readonly #dialling = new Map<PeerId, Promise<void>>()
  #events: LinkEvents | undefined
  #port = 0
  #timer: NodeJS.Timeout | undefined
  readonly #ticks = new TickWatch()

  constructor(init: PeerLinksInit) {
    this.#init = init
    this.callers = new Callers(init.identity.chainId, init.deny)
  }

  get port(): number {
    return this.#port
  }

  async start(events: LinkEvents): Promise<void> {
    this.#events = events
    this.#port = await this.#init.wire.listen(raw => void this.#accept(raw))
    this.#timer = setInterval(() => this.#tick(), PING_INTERVAL_MS)
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer)
    for (const peer of [...this.#links.keys()]) this.drop(peer, 'the node is stopping')
    this.callers.closeAll()
    await this.#init.wire.close()
  }

  get(peer: PeerId): PeerLink | undefined {
    return this.#links.get(peer)
  }

  all(): PeerLink[] {
    return [...this.#links.values()]
  }

  async connect({ id, addresses }: PeerAddress, options: RequestOptions): Promise<void> {
    if (this.#links.has(id)) return
    await (this.#dialling.get(id) ?? this.#dial(id, addresses, 'outbound', options))
  }

  drop(peer: PeerId, reason: string): void {
    const link = this.#links.get(peer)
    this.#links.delete(peer)
    link?.channel.close()
    for (const { socket } of this.callers.of(peer)) socket.destroy()
    if (link !== undefined) this.#events?.onUnlinked(link, reason)
  }

  /** Answers a Ping: verifies the caller and calls it back, which makes it a peer. Throws CallRefused. */
  async greet(
    request: WithSender & WithEndorsement,
    caller: Caller,
  ): Promise<WithEndorsement & { readonly callee: NodeMessage | null }> {
    const { identity, deny } = this.#init
    const contact = verifiedContact(request.sender, request.endorsement, caller.publicKey, identity.chainId)
    if (typeof contact === 'string') throw new CallRefused(status.UNAUTHENTICATED, `the sender is refused: ${contact}`)
    if (deny(contact.peer)) throw new CallRefused(status.PERMISSION_DENIED, 'the sender is banned')
    if (caller.contact === null)
      await this.#admit(caller, contact).catch(error => {
        this.callers.dismiss(caller)
        throw error
      })
    const { sender, endorsement } = identity.greeting(this.#port)
    return { callee: sender, endorsement }
  }

  /**
   * Records who the caller is, and dials it back unless it does not listen or we have dialled it. @throws CallRefused
   */
  async #admit(caller: Caller, contact: Contact): Promise<void> {
    const { peer, port } = contact
    // A peer that connects again has given up its older connections, even if we have not noticed their end.
    if (this.callers.of(peer).length > 0) this.drop(peer, 'replaced by a newer connection')
    if (port === 0) this.callers.admitClient()
    caller.contact = contact
    caller.raw.identify(peer)
    // If we have dialled the peer, this is its connection back.
    if (port === 0 || this.#links.has(peer) || this.#dialling.has(peer)) return
    this.#checkRoom(caller.raw.host)
    // The host that the peer calls from is dialled, and not the one that it claims. Otherwise a caller could make this
    // node dial any host.
    const addresses = [`${hostComponent(caller.raw.host)}/tcp/${port}`, ...(this.#init.configured.get(peer) ?? [])]
    try {
      await this.#dial(peer, addresses, 'inbound', { timeoutMs: CALL_BACK_MS })
    } catch (error) {
      throw new CallRefused(status.UNAVAILABLE, `cannot call you back: ${(error as Error).message}`)
    }
  }

  /** Throws CallRefused unless there is room for another inbound peer from this host. */
  #checkRoom(host: string): void {
    const { limits } = this.#init
    const inbound = this.all().filter(({ info }) => info.direction === 'inbound')
    const ofHost = inbound.filter(({ info }) => info.host === host).length
    if (inbound.length >= limits.inbound + INBOUND_SLACK || (ofHost >= limits.perHost && !isShared(host)))
      throw new CallRefused(status.RESOURCE_EXHAUSTED, 'no room for another peer')
  }

  async #accept(raw: RawConnection): Promise<void> {
    try {
      const { socket, publicKey } = await this.#init.handshakes.secure(raw.stream, 'server')
      const caller: Caller = { id: nodeIdOf(publicKey), publicKey, raw, socket, contact: null }
      if (this.callers.add(caller, () => this.#gone(caller))) this.#init.server.attach(socket, caller)
    } catch {
      // TLS failed and has closed the connection.
    }
  }

  #gone({ contact }: Caller): void {
    if (contact !== null && this.callers.of(contact.peer).length === 0) this.drop(contact.peer, 'closed by the peer')
  }

  #dial(peer: PeerId, addresses: readonly string[], direction: PeerInfo['direction'], options: RequestOptions) {
    const dial = this.#tryAll(peer, addresses, direction, options).finally(() => this.#dialling.delete(peer))
    this.#dialling.set(peer, dial)
    return dial
  }

  /** Dials the addresses in turn until one gives a link. @throws RequestFailed */
  async #tryAll(
    peer: PeerId,
    addresses: readonly string[],
    direction: PeerInfo['direction'],
    { timeoutMs, signal }: RequestOptions,
  ): Promise<void> {
    const timeout = AbortSignal.timeout(timeoutMs)
    const ended = signal === undefined ? timeout : AbortSignal.any([timeout, signal])
    let failure = new Error('the peer has no address')
    for (const address of addresses.slice(0, MAX_ADDRESSES_PER_PEER)) {
      try {
        return await this.#open(peer, address, direction, timeoutMs, ended)
      } catch (error) {
        failure = error as Error
      }
      if (ended.aborted) break
    }
    if (timeout.aborted) throw new RequestFailed('timeout', `no connection in ${timeoutMs} ms`)
    throw new RequestFailed('closed', failure.message)
  }

  /** Opens our connection to one address, verifies the peer's identity with a Ping, and adds the link. */
  async #open(
    peer: PeerId,
    address: string,
    direction: PeerInfo['direction'],
    timeoutMs: number,
    signal: AbortSignal,
  ): Promise<void> {
    const { wire, handshakes, identity, deny, meter, now } = this.#init
    const raw = await wire.dial(address, signal)
    const { socket, publicKey } = await handshakes.secure(raw.stream, 'client', signal)
    const channel = new Channel(socket, meter)
    try {
      const options = { timeoutMs, signal, maxBytes: MAX_PING_BYTES }
      const answer = await channel.call(kademliaService.Ping, identity.greeting(this.#port), options)
      const contact = verifiedContact(answer.callee, answer.endorsement, publicKey, identity.chainId)
      if (typeof contact === 'string') throw new Error(`the callee is refused: ${contact}`)
      if (contact.peer !== peer) throw new Error(`the address belongs to another peer, ${contact.peer}`)
      raw.identify(peer)
      if (deny(peer)) throw new Error('the peer is banned')
      const info = { id: peer, address: raw.address, host: raw.host, direction, connectedAt: now() }
      this.#add({ contact, channel, info, latencyMs: null, silentTicks: 0, oneSidedTicks: 0 })
    } catch (error) {
      channel.close()
      throw error
    }
  }

  #add(link: PeerLink): void {
    const { peer } = link.contact
    if (!link.channel.open) throw new Error('the peer closed the connection')
    this.#links.set(peer, link)
    link.channel.onClose(() => {
      if (this.#links.get(peer) === link) this.drop(peer, 'closed by the peer')
    })
    this.#ping(link)
    this.#events?.onLinked(link)
  }

  /** Drops the links that are silent or lack the peer's connection to us, and pings the others. */
  #tick(): void {
    const late = this.#ticks.isLate(performance.now())
    for (const [peer, link] of this.#links) {
      link.silentTicks = late || link.channel.takeReceived() ? 0 : link.silentTicks + 1
      link.oneSidedTicks = this.callers.of(peer).length > 0 ? 0 : link.oneSidedTicks + 1
      if (link.silentTicks > DEAD_AFTER_TICKS) this.drop(peer, 'dead link')
      else if (link.oneSidedTicks > ONE_SIDED_TICKS) this.drop(peer, 'the peer does not call back')
      else this.#ping(link)
    }
  }

  #ping(link: PeerLink): void {
    link.channel.ping().then(
      ms => {
        link.silentTicks = 0
        link.latencyMs = smoothedLatency(link.latencyMs, ms)
      },
      // `onClose` reports the end of the connection.
      () => undefined,
    )
  }
}
