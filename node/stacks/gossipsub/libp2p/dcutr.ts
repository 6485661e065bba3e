// libp2p's DCUtR (Direct Connection Upgrade through Relay) with its messages and timing, but without its dials. The
// library relies on a simultaneous open of TCP, which needs dials from the listening port. It also ignores private
// addresses, which are the only ones that pods and loopback nodes have.
import { type DCUtRServiceComponents, dcutr } from '@libp2p/dcutr'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { pause } from '../../../../foundation/async/pause.ts'
import { remoteOf } from '../../../../runtime/links/transport.ts'
import type { PeerId } from '../../../port/stack.ts'
import { PUNCH_TIMEOUT_MS } from '../../../port/stack.ts'

export interface DcutrEvents {
  /** Tells the node behind NAT that it is time to dial the other's address. */
  readonly openHole: (address: string) => void
  /** Tells the node that wants to connect that the peer is dialling it now. */
  readonly onSynchronized: (peer: PeerId) => void
}

/**
 * Replaces members that are not in the library's interface. test/process/nat.test.ts fails when an upgrade
 * changes them.
 */
export const dcutrService =
  ({ openHole, onSynchronized }: DcutrEvents) =>
  (components: DCUtRServiceComponents): unknown =>
    Object.assign(dcutr({ retries: 1, timeout: PUNCH_TIMEOUT_MS })(components) as object, {
      // A unilateral upgrade would make the connection an outbound one of the node that did not ask for it.
      attemptUnilateralConnectionUpgrade: async () => false,
      getDialableMultiaddrs: (addresses: readonly Uint8Array[]) =>
        addresses.map(bytes => multiaddr(bytes)).filter(isPlainTcp),
      connectionManager: {
        openConnection: async ([address]: [Multiaddr], { initiator = true }) => {
          if (initiator) onSynchronized(remoteOf(address).peerId ?? '')
          else openHole(address.toString())
          // The library closes the circuit next. The punch does that itself, once the last message has arrived.
          await pause(PUNCH_TIMEOUT_MS)
          return { remoteAddr: address }
        },
      },
    })

const isPlainTcp = (address: Multiaddr): boolean => /^\/\w+\/[^/]+\/tcp\/\d+\/p2p/.test(address.toString())
