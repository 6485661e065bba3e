// Carries the connections between clients, so that link rules apply to them without namespaces. A client dials a relay
// on its own host. The relay connects to the sidecar of the peer, which connects to the peer's client:
//
//   client -> relay =(link rules of both nodes)=> sidecar of the peer -> client
//   service -> relay =(link rules of the service)=> endpoint of the node

import { once } from 'node:events'
import { connect, createServer, type Server, type Socket } from 'node:net'
import { type Duplex, PassThrough, pipeline } from 'node:stream'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { readExactly } from '../../../foundation/net/read-exactly.ts'
import { required } from '../../../foundation/required.ts'
import type { LinkRows } from '../../../runtime/links/link-rows.ts'
import { type LinkTransport, linkTransport } from '../../../runtime/links/transport.ts'
import { hostComponent } from '../../../runtime/wire/addresses.ts'
import { type RawConnection, Wire } from '../../../runtime/wire/wire.ts'
import type { ClientPeer } from '../../observer/chain-api.ts'
import { type ClientConnections, notListening } from './connections.ts'

/** The first bytes of a connection between sidecars are the name of the one that dialled, filled up with zeros. */
const GREETING_BYTES = 80
/** This many bytes are buffered before the peer is reached, which is enough for the first message of a handshake. */
const MAX_EARLY_BYTES = 65_536
/**
 * This limits the connections of one client to one relay. A client has one to each peer, plus old ones that have not
 * ended yet.
 */
const MAX_CONNECTIONS = 32
const MAX_SERVICE_CONNECTIONS = 1_024
const CONNECT_EVERY_MS = 100

type PeerNode = Pick<SidecarConfig['nodes'][number], 'name' | 'peerId' | 'host' | 'p2p'>

export interface RelaysParts {
  readonly config: Pick<SidecarConfig, 'name' | 'client' | 'service'>
  /** Returns the nodes that the testnet has now. */
  readonly nodes: () => readonly PeerNode[]
  /** Where the sidecars of peers connect. */
  readonly listen: { readonly host: string; readonly p2p: number }
  readonly links: LinkRows
  /** This is called when a connection between clients was opened or closed. */
  readonly onChange: () => void
  /** While this returns true, a peer waits for the client to listen. It must return false within a time limit. */
  readonly isStarting: () => boolean
}

export class ClientRelays implements ClientConnections {
  readonly #parts: RelaysParts
  readonly #wire: Wire
  readonly #transports: LinkTransport
  /** A service has no peers: it only dials, and reaches the endpoints of its nodes without their sidecars. */
  readonly #isService: boolean
  readonly #servers: Server[] = []
  readonly #open = new Set<Duplex>()
  readonly #connections = new Set<ClientPeer>()
  /** This has the identity of each peer, by the port at which the client sees that peer. */
  readonly #peerAt = new Map<number, string>()
  readonly #opened = Promise.withResolvers<void>()
  #dialFailure: string | undefined
  #acceptFailure: string | undefined
  #hasDialled = false
  #wasReached = false

  constructor(parts: RelaysParts) {
    this.#parts = parts
    const transports = linkTransport(parts.links)
    this.#transports = transports
    this.#isService = parts.config.service !== undefined
    this.#wire = new Wire({
      listen: parts.listen,
      wrapTransport: factory => transports.wrap(factory),
      onIdentified: (connection, peer) => transports.identify(connection, peer),
    })
  }

  async start(): Promise<void> {
    if (!this.#isService) await this.#wire.listen(connection => void this.#accept(connection))
    for (const { node, host, port } of this.#routes()) {
      if (!node) continue
      const server = createServer({ noDelay: true }, socket => void this.#dial(socket, node))
      server.maxConnections = this.#isService ? MAX_SERVICE_CONNECTIONS : MAX_CONNECTIONS
      this.#peerAt.set(port, node.peerId)
      server.listen(port, host)
      await once(server, 'listening')
      this.#servers.push(server)
    }
  }

  /** Returns the address of each relay, with the node to which it leads. */
  #routes(): { readonly host: string; readonly port: number; readonly node: PeerNode | undefined }[] {
    const { client, service } = this.#parts.config
    if (!service) return client.dials.map(({ peer, ...address }) => ({ ...address, node: this.#peerNamed(peer) }))
    return service.relays.map(({ node: name, port, to }) => {
      const { peerId } = required(
        service.uses.find(used => used.name === name),
        'the used node',
        name,
      )
      return { host: client.host, port, node: { name, peerId, host: to.host, p2p: to.port } }
    })
  }

  open(): void {
    this.#opened.resolve()
  }

  get hasTraffic(): boolean {
    return !this.#isService && (this.#hasDialled || this.#wasReached)
  }

  /**
   * Returns the peer at an address. Only the port counts: the one that the client dialled, or the one from which it was
   * dialled.
   */
  peerAt(address: string): string | undefined {
    return this.#peerAt.get(Number(/(?::|\/tcp\/)(\d+)(?:\/|$)/.exec(address)?.[1]))
  }

  get dialFailure(): string | undefined {
    if (this.#isService) return undefined
    const isIdle = !this.#hasDialled && this.#servers.length > 0
    return this.#acceptFailure ?? (isIdle ? 'its client has not dialled any of its peers yet' : this.#dialFailure)
  }

  /** Returns the oldest connection to each peer. */
  get connections(): readonly ClientPeer[] | undefined {
    if (this.#isService) return undefined
    const byPeer = new Map([...this.#connections].reverse().map(connection => [connection.id, connection]))
    return [...byPeer.values()]
  }

  async stop(): Promise<void> {
    for (const server of this.#servers) server.close()
    for (const stream of this.#open) stream.destroy()
    this.#transports.stop()
    await this.#wire.close()
  }

  #peerNamed(name: string): PeerNode | undefined {
    const { config, nodes } = this.#parts
    return name === config.name ? undefined : nodes().find(node => node.name === name)
  }

  /** Handles a connection with which the client dials a peer. */
  async #dial(socket: Socket, peer: PeerNode): Promise<void> {
    const { config } = this.#parts
    this.#hasDialled = true
    const gaveUp = new AbortController()
    this.#open.add(socket.on('error', () => {}).once('close', () => this.#open.delete(socket)))
    const giveUp = (): void => gaveUp.abort(new Error('the client gave up'))
    // Reading is what notices that the client closed the connection.
    const sent = socket.pipe(new PassThrough({ highWaterMark: MAX_EARLY_BYTES }))
    if (!this.#isService) socket.once('end', giveUp)
    socket.once('close', giveUp)
    try {
      const stream = await this.#greet(peer, config.name, gaveUp.signal)
      this.#dialFailure = undefined
      socket.off('end', giveUp)
      this.#join(sent, stream, socket, { id: peer.peerId, address: peer.host, direction: 'outbound' })
    } catch (error) {
      this.#dialFailure = `${peer.name}: ${(error as Error).message}`
      if (this.#isService && !socket.destroyed) socket.resetAndDestroy()
      else socket.destroy()
    }
  }

  /** Connects to the sidecar of a peer, or to the endpoint that a service uses. */
  async #greet({ peerId, host, p2p }: PeerNode, text: string, signal: AbortSignal): Promise<Duplex> {
    if (!this.#isService) await this.#opened.promise
    const connection = await this.#wire.dial(`${hostComponent(host)}/tcp/${p2p}`, signal)
    connection.identify(peerId)
    if (this.#isService) return connection.stream
    const greeting = Buffer.alloc(GREETING_BYTES)
    greeting.write(text)
    connection.stream.write(greeting)
    return connection.stream
  }

  /** Handles a connection that the sidecar of a peer passes on from its client. */
  async #accept({ stream, identify }: RawConnection): Promise<void> {
    stream.on('error', () => {})
    const peer = this.#peerNamed((await greetingOf(stream)) ?? '')
    if (!peer) return void stream.destroy()
    identify(peer.peerId)
    let socket = await this.#reachClient(peer, stream)
    await this.#opened.promise
    // The sidecar may have started the client again meanwhile.
    if (socket?.destroyed) socket = await this.#reachClient(peer, stream)
    if (socket) this.#join(stream, socket, stream, { id: peer.peerId, address: peer.host, direction: 'inbound' })
    else stream.destroy()
  }

  /** Connects to the client for a peer. Returns undefined when the client does not listen, or the peer has given up. */
  async #reachClient(peer: PeerNode, stream: Duplex): Promise<Socket | undefined> {
    const { host, p2p } = this.#parts.config.client
    while (!stream.destroyed) {
      const isStarting = this.#parts.isStarting()
      // All peers reach the client from one address. That is 127.0.0.1, because clients limit the number of connections
      // from any other address.
      const socket = connect({ host, port: p2p, localAddress: '127.0.0.1', noDelay: true }).on('error', () => {})
      try {
        await once(socket, 'connect')
        this.#acceptFailure = undefined
        this.#wasReached = true
        const port = socket.localPort
        if (port === undefined) return socket
        this.#peerAt.set(port, peer.peerId)
        return socket.once('close', () => this.#peerAt.delete(port))
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ECONNREFUSED') break
        this.#acceptFailure = notListening({ host, p2p })
        if (!isStarting) break
        await pause(CONNECT_EVERY_MS)
      }
    }
    return undefined
  }

  /**
   * Carries bytes both ways between `to` and `other`. The bytes of `to` are read from `from`, which may be a buffer in
   * front of it.
   */
  #join(from: Duplex, other: Duplex, to: Duplex, peer: ClientPeer): void {
    const { onChange } = this.#parts
    const ends = [other, to]
    for (const end of ends) this.#open.add(end)
    this.#connections.add(peer)
    onChange()
    const forget = (): void => {
      if (this.#connections.delete(peer)) onChange()
    }
    // The connection is forgotten when either direction ends. If a client drops its peer during a partition, the peer
    // does not learn of it, and the other direction stays open.
    for (const end of ends) end.once('end', forget)
    pipeline(from, other, to, () => {
      for (const end of ends) {
        this.#open.delete(end)
        end.destroy()
      }
      forget()
    })
  }
}

/** Reads the text of the greeting. Resolves with undefined if the connection ends first. */
const greetingOf = (stream: Duplex): Promise<string | undefined> =>
  readExactly(stream, GREETING_BYTES).then(
    bytes => bytes.toString('utf8').replace(/\0+$/, ''),
    () => undefined,
  )
