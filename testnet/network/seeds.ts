// Clients that discover their peers tell each other addresses. Where pods connect through relays, such an address must
// lead every node to its own relay for that peer, also after the testnet was scaled. So each node gets a loopback
// address that is derived from its name, and every pod has its relay for that node there (ADR 17). Pure.
import { sha256 } from '@noble/hashes/sha2.js'
import { utf8ToBytes } from '@noble/hashes/utils.js'
import type { ExpandedTestnet } from '../spec.ts'

/** The range lies above the ports of a sidecar, and below those of CometBFT. */
const DISCOVERY_PORTS = { first: 17_500, count: 8_192 }

/**
 * Returns the address at which every other node has its relay for this one. It has 36 bits of the name's hash, so two
 * of 250 nodes get the same address in one of 2 million testnets.
 */
export function discoveryAddress(node: string): { readonly host: string; readonly port: number } {
  const hash = new DataView(sha256(utf8ToBytes(node)).buffer)
  return {
    host: `127.${1 + (hash.getUint8(0) % 128)}.${hash.getUint8(1)}.${hash.getUint8(2)}`,
    port: DISCOVERY_PORTS.first + (hash.getUint16(3) % DISCOVERY_PORTS.count),
  }
}

/**
 * Returns the names of the bootstrap nodes through which clients find their peers. The list is empty if peers
 * are fixed.
 */
export const seedNodesOf = ({ nodes }: Pick<ExpandedTestnet, 'nodes'>): string[] =>
  nodes.filter(({ role, client }) => client && role === 'bootstrap').map(({ name }) => name)
