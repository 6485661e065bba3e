// Reads the kernel's tables of sockets, /proc/net/tcp and the like (proc_net(5)).
import { readFileSync } from 'node:fs'
import type { NodeProcess } from '../node-process.ts'

export interface SocketEntry {
  readonly localPort: number
  /** This and `remoteHost` are IPv4 addresses, even if an IPv6 socket has mapped them. IPv6 loopback is `[::1]`. */
  readonly localHost: string
  readonly remoteHost: string
  readonly remotePort: number
  readonly state: 'established' | 'listening' | 'other'
  readonly inode: string
}

const states: Readonly<Record<string, SocketEntry['state']>> = { '01': 'established', '0A': 'listening' }
/** Addresses are in the byte order of the processor, which is little-endian wherever Trellis runs. */
const ENTRY = /^\s*\d+: (\w+):(\w{4}) (\w+):(\w{4}) (\w\w)(?: +\S+){5} +(\d+)/gm
/** Docker's DNS server has sockets in the network of each container. */
const DOCKER_RESOLVER = '127.0.0.11'
const IPV6_LOOPBACK = '01000000'.padStart(32, '0')

const hostOf = (hex: string): string =>
  hex === IPV6_LOOPBACK ? '[::1]' : Buffer.from(hex.slice(-8), 'hex').reverse().join('.')

const parseSockets = (table: string): SocketEntry[] =>
  [...table.matchAll(ENTRY)].map(([, local = '', port = '', remote = '', remotePort = '', state = '', inode = '']) => ({
    localPort: Number.parseInt(port, 16),
    localHost: hostOf(local),
    remoteHost: hostOf(remote),
    remotePort: Number.parseInt(remotePort, 16),
    state: states[state] ?? 'other',
    inode,
  }))

/** Returns the sockets in the network of a node. A table is missing without IPv6, and when the node has ended. */
export const readSockets = ({ procFolder }: Pick<NodeProcess, 'procFolder'>, protocol: 'tcp' | 'udp'): SocketEntry[] =>
  [protocol, `${protocol}6`].flatMap(table => {
    try {
      return parseSockets(readFileSync(`${procFolder}/net/${table}`, 'utf8')).filter(
        ({ localHost }) => localHost !== DOCKER_RESOLVER,
      )
    } catch {
      return []
    }
  })
