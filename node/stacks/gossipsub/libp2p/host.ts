// The libp2p host: transports, encryption, multiplexing, identify, ping, DHT and gossipsub, with libp2p's own dialling
// and pruning off.

import { identify } from '@libp2p/identify'
import type { ConnectionGater, Libp2p, PrivateKey } from '@libp2p/interface'
import { type KadDHT, kadDHT, MessageType, passthroughMapper } from '@libp2p/kad-dht'
import { ping } from '@libp2p/ping'
import { type TCPSocketOptions, tcp } from '@libp2p/tcp'
import { createLibp2p } from 'libp2p'
import { announcedAddress, isLoopback } from '../../../../runtime/wire/addresses.ts'
import { MAX_INBOUND_PER_HOST_PER_SECOND, MAX_PENDING_INBOUND } from '../../../../runtime/wire/handshakes.ts'
import type { TransportFactory } from '../../../../runtime/wire/wire.ts'
import type { PeerId, Traversal } from '../../../port/stack.ts'
import { INBOUND_SLACK } from '../../limits.ts'
import type { GossipSubRouter } from '../library.ts'
import { LOOKUP_PATHS, MAX_STORED_PEERS, MAX_STREAM_WINDOW_BYTES } from '../limits.ts'
import { announceAddresses, type GossipsubStackOptions, listenAddresses, type ProtocolNames } from '../options.ts'
import { gossipsubService } from '../router.ts'
import { encryption } from './encryption.ts'
import { muxer } from './muxer.ts'
import { boundPeerStore } from './peer-store.ts'
import { StreamTraffic, streamObserver } from './traffic.ts'
import { guardedWebSockets } from './web-sockets.ts'

/** Deadline for all handshakes of a connection: TCP, Noise, Yamux and protocol. */
const UPGRADE_TIMEOUT_MS = 10_000

/** libp2p otherwise creates three loggers for every stream. */
const silent = Object.assign(() => {}, { enabled: false, trace() {}, error() {}, newScope: () => silent })

export interface Host {
  readonly libp2p: Libp2p
  readonly router: GossipSubRouter
  readonly dht: KadDHT | null
  readonly traffic: StreamTraffic
  readonly traversal: Traversal | undefined
}

/** Builds the host without starting it. */
export async function createHost(
  options: GossipsubStackOptions,
  privateKey: PrivateKey,
  names: ProtocolNames,
  gater: ConnectionGater,
  appScore: (peer: PeerId) => number,
): Promise<Host> {
  const { config } = options
  const { limits, discovery } = config.network
  const light = config.role === 'light'
  const wrap = options.wrapTransport ?? ((factory: TransportFactory) => factory)
  const traffic = new StreamTraffic(names)
  const circuits = config.nat && new (await import('./circuits.ts')).Circuits(options)
  const announce =
    config.nat === 'inside'
      ? [announcedAddress(config, config.listen.p2p)]
      : announceAddresses(config.listen, config.announce)
  const libp2p = await createLibp2p({
    start: false,
    privateKey,
    ...(!process.env.DEBUG && { logger: { forComponent: () => silent } }),
    addresses: light ? {} : { listen: listenAddresses(config.listen), announce },
    transports: [
      wrap(
        tcp({
          dialOpts: dialOptions(config.listen.host),
          // Only liveness.ts decides when a silent connection is dead.
          inboundSocketInactivityTimeout: 0,
          outboundSocketInactivityTimeout: 0,
        }),
      ),
      wrap(guardedWebSockets({ maxSockets: limits.inbound + INBOUND_SLACK + MAX_PENDING_INBOUND })),
      ...(circuits ? [circuits.transport] : []),
    ],
    metrics: () => streamObserver(stream => traffic.watch(stream)),
    connectionEncrypters: [encryption],
    streamMuxers: [muxer({ streamOptions: { maxStreamWindowSize: MAX_STREAM_WINDOW_BYTES } })],
    connectionGater: gater,
    connectionManager: {
      // The node enforces its own limits; these only prevent libp2p from pruning below them.
      maxConnections: 2 * (limits.inbound + limits.outbound + INBOUND_SLACK) + 64,
      maxIncomingPendingConnections: MAX_PENDING_INBOUND,
      inboundConnectionThreshold: MAX_INBOUND_PER_HOST_PER_SECOND,
      inboundUpgradeTimeout: UPGRADE_TIMEOUT_MS,
      reconnectRetries: 0,
    },
    // liveness.ts detects dead links: libp2p's monitor closes a connection after one lost ping.
    connectionMonitor: { enabled: false, abortConnectionOnPingFailure: false },
    services: {
      identify: identify(),
      ping: ping(),
      ...circuits?.services,
      pubsub: gossipsubService(config, names, appScore),
      ...(discovery.dht && {
        dht: kadDHT({
          protocol: names.kad,
          clientMode: light,
          // Pods and loopback nodes have private addresses only.
          peerInfoMapper: passthroughMapper,
          allowQueryWithZeroPeers: true,
          // One request at a time on each path.
          alpha: 1,
          disjointPaths: LOOKUP_PATHS,
          maxInboundStreams: 4,
          maxOutboundStreams: 8,
        }),
      }),
    },
  })
  const services = libp2p.services as { pubsub: unknown; dht?: KadDHT }
  const dht = services.dht ?? null
  if (dht !== null) routeOnly(dht)
  boundPeerStore(libp2p, MAX_STORED_PEERS)
  circuits?.attach(libp2p)
  return { libp2p, router: services.pubsub as GossipSubRouter, dht, traffic, traversal: circuits }
}

/** libp2p passes `localAddress` on to net.connect, but its option type lacks the field. */
function dialOptions(host: string): TCPSocketOptions & { localAddress?: string } {
  return { noDelay: true, ...(isLoopback(host) && { localAddress: host }) }
}

/** Makes the DHT only find peers. Stored records and providers of unknown nodes would fill the memory. */
function routeOnly(dht: KadDHT): void {
  const { handlers } = (dht as unknown as { rpc: { handlers: Record<string, unknown> } }).rpc
  for (const type of [
    MessageType.PUT_VALUE,
    MessageType.GET_VALUE,
    MessageType.ADD_PROVIDER,
    MessageType.GET_PROVIDERS,
  ]) {
    delete handlers[type]
  }
}
