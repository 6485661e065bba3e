// libp2p's WebSocket transport, with limits for its listener.
import type { Server } from 'node:net'
import { webSockets } from '@libp2p/websockets'
import type { ServerOptions, WebSocketServer } from 'ws'

/** The limit is high, because browsers send the cookies of all other servers on loopback. */
const MAX_HEADER_BYTES = 64 * 1024

export interface WebSocketLimits extends Pick<ServerOptions, 'maxPayload' | 'verifyClient'> {
  /** The most sockets, including those that have not finished their handshakes. */
  readonly maxSockets: number
}

/** Members of the listener that are not in libp2p's interface. No listener starts when an upgrade removes them. */
interface ListenerInternals {
  readonly server: Server
  readonly wsServer: WebSocketServer
}

export const guardedWebSockets =
  (limits: WebSocketLimits): ReturnType<typeof webSockets> =>
  components => {
    const transport = webSockets({ http: { maxHeaderSize: MAX_HEADER_BYTES } })(components)
    const createListener = transport.createListener.bind(transport)
    transport.createListener = options => {
      const listener = createListener(options)
      guard(listener as unknown as ListenerInternals, limits)
      return listener
    }
    return transport
  }

function guard({ server, wsServer }: ListenerInternals, { maxSockets, ...options }: WebSocketLimits): void {
  server.maxConnections = maxSockets
  Object.assign(wsServer.options, options)
}
