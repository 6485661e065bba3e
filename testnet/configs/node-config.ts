// Makes the configurations that node processes read, from their NodeSpecs and addresses.

import { withNatMark } from '../../api/configs/nat-address.ts'
import { type NodeConfig, nodeConfigSchema } from '../../api/configs/node-config.ts'
import { isHonest } from '../../api/control/attack.ts'
import { required } from '../../foundation/required.ts'
import type { ExpandedTestnet, NodeSpec } from '../spec.ts'

/** The addresses of a node. Hosts are IP addresses or DNS names; ports are TCP. */
export interface NodeAddresses {
  readonly host: string
  readonly p2p: number
  /** Present only for nodes that listen for WebSocket connections. */
  readonly websocket?: number | undefined
  readonly http: number
  readonly admin: number
}

/** The limit on connections from one host is never set higher than this. */
const MAX_PER_HOST = 1_000

type Peers = NodeConfig['network']['bootstrap']
type SharedConfig = Pick<NodeConfig, 'genesis' | 'roster' | 'links'>

/**
 * The shared parts are checked only once. Checked for each node, their cost would grow with the square of the number of
 * nodes.
 */
const sharedSchema = nodeConfigSchema.pick({ genesis: true, roster: true, links: true })
const ownSchema = nodeConfigSchema.omit({ genesis: true, roster: true, links: true })

/**
 * Returns the configurations of all built-in nodes, in their order. Parts that are equal for all nodes are shared
 * objects. `addresses` must have an entry for the name of every node.
 * @throws Error when a node has no address or a configuration is invalid, which is a bug in the caller
 */
export function nodeConfigs(
  expanded: ExpandedTestnet,
  addresses: ReadonlyMap<string, NodeAddresses>,
  dataDirOf: (node: string) => string,
): NodeConfig[] {
  const addressOf = (name: string): NodeAddresses => {
    const address = addresses.get(name)
    if (!address)
      throw new Error(
        `no address for node ${name}: there are ${addresses.size} addresses for ${expanded.nodes.length} nodes`,
      )
    return address
  }
  const shared: SharedConfig = sharedSchema.parse({
    genesis: expanded.genesis,
    ...rosterOf(expanded, name => addressOf(name).host),
  })
  const peersOf = peerLists(expanded, addressOf)
  const { defences, nodes } = expanded
  const nodesPerHost = defences?.hostLimits === false ? MAX_PER_HOST : mostOnOneHost(addresses)
  // Attackers get this list of all honest nodes with their addresses. It is empty in a testnet without attackers.
  const roster = (nodes.every(isHonest) ? [] : nodes.filter(isHonest)).map(({ name, validator }) => ({
    ...required(peersOf([name])[0], 'the peer', name),
    ...(validator && { validator }),
  }))
  const hasNat = nodes.some(({ reachable }) => reachable === false)
  return expanded.nodes.map(spec => {
    const { host, p2p, websocket, http, admin } = addressOf(spec.name)
    const { discovery, limits, bootstrap, static: staticPeers, ...stack } = spec.network
    const own = ownSchema.parse({
      name: spec.name,
      testnet: expanded.name,
      group: spec.group,
      role: spec.role,
      // With an execution client, only the client starts from a snapshot.
      ...(spec.sync && !expanded.genesis.execution && { sync: spec.sync }),
      region: spec.region,
      dataDir: dataDirOf(spec.name),
      ...(expanded.watchWrites && { watchWrites: true }),
      logLevel: spec.logLevel,
      keys: spec.keys,
      listen: { host, p2p, ...(spec.websocket && websocket !== undefined && { websocket }), http, admin },
      ...(hasNat && spec.role !== 'light' && { nat: spec.reachable === false ? 'inside' : 'outside' }),
      network: {
        ...stack,
        bootstrap: [],
        discovery,
        // When nodes share a host, the limit per host must not keep them from connecting.
        limits: { ...limits, perHost: Math.min(MAX_PER_HOST, limits.perHost * nodesPerHost) },
      },
      ...(spec.load && !spec.client && { load: spec.load }),
      ...(defences && { defences }),
    })
    return {
      ...own,
      ...shared,
      ...(!isHonest(spec) && { attacker: { roster } }),
      network: { ...own.network, bootstrap: peersOf(bootstrap), static: peersOf(staticPeers) },
    }
  })
}

/** Returns the multiaddrs at which other nodes dial the node. */
function multiaddrs(
  { peerId, websocket, reachable }: NodeSpec,
  { host, p2p, websocket: port }: NodeAddresses,
): string[] {
  const at = isIPv4(host) ? `/ip4/${host}` : host.includes(':') ? `/ip6/${host}` : `/dns/${host}`
  if (reachable === false) return [`${withNatMark(`${at}/tcp/${p2p}`)}/p2p/${peerId}`]
  const tcp = `${at}/tcp/${p2p}/p2p/${peerId}`
  return websocket && port !== undefined ? [tcp, `${at}/tcp/${port}/ws/p2p/${peerId}`] : [tcp]
}

/**
 * Returns the links between regions, and the roster from which a node learns the region of each peer. Both are empty if
 * no link is restricted. The roster omits hosts that are DNS names, because a connection shows only IP addresses.
 */
export function rosterOf(
  { nodes, links }: ExpandedTestnet,
  hostOf: (name: string) => string,
): Pick<NodeConfig, 'roster' | 'links'> {
  if (links.length === 0) return { roster: [], links: [] }
  const roster = nodes.map(({ name, peerId, region }) => {
    const host = hostOf(name)
    return { name, peerId, region, ...((isIPv4(host) || host.includes(':')) && { host }) }
  })
  return { roster, links: [...links] }
}

/** Resolves lists of names to lists of peers. Nodes with the same list of names share the result. */
function peerLists({ name: testnet, nodes }: ExpandedTestnet, addressOf: (name: string) => NodeAddresses) {
  const byName = new Map(nodes.map(node => [node.name, node]))
  const peers = new Map<string, Peers[number]>()
  const lists = new Map<readonly string[], Peers>()
  const peer = (name: string): Peers[number] => {
    const known = peers.get(name)
    if (known) return known
    const node = byName.get(name)
    if (!node) throw new Error(`no node ${name} in testnet ${testnet}`)
    const made = { name, peerId: node.peerId, addresses: multiaddrs(node, addressOf(name)) }
    peers.set(name, made)
    return made
  }
  return (names: readonly string[]): Peers => {
    const known = lists.get(names)
    if (known) return known
    const list = names.map(peer)
    lists.set(names, list)
    return list
  }
}

const isIPv4 = (host: string): boolean => /^[\d.]+$/.test(host)

function mostOnOneHost(addresses: ReadonlyMap<string, NodeAddresses>): number {
  const counts = new Map<string, number>()
  for (const { host } of addresses.values()) counts.set(host, (counts.get(host) ?? 0) + 1)
  let most = 1
  for (const count of counts.values()) most = Math.max(most, count)
  return most
}
