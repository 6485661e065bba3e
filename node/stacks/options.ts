// Options that every stack has.
import type { MultiaddrConnection } from '@libp2p/interface'
import type { NetworkOf, NodeConfig } from '../../api/configs/node-config.ts'
import type { StackName } from '../../api/testnet/stacks.ts'
import type { TransportFactory } from '../../runtime/wire/wire.ts'
import type { PeerId } from '../port/stack.ts'

export interface StackOptions<Name extends StackName> {
  /** Identity, addresses, peers, limits and the stack's own parameters. */
  readonly config: Pick<NodeConfig, 'keys' | 'listen' | 'announce' | 'nat' | 'genesis' | 'defences'> & {
    readonly network: NetworkOf<Name>
    /** With `light` the stack does not listen and receives no gossip (node/port/stack.ts). */
    readonly role?: NodeConfig['role']
  }
  /** Hash of the genesis, 64 hex digits. The stack refuses peers of another chain, so two testnets never mix. */
  readonly genesisHash: string
  /** Wraps each transport below encryption, where faults delay and drop bytes. */
  readonly wrapTransport?: (factory: TransportFactory) => TransportFactory
  /** Called as soon as the handshake has proved which peer is at the other end of a raw connection. */
  readonly onIdentified?: (connection: MultiaddrConnection, peer: PeerId) => void
  /** Whether the peer is banned: its connections are refused in both directions. */
  readonly deny?: (peer: PeerId) => boolean
  /** Returns the node's current score of a peer (node/peers), which the stack may use in its routing. @default 0 */
  readonly scoreOf?: (peer: PeerId) => number
  /** Milliseconds of a monotonic clock. @default Date.now */
  readonly now?: () => number
  /** Returns a uniform random number in [0, 1). @default Math.random */
  readonly rng?: () => number
}
