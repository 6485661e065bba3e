// Makes the configurations of the sidecars of a testnet whose nodes are clients of other projects. Pure.
// A sidecar is the process beside a client that starts it and reads its API. Unless clients connect directly, each
// dials its peers through *relays*, which are TCP proxies in its sidecar.

import { placeholdersIn } from '../../api/client/placeholders.ts'
import { type SidecarConfig, sidecarConfigSchema } from '../../api/configs/sidecar-config.ts'
import { isNodeName } from '../../api/testnet/service.ts'
import { pickFamilySettings } from '../../clients/families/specs.ts'
import type { ClientPorts } from '../../clients/presets/client.ts'
import { apiPassword } from '../../clients/presets/endpoints.ts'
import { required } from '../../foundation/required.ts'
import { getsMemberAddresses } from '../network/direct.ts'
import { filterPortsIn } from '../network/filter-ports.ts'
import { discoveryAddress, seedNodesOf } from '../network/seeds.ts'
import { usedPorts } from '../services.ts'
import { type ExpandedTestnet, type NodeSpec, type ProcessSpec, requiredClient } from '../spec.ts'
import { setupNodeOf } from './client-config.ts'
import { type Planned, type PlannedClient, withClients } from './client-launch.ts'
import { type ClientMember, storedMembers } from './members.ts'
import { rosterOf } from './node-config.ts'

interface SidecarAddresses {
  /** Where other nodes reach it. */
  readonly host: string
  /** Where its client listens, when that differs. */
  readonly clientHost?: string
  /**
   * In a pod with direct connections: the stand-in for the address at which the clients of other nodes reach
   * its client.
   */
  readonly peerHost?: string
  /** Where the sidecars of services reach its port `http`, when that differs from `host`. */
  readonly statusHost?: string
  /** Where programs outside of the testnet reach its client, when that differs from where it listens. */
  readonly outerHost?: string
  readonly p2p: number
  readonly http: number
  readonly admin: number
  /** The client's ports, as `clientPorts` names them. */
  readonly client?: Readonly<Record<string, number>> | undefined
}

const relayTo = (peer: string): string => `to ${peer}`
const FIRST_RELAY_PORT = 17_500
/** Where a node takes the connections for its execution client, because its own stack has the port `p2p`. */
export const FROM_RELAYS = 'from relays'
export const FROM_RELAYS_PORT = FIRST_RELAY_PORT - 1

/**
 * Returns a function that gives the named ports of a node's client and of its relays. The client's ports have their
 * usual numbers.
 */
export function clientPorts(
  expanded: ExpandedTestnet,
  direct = false,
): (node: string) => Record<string, number> | undefined {
  const byName = new Map(expanded.nodes.map(node => [node.name, node]))
  const isFixed = seedNodesOf(expanded).length === 0
  const dialled = dialledIn(expanded)
  return name => {
    const service = expanded.services?.find(each => each.name === name)
    if (service) {
      const relays = (direct ? [] : usedPorts(expanded, service)).map(({ relay }, index) => [
        relay,
        FIRST_RELAY_PORT + index,
      ])
      return { ...service.settings.ports, ...Object.fromEntries(relays) }
    }
    const node = byName.get(name)
    if (!node?.client) return undefined
    if (direct) return { ...node.client.client.ports }
    const relays = (isFixed ? dialled(node) : []).map((peer, index) => [relayTo(peer), FIRST_RELAY_PORT + index])
    if (expanded.genesis.execution) relays.push([FROM_RELAYS, FROM_RELAYS_PORT])
    return { ...node.client.client.ports, ...Object.fromEntries(relays) }
  }
}

/**
 * Tells whether every node needs one address that is valid for all others. That is so if clients get the addresses of
 * all members, or if a setup gets `{nodes}`. With seed nodes, all nodes have such an address anyway (seeds.ts).
 */
const needsMesh = (expanded: ExpandedTestnet): boolean =>
  seedNodesOf(expanded).length === 0 &&
  [...new Map(expanded.nodes.map(({ group, client }) => [group, client])).values()].some(
    client => client && (getsMemberAddresses(client) || placeholdersIn(client.settings.exec?.setup).includes('nodes')),
  )

/**
 * Returns the ports of each client in its pod. Where all need the same list of addresses, a node has the same loopback
 * port in every pod: its client listens there in its own pod, and a relay to it in all others.
 */
export function podClientPorts(expanded: ExpandedTestnet): ReturnType<typeof clientPorts> {
  const usual = clientPorts(expanded)
  if (!needsMesh(expanded)) return usual
  const order = new Map(expanded.nodes.map(({ name }, index) => [name, index]))
  return own => ({
    ...usual(own),
    ...(isNodeName(own) && { p2p: FIRST_RELAY_PORT + required(order.get(own), 'node', own) }),
  })
}

/**
 * Returns a function that gives the peers that a node dials. Two nodes with `dials: all` dial each other. Otherwise
 * only one node of a pair dials, and the first of these rules that applies chooses it:
 * - A twin dials an ordinary node.
 * - A node that joins the running testnet dials one that was there, because that one retries only rarely by then.
 * - A node dials a group that its own group lists in `peers`.
 * - The later node of the list dials.
 */
function dialledIn({ nodes }: Pick<ExpandedTestnet, 'nodes'>): (node: NodeSpec) => string[] {
  const order = new Map(nodes.map(({ name }, index) => [name, index]))
  const positionOf = (name: string): number => required(order.get(name), 'node', name)
  const lists = (a: NodeSpec, b: NodeSpec): boolean => a.peerGroups?.includes(b.group) === true
  const dialsAll = (node: NodeSpec): boolean => {
    const { client, settings } = requiredClient(node)
    const byDefault = client.name === 'exec' ? 'all' : 'once'
    return (settings.exec?.dials ?? byDefault) === 'all'
  }
  return node =>
    node.network.static.filter(name => {
      const peer = required(nodes[positionOf(name)], 'node', name)
      if ((node.twinOf && !peer.twinOf) || (dialsAll(node) && dialsAll(peer))) return true
      if (!node.joins !== !peer.joins) return Boolean(node.joins)
      return lists(node, peer) === lists(peer, node) ? positionOf(name) < positionOf(node.name) : lists(node, peer)
    })
}

/** Where the nodes of a testnet listen and keep their data. Each site provides its own. */
export interface SidecarPlaces {
  /** Whether clients connect to each other without relays. The kernel then applies the links between regions. */
  readonly direct?: boolean
  /** Whether the ports of the clients are those of `podClientPorts`. */
  readonly inPods?: boolean
  readonly addresses: ReadonlyMap<string, SidecarAddresses>
  /** Absolute path of a node's data folder. */
  readonly dataDirOf: (node: string) => string
  /** Returns a client's command in the form in which it can run. On one machine, its relative paths become absolute. */
  readonly commandOf: (node: ProcessSpec, command: readonly string[]) => string[]
}

/** Returns the addresses of a node or a service. @throws Error if the site has given it none */
export const addressIn = ({ addresses }: SidecarPlaces, name: string): SidecarAddresses =>
  required(addresses.get(name), 'the address of', name)

export const sidecarConfigs = (expanded: ExpandedTestnet, places: SidecarPlaces): SidecarConfig[] =>
  withClientsAt(plannedSidecars(expanded, places), expanded, places)

/** Derives the clients of all nodes, with the commands of these places. */
export function withClientsAt<Config extends PlannedClient>(
  planned: readonly Config[],
  { nodes }: ExpandedTestnet,
  { commandOf }: SidecarPlaces,
) {
  const byName = new Map(nodes.map(node => [node.name, node]))
  return withClients(planned, ({ name }, command) => commandOf(required(byName.get(name), 'node', name), command))
}

/** These fields are equal for all nodes, and are validated once. To do that for each node would take quadratic time. */
const sharedFields = { testnet: true, genesis: true, nodes: true, roster: true, links: true } as const
const sharedSchema = sidecarConfigSchema.pick(sharedFields)
const ownSchema = sidecarConfigSchema.omit({ ...sharedFields, client: true, genesisHash: true })

/**
 * Returns the configurations with the inputs from which client-launch.ts derives the clients. Equal parts are
 * shared objects.
 */
export function plannedSidecars(expanded: ExpandedTestnet, places: SidecarPlaces): Planned<SidecarConfig>[] {
  const { dataDirOf, direct = false, inPods = false } = places
  const { name: testnet, genesis, nodes, firstSnapshotHeight: firstHeight } = expanded
  const addressOf = (name: string): SidecarAddresses => addressIn(places, name)
  const clientPortsOf = (name: string) => required(addressOf(name).client, 'the list of ports of node', name)
  const late = new Set(nodes.flatMap(({ name, joins }) => (joins ? [name] : [])))
  const shared = sharedSchema.parse({
    testnet,
    genesis,
    nodes: nodes.map(({ name, peerId, validator, client, network }) => {
      const { host, p2p } = addressOf(name)
      // A node whose blocks Trellis triggers gets the number of its peers that start with the testnet, to wait for
      // them.
      const firstPeers = network.static.filter(peer => !late.has(peer)).length
      const waits = client?.client.isTriggered
      return {
        name,
        peerId,
        host,
        p2p,
        ...(firstHeight && { api: clientPortsOf(name).api }),
        ...(validator !== undefined && { validator }),
        ...(waits && { firstPeers }),
      }
    }),
    ...rosterOf(expanded, name => addressOf(name).host),
  })
  const senders = nodes.filter(({ load }) => load)
  const totalWeight = genesis.validators.reduce((sum, { weight }) => sum + weight, 0)
  // If a leader makes the blocks, any node may be that leader, so each is asked for a block in every interval.
  // Otherwise each is asked in proportion to its weight: with a quarter of the weight, once in four intervals on
  // average.
  const isRegular = expanded.promises.blocks === 'leader'
  const seeds = seedNodesOf(expanded)
  // The addresses of pods change, so both nodes of a pair dial (clients/sidecar/network/pod-addresses.ts).
  const inPod = inPods && direct ? { seeds, late: [...late] } : undefined
  const isMesh = inPods && !direct && needsMesh(expanded)
  // Returns the address at which all other clients dial this one, or undefined if each has its own relay to it.
  const commonAddress = (name: string): ClientMember['address'] => {
    if (!direct && !isMesh) return seeds.length > 0 ? discoveryAddress(name) : undefined
    const { host, clientHost } = addressOf(name)
    return {
      host: direct ? host : required(clientHost, 'the loopback address of node', name),
      port: required(clientPortsOf(name).p2p, 'the peer port of node', name),
    }
  }
  const portsOf = (node: NodeSpec) =>
    Object.fromEntries(
      Object.keys(requiredClient(node).client.ports).map(port => [port, clientPortsOf(node.name)[port]]),
    ) as ClientPorts
  const members = nodes.map((node): ClientMember => {
    const { p2p: _, ...ports } = portsOf(node)
    const address = commonAddress(node.name)
    return { ...node, publicKey: requiredClient(node).publicKey, ports, ...(address && { address }) }
  })
  const stored = storedMembers(members, shared.nodes)
  const dialled = inPod ? ({ network }: NodeSpec) => network.static : dialledIn(expanded)
  const setupNode = setupNodeOf(nodes)
  const password = apiPassword(expanded.seed)
  return nodes.map(node => {
    const { name, validator } = node
    const { client, settings } = requiredClient(node)
    const { host, p2p, http, admin, clientHost = host, outerHost, peerHost, client: ports = {} } = addressOf(name)
    const address = commonAddress(name)
    const filterPorts = filterPortsIn(ports)
    const announced = (): string => {
      const { host, port } = required(address, 'the address of node', name)
      return `${peerHost ?? host}:${port}`
    }
    const relayPortTo = (peer: string): number => required(ports[relayTo(peer)], 'the relay to', peer)
    const peers = seeds.length > 0 ? undefined : dialled(node)
    const knowsAll = name === setupNode && placeholdersIn(settings.exec?.setup).includes('nodes')
    const own = ownSchema.parse({
      name,
      group: node.group,
      role: node.role,
      region: node.region,
      peerId: node.peerId,
      logLevel: node.logLevel,
      dataDir: dataDirOf(name),
      ...(inPods && settings.dataPaths && { dataPaths: settings.dataPaths }),
      ...(expanded.watchWrites && { watchWrites: true }),
      ...(expanded.coverage && { coverage: expanded.coverage }),
      listen: { host, p2p, http, admin },
      ...(client.isTriggered &&
        node.weight > 0 &&
        validator && {
          makes: {
            producer: validator,
            everyMs: genesis.blockIntervalMs * (isRegular ? 1 : totalWeight / node.weight),
            isRegular,
          },
        }),
    })
    return {
      ...own,
      ...shared,
      client: {
        finality: expanded.promises.finality,
        ...(expanded.promises.blockTimes === 'other' && { blockTimes: 'other' }),
        ...(expanded.blockIntervalFrom === 'measurement' && { isIntervalMeasured: true }),
        ...(node.sync && firstHeight && { stateSync: { firstHeight, isLate: late.has(name) } }),
        ...(direct && { direct, dials: [] }),
        ...(Object.keys(filterPorts).length > 0 && { filterPorts }),
        ...(node.load && { load: { ...node.load, index: senders.indexOf(node) } }),
      },
      launch: {
        preset: client.name,
        settings,
        home: dataDirOf(name),
        listen: { ...portsOf(node), host: clientHost },
        ...(outerHost !== undefined && { outerHost }),
        ...(peerHost !== undefined && { peerHost }),
        ...(inPod && { inPod }),
        ...(firstHeight && { firstSnapshotHeight: firstHeight }),
        ...pickFamilySettings(expanded),
        ...(setupNode !== undefined && { setupNode }),
        ...(peers ? { peers } : { discovery: { seeds, announce: announced() } }),
        ...(peers && !address && { relays: peers.map(relayPortTo) }),
      },
      launchSecrets: {
        password,
        keys: Object.fromEntries((knowsAll ? nodes : [node]).map(({ name, keys }) => [name, keys])),
      },
      members: stored,
    }
  })
}
