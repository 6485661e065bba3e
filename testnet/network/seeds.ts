// Clients that discover their peers pass addresses on. So in pods an address must lead every node to its own relay for the same peer, also
// after the testnet was scaled. It is a loopback address, which every pod has for itself (ADR 25). Pure.
import { sha256 } from '@noble/hashes/sha2.js'
import { utf8ToBytes } from '@noble/hashes/utils.js'
import type { ExpandedTestnet } from '../spec.ts'

/** The range lies above the ports of a sidecar, and below those of CometBFT. */
const DISCOVERY_PORTS = { first: 17_500, count: 8_192 }

/** Where every node has its relay for this one. It has 36 bits of the name's hash: among 250 nodes, two are equal once in 2 million. */
export function discoveryAddress(node: string): { readonly host: string; readonly port: number } {
  const hash = new DataView(sha256(utf8ToBytes(node)).buffer)
  return {
    host: `127.${1 + (hash.getUint8(0) % 128)}.${hash.getUint8(1)}.${hash.getUint8(2)}`,
    port: DISCOVERY_PORTS.first + (hash.getUint16(3) % DISCOVERY_PORTS.count),
  }
}

/** The names of the clients through which the others find their peers; none where peers are fixed. */
export const seedNodesOf = ({ nodes }: Pick<ExpandedTestnet, 'nodes'>): string[] =>
  nodes.filter(({ role, client }) => client && role === 'bootstrap').map(({ name }) => name)
