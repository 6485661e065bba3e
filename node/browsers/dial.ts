// The browser's end: connects to the listener of a node. The page loads this as a bundle of its own.
import { webRTCDirect } from '@libp2p/webrtc'
import { webSockets } from '@libp2p/websockets'
import { multiaddr } from '@multiformats/multiaddr'
import type { BrowserConnection, ConnectionEnd } from './connection.ts'
import { libp2pConnection, startRequestHost, WEBRTC_LIFETIME_MS, withoutStun } from './libp2p-connection.ts'

/** Connects to the address of a `BrowserListener`. Rejects if the dial fails. */
export async function dialFromBrowser(address: string, end: ConnectionEnd): Promise<BrowserConnection> {
  const isWebrtc = address.includes('/webrtc-direct/')
  const host = await startRequestHost(end, {
    transports: [isWebrtc ? webRTCDirect(withoutStun) : webSockets()],
    // In a browser libp2p refuses loopback by default.
    connectionGater: { denyDialMultiaddr: () => false },
  })
  try {
    const connection = libp2pConnection(await host.dial(multiaddr(address)), end)
    void connection.closed.then(() => host.stop())
    // The browser closes the connection before the node does, because it would notice the node's close late. The random
    // factor keeps its connections from all closing at once.
    if (isWebrtc) setTimeout(connection.close, WEBRTC_LIFETIME_MS * (1 - Math.random() / 2))
    return connection
  } catch (error) {
    await host.stop()
    throw error
  }
}
