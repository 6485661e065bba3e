// The request protocols of the gossipsub stack, at both ends of a browser's connection.
import type { Connection, Libp2p } from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import { createLibp2p, type Libp2pOptions } from 'libp2p'
import { muxer } from '../stacks/gossipsub/libp2p/muxer.ts'
import { CLOSE_GRACE_MS, MAX_STREAM_WINDOW_BYTES } from '../stacks/gossipsub/limits.ts'
import { protocolNames } from '../stacks/gossipsub/options.ts'
import { ask, serveStream } from '../stacks/gossipsub/requests.ts'
import { methodLimits } from '../stacks/limits.ts'
import type { BrowserConnection, ConnectionEnd } from './connection.ts'

/**
 * A WebRTC connection is closed after this time, and the browser dials again. This frees memory, because
 * node-datachannel 0.33 keeps finished requests until their connection ends.
 */
export const WEBRTC_LIFETIME_MS = 300_000
/** A busy tab is slow in each of the round trips of a dial. */
const DIAL_TIMEOUT_MS = 60_000

/** By default the library asks public STUN servers. */
export const withoutStun = { rtcConfiguration: { iceServers: [] } }

/** Starts a libp2p host without gossip and discovery. The host disconnects a peer that sends an invalid frame. */
export async function startRequestHost(end: ConnectionEnd, options: Libp2pOptions): Promise<Libp2p> {
  const host = await createLibp2p({
    ...options,
    connectionManager: {
      ...options.connectionManager,
      dialTimeout: DIAL_TIMEOUT_MS,
      addressDialTimeout: DIAL_TIMEOUT_MS,
      inboundUpgradeTimeout: DIAL_TIMEOUT_MS,
    },
    connectionEncrypters: [noise()],
    streamMuxers: [muxer({ streamOptions: { maxStreamWindowSize: MAX_STREAM_WINDOW_BYTES } })],
    // The monitor is off, because it would close a connection after one late ping.
    connectionMonitor: { enabled: false },
  })
  await serveStream(host, protocolNames(end.genesisHash).method, methodLimits(end.maxBlockBytes), {
    onRequest: end.onRequest,
    onMisbehaviour: peer => {
      for (const connection of host.getConnections()) if (connection.remotePeer.toString() === peer) hangUp(connection)
    },
  })
  return host
}

/** Aborts the streams, and closes the connection. If the peer does not close its end in time, it aborts that too. */
function hangUp(connection: Connection): void {
  for (const stream of [...connection.streams]) stream.abort(new Error('disconnected'))
  connection.close({ signal: AbortSignal.timeout(CLOSE_GRACE_MS) }).catch(error => connection.abort(error))
}

export function libp2pConnection(connection: Connection, end: ConnectionEnd): BrowserConnection {
  const names = protocolNames(end.genesisHash)
  const limits = methodLimits(end.maxBlockBytes)
  const close = (): void => hangUp(connection)
  return {
    id: connection.remotePeer.toString(),
    closed: new Promise(resolve => connection.addEventListener('close', resolve)),
    request: (method, bytes, options) => ask(connection, names.method(method), limits[method], bytes, options, close),
    close,
  }
}
