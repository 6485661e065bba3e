// Reads the kernel's tables of sockets, /proc/net/tcp and the like (proc_net(5)).
import { readFileSync } from 'node:fs'
import type { NodeProcess } from '../../runtime/node-process.ts'

export interface SocketEntry {
  readonly localPort: number
  /** IPv4, also where an IPv6 socket has mapped it. */
  readonly remoteHost: string
  readonly state: 'established' | 'listening' | 'other'
}

const states: Readonly<Record<string, SocketEntry['state']>> = { '01': 'established', '0A': 'listening' }
/** Addresses are in the byte order of the processor, which is little-endian wherever Trellis runs. */
const ENTRY = /^\s*\d+: \w+:(\w{4}) \w*(\w\w)(\w\w)(\w\w)(\w\w):\w{4} (\w\w) /gm

const parseSockets = (table: string): SocketEntry[] =>
  [...table.matchAll(ENTRY)].map(([, port = '', d = '', c = '', b = '', a = '', state = '']) => ({
    localPort: Number.parseInt(port, 16),
    remoteHost: [a, b, c, d].map(byte => Number.parseInt(byte, 16)).join('.'),
    state: states[state] ?? 'other',
  }))

/** Returns the sockets in the network of a node. A table is missing without IPv6, and when the node has ended. */
export const readSockets = ({ procFolder }: NodeProcess, protocol: 'tcp' | 'udp'): SocketEntry[] =>
  [protocol, `${protocol}6`].flatMap(table => {
    try {
      return parseSockets(readFileSync(`${procFolder}/net/${table}`, 'utf8'))
    } catch {
      return []
    }
  })
