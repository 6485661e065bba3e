// Parses the IP addresses that link rules may name, and writes them as the kernel's nftables sets do.
import { BlockList, isIP, SocketAddress } from 'node:net'

export interface IpAddress {
  readonly family: 4 | 6
  readonly text: string
}

/**
 * Rules never name these addresses. Loopback carries probes and administration, and a multicast address belongs to no
 * single node.
 */
const excluded = new BlockList()
excluded.addSubnet('0.0.0.0', 8, 'ipv4')
excluded.addSubnet('127.0.0.0', 8, 'ipv4')
excluded.addSubnet('224.0.0.0', 3, 'ipv4')
excluded.addAddress('::', 'ipv6')
excluded.addAddress('::1', 'ipv6')
excluded.addSubnet('ff00::', 8, 'ipv6')

/**
 * Returns the address in its canonical spelling, or undefined if rules may not name it. An IPv4 address that is mapped
 * into IPv6 becomes IPv4.
 */
export function parseAddress(text: string): IpAddress | undefined {
  const version = isIP(text)
  if (version === 0 || text.includes('%')) return undefined
  const address = version === 4 ? text : canonical(text)
  if (address.startsWith('::ffff:') && isIP(address.slice(7)) === 4) return parseAddress(address.slice(7))
  if (excluded.check(address, version === 6 ? 'ipv6' : 'ipv4')) return undefined
  return { family: version === 4 ? 4 : 6, text: address }
}

const canonical = (text: string): string => new SocketAddress({ address: text, family: 'ipv6' }).address
