// Refuses connections: those of banned peers, those beyond the limits, second connections, and every dial that the node
// did not request (kad-dht and gossipsub would otherwise dial every peer they find).
import type { ConnectionGater, PeerId as Libp2pPeerId, MultiaddrConnection } from '@libp2p/interface'
import type { Defences } from '../../../../api/control/attack.ts'
import { hostOf, isShared } from '../../../../foundation/net/address-host.ts'
import { PendingHandshakes } from '../../../../runtime/wire/handshakes.ts'
import type { PeerId } from '../../../port/stack.ts'
import { INBOUND_SLACK } from '../../limits.ts'
import type { ConnectionTable } from '../connections.ts'

export interface GaterInit {
  readonly connections: ConnectionTable
  readonly limits: { readonly inbound: number; readonly perHost: number }
  readonly defences?: Defences | undefined
  readonly deny: (peer: PeerId) => boolean
  readonly identified: (connection: MultiaddrConnection, peer: PeerId) => void
  /** Peers that the node is dialling. */
  readonly dialling: ReadonlyMap<PeerId, unknown>
}

/** Tells whether a connection is relayed. It then only arranges a hole punch, and must not replace a direct one. */
const isRelayed = ({ remoteAddr }: MultiaddrConnection): boolean => remoteAddr.toString().includes('/p2p-circuit')

export function connectionGater({
  connections,
  limits,
  defences,
  deny,
  identified,
  dialling,
}: GaterInit): ConnectionGater {
  const handshakes = new PendingHandshakes(defences)
  const admits = (peer: Libp2pPeerId, connection: MultiaddrConnection, direction: 'inbound' | 'outbound') =>
    !deny(peer.toString()) && (isRelayed(connection) || connections.admits(peer.toString(), direction))
  return {
    denyDialPeer: peer => !dialling.has(peer.toString()) || deny(peer.toString()),
    denyDialMultiaddr: () => false,
    denyInboundConnection: (connection: MultiaddrConnection) => {
      const host = hostOf(connection.remoteAddr.toString())
      const crowded = !isShared(host) && connections.inbound(host) >= limits.perHost
      if (crowded || connections.inbound() >= limits.inbound + INBOUND_SLACK) return true
      return !isRelayed(connection) && !handshakes.admit(connection, host, performance.now())
    },
    denyInboundEncryptedConnection: (peer, connection) => {
      identified(connection, peer.toString())
      return deny(peer.toString())
    },
    denyOutboundEncryptedConnection: (peer, connection) => {
      identified(connection, peer.toString())
      return false
    },
    denyInboundUpgradedConnection: (peer, connection) => {
      handshakes.finish(connection)
      return !admits(peer, connection, 'inbound')
    },
    denyOutboundUpgradedConnection: (peer, connection) => !admits(peer, connection, 'outbound'),
  }
}
