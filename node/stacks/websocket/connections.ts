// The connected peers: one connection per peer, opened by either end. Closes dead links and reports changes to
// the node.
import { isShared } from '../../../foundation/net/address-host.ts'
import { MAX_PENDING_INBOUND } from '../../../runtime/wire/handshakes.ts'
import { type RawConnection, Wire } from '../../../runtime/wire/wire.ts'
import type { PeerId, StackEvents } from '../../port/stack.ts'
import type { Credentials } from '../../tls/certificate.ts'
import { Handshakes } from '../../tls/handshake.ts'
import { TickWatch } from '../keep-alive.ts'
import { INBOUND_SLACK, methodLimits } from '../limits.ts'
import type { StackOptions } from '../options.ts'
import { replacesFirst } from '../second-connection.ts'
import { Traffic } from '../traffic.ts'
import { type IdentifiedConnection, IntroductionFailed, Introductions } from './introduction.ts'
import { INTRODUCTION_TIMEOUT_MS, maxMessageBytes } from './limits.ts'
import { Peer } from './peer.ts'
import { Upgrades } from './upgrade.ts'
import type { Version } from './version.ts'

export interface ConnectionsInit {
  readonly self: PeerId
  readonly options: StackOptions<'websocket'>
  readonly credentials: Credentials
  readonly events: StackEvents
  readonly version: () => Version
  readonly onConnected: (peer: Peer, version: Version) => void
  readonly onDisconnected: (peer: Peer, reason: string) => void
  readonly onText: (peer: Peer, text: Buffer) => void
  /** Called for a WebSocket ping, which the library has already answered, and for an unsolicited pong. */
  readonly onControlFrame: (peer: Peer) => void
}

export class Connections {
  readonly traffic = new Traffic()
  readonly #init: ConnectionsInit
  readonly #now: () => number
  readonly #peers = new Map<PeerId, Peer>()
  /** Inbound connections that are not peers yet. */
  readonly #arriving = new Set<RawConnection>()
  readonly #introductions: Introductions
  readonly #longestMessage: number
  readonly #stopped = new AbortController()
  #wire: Wire | null = null
  readonly #ticks = new TickWatch()

  constructor(init: ConnectionsInit) {
    const { options, credentials, version } = init
    this.#init = init
    this.#now = options.now ?? Date.now
    this.#longestMessage = maxMessageBytes(options.config.genesis.maxBlockBytes)
    this.#introductions = new Introductions({
      handshakes: new Handshakes('ed25519', credentials),
      upgrades: new Upgrades(this.#longestMessage),
      version,
      refuses: (peer, raw) => this.#refuses(peer, raw),
      onIntroduced: introduced => this.#opened(introduced),
    })
  }

  /** Prepares for dialling, and listens unless the port is null. Resolves to the port that it listens on. */
  async open(port: number | null): Promise<number | null> {
    const { config, wrapTransport, onIdentified } = this.#init.options
    this.#wire = new Wire({
      listen: { host: config.listen.host, p2p: port ?? 0 },
      defences: config.defences,
      wrapTransport,
      onIdentified,
    })
    return port === null ? null : await this.#wire.listen(raw => this.#accept(raw))
  }

  async close(): Promise<void> {
    this.#stopped.abort(new Error('the node is stopping'))
    for (const peer of this.all()) this.abort(peer, 'the node is stopping')
    await this.#wire?.close()
  }

  /** Resolves to the id of the peer at the address. Rejects when the connection fails or the peer is not `expected`. */
  async dial(address: string, signal: AbortSignal, expected?: PeerId): Promise<PeerId> {
    if (this.#wire === null) throw new Error('the node has not been started')
    const until = AbortSignal.any([signal, this.#stopped.signal])
    return await this.#introduce(await this.#wire.dial(address, until), until, expected)
  }

  get(id: PeerId): Peer | undefined {
    return this.#peers.get(id)
  }

  all(): Peer[] {
    return [...this.#peers.values()]
  }

  get size(): number {
    return this.#peers.size
  }

  /** Closes the connection with a reason for the peer. Resolves when it is closed. */
  async disconnect(peer: Peer, reason: string): Promise<void> {
    const closed = peer.close(reason)
    this.#ended(peer, reason)
    await closed
  }

  /** Ends the connection without a closing handshake. */
  abort(peer: Peer, reason: string): void {
    peer.abort()
    this.#ended(peer, reason)
  }

  /**
   * Sends PINGs, and disconnects peers that are dead or have stopped reading. Call it every PING_INTERVAL_MS. Returns
   * false if this process did not run since the last call.
   */
  checkPeers(): boolean {
    const late = this.#ticks.isLate(performance.now())
    for (const peer of this.all()) this.#checkPeer(peer, late)
    return !late
  }

  #checkPeer(peer: Peer, late: boolean): void {
    const beat = peer.heartbeat.tick(performance.now(), late)
    if (beat === 'dead') this.abort(peer, 'dead link')
    else if (peer.channel.isStalled && !late) this.abort(peer, 'too slow')
    else if (beat !== null) peer.send({ type: 'PING', nonce: beat })
  }

  #accept(raw: RawConnection): void {
    const crowded = this.#arriving.size >= MAX_PENDING_INBOUND || this.#isHostFull(raw.host, [...this.#arriving])
    if (crowded || this.#isFull(raw.host)) return void raw.stream.destroy()
    this.#arriving.add(raw)
    const until = AbortSignal.any([this.#stopped.signal, AbortSignal.timeout(INTRODUCTION_TIMEOUT_MS)])
    // Failures of unknown clients are not reported.
    this.#introduce(raw, until)
      .catch(() => undefined)
      .finally(() => this.#arriving.delete(raw))
  }

  /** Whether there is no room for another inbound peer from this host. */
  #isFull(host: string): boolean {
    const inbound = this.all().flatMap(({ info }) => (info.direction === 'inbound' ? [info] : []))
    const { limits } = this.#init.options.config.network
    return inbound.length >= limits.inbound + INBOUND_SLACK || this.#isHostFull(host, inbound)
  }

  #isHostFull(host: string, connections: readonly { readonly host: string }[]): boolean {
    const { perHost } = this.#init.options.config.network.limits
    return !isShared(host) && connections.filter(other => other.host === host).length >= perHost
  }

  /** Runs the handshakes of a raw connection (introduction.ts), and reports the peer if they fail through its fault. */
  async #introduce(raw: RawConnection, signal: AbortSignal, expected?: PeerId): Promise<PeerId> {
    try {
      return await this.#introductions.introduce(raw, signal, expected)
    } catch (error) {
      if (error instanceof IntroductionFailed && error.offence !== null)
        this.#init.events.onMisbehaviour(error.peer, error.offence)
      throw error
    }
  }

  /** Returns why an identified peer may not connect, or null if it may. */
  #refuses(id: PeerId, { direction, host }: RawConnection): string | null {
    const { self, options } = this.#init
    if (id === self) return 'a node cannot connect to itself'
    if (options.deny?.(id)) return 'banned'
    const first = this.#peers.get(id)
    // Peers that connected at the same time may have taken the last free places.
    if (first === undefined) return direction === 'inbound' && this.#isFull(host) ? 'no room for another peer' : null
    if (replacesFirst(self, id, first, direction, this.#now())) return null
    return 'another connection was made at the same time'
  }

  /** Makes a peer of a connection whose handshakes have succeeded. It replaces an earlier connection to that peer. */
  #opened({ raw, socket, peer: id, version, agreement }: IdentifiedConnection): void {
    const { options, events, onConnected, onText, onControlFrame } = this.#init
    const first = this.#peers.get(id)
    if (first !== undefined) this.abort(first, 'replaced by a newer connection')
    const peer = new Peer({
      id,
      raw,
      socket,
      agreement,
      limits: methodLimits(options.config.genesis.maxBlockBytes),
      longestMessage: this.#longestMessage,
      events,
      traffic: this.traffic,
      now: this.#now,
    })
    this.#peers.set(id, peer)
    socket.on('message', (text: Buffer) => onText(peer, text))
    for (const frame of ['ping', 'pong'] as const) socket.on(frame, () => onControlFrame(peer))
    socket.on('error', (error: NodeJS.ErrnoException) => {
      // These codes mean that a frame breaks RFC 6455; other errors are the network's.
      if (!error.code?.startsWith('WS_ERR_')) return
      const oversized = error.code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH'
      events.onMisbehaviour(id, oversized ? 'oversized-frame' : 'malformed-frame')
    })
    socket.on('close', () => this.#ended(peer, 'closed by the peer'))
    onConnected(peer, version)
    // Measures the latency at once: the node chooses between peers by it.
    this.#checkPeer(peer, false)
  }

  #ended(peer: Peer, reason: string): void {
    if (this.#peers.get(peer.id) !== peer) return
    this.#peers.delete(peer.id)
    peer.ended(reason)
    this.#init.onDisconnected(peer, reason)
  }
}
