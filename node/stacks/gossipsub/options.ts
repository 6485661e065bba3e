// Protocol and topic names of the gossipsub stack, and the addresses it listens on.
import type { NodeConfig } from '../../../api/configs/node-config.ts'
import { hostComponent } from '../../../runtime/wire/addresses.ts'
import type { Method, Topic } from '../../port/stack.ts'
import type { StackOptions } from '../options.ts'

export type GossipsubStackOptions = StackOptions<'gossipsub'>

/** Protocol names contain this many hex digits of the genesis hash. 64 bits keep testnets apart and names short. */
const CHAIN_DIGITS = 16

export interface ProtocolNames {
  readonly kad: string
  readonly ping: string
  /** The topic of compact relay. */
  readonly compact: string
  readonly method: (method: Method) => string
  readonly topic: (topic: Topic) => string
}

/** Returns the protocol and topic names of the chain with this genesis hash. */
export function protocolNames(genesisHash: string): ProtocolNames {
  const prefix = `/trellis/${genesisHash.slice(0, CHAIN_DIGITS)}`
  return {
    kad: `${prefix}/kad/1.0.0`,
    ping: `${prefix}/ping/1`,
    compact: `${prefix}/gossip/compact/1`,
    method: method => `${prefix}/${method}/1`,
    topic: topic => `${prefix}/gossip/${topic}/1`,
  }
}

/** Returns the addresses to listen on, which are TCP and, if it is configured, WebSocket. */
export function listenAddresses(listen: NodeConfig['listen']): string[] {
  const host = hostComponent(listen.host)
  const addresses = [`${host}/tcp/${listen.p2p}`]
  if (listen.websocket !== undefined) addresses.push(`${host}/tcp/${listen.websocket}/ws`)
  return addresses
}

/**
 * Returns the addresses to announce if peers reach this node at another host. An empty list makes libp2p announce the
 * listen addresses.
 */
export function announceAddresses(listen: NodeConfig['listen'], announce: string | undefined): string[] {
  if (announce === undefined || announce === listen.host) return []
  return listenAddresses({ ...listen, host: announce })
}
