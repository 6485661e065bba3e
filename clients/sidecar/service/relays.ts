// Carries the connections of a service to its nodes where it has no namespace, so that link rows apply to them:
//
//   service -> relay =(link rows of the service)=> endpoint of the node
import { once } from 'node:events'
import { createServer, type Server, type Socket } from 'node:net'
import { PassThrough, pipeline } from 'node:stream'
import type { ServiceConfig, SidecarConfig } from '../../../api/sidecar-config.ts'
import type { LinkRows } from '../../../runtime/links/link-rows.ts'
import { linkTransport } from '../../../runtime/links/transport.ts'
import { hostComponent } from '../../../runtime/wire/addresses.ts'
import { Wire } from '../../../runtime/wire/wire.ts'
import type { ClientConnections } from '../connections.ts'

/** The most connections to one port of a node. Further ones are closed immediately. */
const MAX_CONNECTIONS = 1_024
/** What a service may send before its node is reached. */
const MAX_EARLY_BYTES = 65_536

type Relay = ServiceConfig['relays'][number]

export class ServiceRelays implements ClientConnections {
  readonly hasTraffic = false
  readonly connections = undefined
  readonly dialFailure = undefined
  readonly #config: SidecarConfig
  readonly #links: LinkRows
  readonly #servers: Server[] = []
  readonly #sockets = new Set<Socket>()
  readonly #transports
  readonly #wire: Wire

  constructor(config: SidecarConfig, links: LinkRows) {
    this.#config = config
    this.#links = links
    this.#transports = linkTransport(links)
    this.#wire = new Wire({
      listen: config.listen,
      wrapTransport: factory => this.#transports.wrap(factory),
      onIdentified: (connection, peer) => this.#transports.identify(connection, peer),
    })
  }

  async start(): Promise<void> {
    const { client, service } = this.#config
    for (const relay of service!.relays) {
      const { peerId } = service!.uses.find(({ name }) => name === relay.node)!
      const server = createServer({ noDelay: true }, socket => void this.#carry(socket, relay, peerId))
      server.maxConnections = MAX_CONNECTIONS
      await once(server.listen(relay.port, client.host), 'listening')
      this.#servers.push(server)
    }
  }

  open(): void {}

  peerAt(): undefined {
    return undefined
  }

  /** Whether a fault drops the traffic with this node in either direction. */
  isCut({ peerId }: { readonly peerId: string }): boolean {
    return (['in', 'out'] as const).some(direction => this.#links.effect({ host: '', peerId }, direction).link.drop)
  }

  async stop(): Promise<void> {
    for (const server of this.#servers) server.close()
    for (const socket of this.#sockets) socket.destroy()
    this.#transports.stop()
  }

  async #carry(socket: Socket, { to }: Relay, peerId: string): Promise<void> {
    const gaveUp = new AbortController()
    this.#sockets.add(socket.on('error', () => {}))
    socket.once('close', () => {
      this.#sockets.delete(socket)
      gaveUp.abort(new Error('the service gave up'))
    })
    // Reading is what notices that the service closed the connection.
    const sent = socket.pipe(new PassThrough({ highWaterMark: MAX_EARLY_BYTES }))
    try {
      const { stream, identify } = await this.#wire.dial(`${hostComponent(to.host)}/tcp/${to.port}`, gaveUp.signal)
      identify(peerId)
      pipeline(sent, stream, socket, () => {
        stream.destroy()
        socket.destroy()
      })
    } catch {
      if (!socket.destroyed) socket.resetAndDestroy()
    }
  }
}
