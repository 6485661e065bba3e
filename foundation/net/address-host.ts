// Finds the host and the network group of a peer's address. A node limits its connections per host, and spreads them
// over groups.
import { required } from '../required.ts'

/** Where a machine has one loopback address, all nodes of a testnet share it, and limits per host would refuse them. */
const sharedHosts: ReadonlySet<string> = new Set(['127.0.0.1', '::1', 'localhost'])
/** Tells whether many nodes may have this host, so that limits per host must not apply to it. */
export const isShared = (host: string): boolean => sharedHosts.has(host)

/**
 * Returns the host of an address such as `/ip4/10.0.0.1/tcp/4001` or `ws://10.0.0.1:80`, or an empty string if it
 * has none. An IPv6 address has no brackets, so that both forms give the same host.
 */
export function hostOf(address: string): string {
  if (address.startsWith('/')) return address.split('/')[2] ?? ''
  const [, ipv6, other = ''] = /^[a-z]+:\/\/(?:\[([^\]]*)\]|([^:/]*))/.exec(address) ?? []
  return ipv6 ?? other
}

/**
 * Returns the prefix that a host shares with other addresses of the same probable owner. That is the /16 of IPv4 and
 * the /32 of IPv6, as in Bitcoin's address manager. A DNS name is a group of its own. So is a loopback address, because
 * in a local testnet each one stands for a machine.
 */
export function networkGroup(host: string): string {
  if (host.startsWith('127.')) return host
  const ipv4Prefix = /^(\d+\.\d+)\.\d+\.\d+$/.exec(host)?.[1]
  if (ipv4Prefix !== undefined) return ipv4Prefix
  if (host.includes(':')) return host.split(':').slice(0, 2).join(':')
  return host
}

/** Returns the network group of the peer's first address. The peer must have one. */
export const groupOfPeer = ({ addresses }: { readonly addresses: readonly string[] }): string =>
  networkGroup(hostOf(required(addresses[0], 'the address of a peer')))

/** Returns true for a DNS name, and false for an IP address. */
export const isHostName = (host: string): boolean => !/^[\d.]+$|:/.test(host)
