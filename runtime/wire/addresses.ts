// Builds the addresses of nodes. All network stacks of the built-in node write them as multiaddrs, such as
// `/ip4/10.0.0.1/tcp/4001`.
import { withNatMark } from '../../api/configs/nat-address.ts'
import type { NodeConfig } from '../../api/configs/node-config.ts'

/** Returns the first component of a host's multiaddr: `/ip4/..`, `/ip6/..` or `/dns/..`. */
export function hostComponent(host: string): string {
  if (host.includes(':')) return `/ip6/${host}`
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(host) ? `/ip4/${host}` : `/dns/${host}`
}

/** Returns the address at which other nodes dial a node that listens on `port`. */
export function announcedAddress(config: Pick<NodeConfig, 'listen' | 'announce' | 'nat'>, port: number): string {
  const address = `${hostComponent(config.announce ?? config.listen.host)}/tcp/${port}`
  return config.nat === 'inside' ? withNatMark(address) : address
}

/** Returns the address without the peer id at its end. */
export const withoutPeer = (address: string): string => address.replace(/\/p2p\/[^/]+$/, '')

/** Nodes on loopback hosts bind their dials to the host, so that peers see the node's own address and not 127.0.0.1. */
export const isLoopback = (host: string): boolean => host.startsWith('127.') || host === '::1'
