// Accepts browsers in the gossipsub stack, with the identity of the node.

import type { BrowserTransport } from '../../api/testnet/browser-transports.ts'
import { guardedWebSockets, type WebSocketLimits } from '../stacks/gossipsub/libp2p/web-sockets.ts'
import { networkKeyOf } from '../stacks/network-key.ts'
import {
  BROWSER_HOST,
  type BrowserListener,
  type ListeningEnd,
  MAX_BROWSER_MESSAGE_BYTES,
  MAX_BROWSERS,
} from './connection.ts'
import { libp2pConnection, startRequestHost, WEBRTC_LIFETIME_MS, withoutStun } from './libp2p-connection.ts'

const LOCAL_ORIGIN = /^http:\/\/(127\.0\.0\.1|localhost)(:\d+)?$/
const socketLimits: WebSocketLimits = {
  maxSockets: MAX_BROWSERS,
  maxPayload: MAX_BROWSER_MESSAGE_BYTES,
  // Any site in the browser can reach the port. Programs of this machine send no origin.
  verifyClient: ({ origin }: { origin?: string }) => origin === undefined || LOCAL_ORIGIN.test(origin),
}

const transports = {
  websocket: { port: 'tcp/0/ws', load: async () => guardedWebSockets(socketLimits) },
  webrtc: {
    port: 'udp/0/webrtc-direct',
    // WebRTC needs a native library, so it is a separate bundle (tools/build.mjs).
    load: async () => (await import('@libp2p/webrtc')).webRTCDirect(withoutStun),
  },
}

/** Listens on a free loopback port, and passes each browser's connection to `end.onConnection`. */
export async function listenWithLibp2p(end: ListeningEnd, transport: BrowserTransport): Promise<BrowserListener> {
  const { port, load } = transports[transport]
  const host = await startRequestHost(end, {
    privateKey: networkKeyOf(end.key),
    addresses: { listen: [`/ip4/${BROWSER_HOST}/${port}`] },
    transports: [await load()],
    connectionManager: { maxConnections: MAX_BROWSERS, inboundConnectionThreshold: MAX_BROWSERS },
  })
  host.addEventListener('connection:open', ({ detail }) => {
    const connection = libp2pConnection(detail, end)
    const timer = transport === 'webrtc' ? setTimeout(connection.close, WEBRTC_LIFETIME_MS) : undefined
    void connection.closed.then(() => clearTimeout(timer))
    end.onConnection(connection)
  })
  // A browser has a new identity for each connection, and the store would keep them all.
  host.addEventListener('peer:disconnect', ({ detail }) => void host.peerStore.delete(detail).catch(() => {}))
  return { address: String(host.getMultiaddrs()[0]), close: async () => await host.stop() }
}
