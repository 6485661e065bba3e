// Hosts and network groups, by which connections are limited and spread.

/** Where a machine has one loopback address, all nodes of a testnet share it, and limits per host would refuse them. */
const sharedHosts: ReadonlySet<string> = new Set(['127.0.0.1', '::1', 'localhost'])
export const isShared = (host: string): boolean => sharedHosts.has(host)

/** The host part of an address such as `/ip4/10.0.0.1/tcp/4001` or `ws://10.0.0.1:80`; empty when there is none. */
export function hostOf(address: string): string {
  if (address.startsWith('/')) return address.split('/')[2] ?? ''
  return /^[a-z]+:\/\/(\[[^\]]*\]|[^:/]*)/.exec(address)?.[1] ?? ''
}

/**
 * Addresses that probably have one owner: /16 of IPv4 and /32 of IPv6, as in Bitcoin's address manager. A name is a group of
 * its own, and so is a loopback address: there each stands for a machine.
 */
export function networkGroup(host: string): string {
  if (host.startsWith('127.')) return host
  const v4 = /^(\d+\.\d+)\.\d+\.\d+$/.exec(host)
  if (v4 !== null) return v4[1]!
  if (host.includes(':')) return host.split(':').slice(0, 2).join(':')
  return host
}

/** The network group of the peer's first address. */
export const groupOfPeer = ({ addresses }: { readonly addresses: readonly string[] }): string =>
  networkGroup(hostOf(addresses[0]!))

/** False for an IP address. */
export const isHostName = (host: string): boolean => !/^[\d.]+$|:/.test(host)
