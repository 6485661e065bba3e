// Makes the configurations of the sidecars of a testnet whose nodes are clients of other projects. Pure.

import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import { placeholdersIn } from '../api/placeholders.ts'
import { isNodeName } from '../api/service.ts'
import { type SidecarConfig, sidecarConfigSchema } from '../api/sidecar-config.ts'
import type { ClientNode, ClientPorts } from '../clients/presets/client.ts'
import { apiPassword } from '../clients/presets/endpoints.ts'
import { chainDocument } from '../clients/presets/exec.ts'
import { clientConfig, setupNodeOf } from './client-config.ts'
import { getsMemberAddresses, udpPortsOf } from './direct.ts'
import { rosterOf } from './node-config.ts'
import { Placeholders, secp256k1Of } from './placeholders.ts'
import { discoveryAddress, seedNodesOf } from './seeds.ts'
import { usedPorts } from './services.ts'
import type { ExpandedTestnet, NodeSpec, ProcessSpec } from './spec.ts'

interface SidecarAddresses {
  /** Where other nodes reach it. */
  readonly host: string
  /** Where its client listens, when that differs. */
  readonly clientHost?: string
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

/** The ports that each client needs besides those of its sidecar, with the numbers at which its users expect them. */
export function clientPorts(
  expanded: ExpandedTestnet,
  direct = false,
): (node: string) => Record<string, number> | undefined {
  const byName = new Map(expanded.nodes.map(node => [node.name, node]))
  const isFixed = seedNodesOf(expanded).length === 0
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
    const relays = (isFixed ? dialled(expanded, node) : []).map((peer, index) => [
      relayTo(peer),
      FIRST_RELAY_PORT + index,
    ])
    if (expanded.genesis.execution) relays.push([FROM_RELAYS, FROM_RELAYS_PORT])
    return { ...node.client.client.ports, ...Object.fromEntries(relays) }
  }
}

/** Whether a client or the setup gets the addresses of all nodes, and no seeds provide such addresses. */
const needsMesh = (expanded: ExpandedTestnet): boolean =>
  seedNodesOf(expanded).length === 0 &&
  [...new Map(expanded.nodes.map(({ group, client }) => [group, client])).values()].some(
    client => client && (getsMemberAddresses(client) || placeholdersIn(client.settings.exec?.setup).includes('nodes')),
  )

/**
 * Returns the ports of each client in its pod. Where all need the same list of addresses, a node has the same loopback port in every
 * pod: its client listens there in its own pod, and a relay to it in all others.
 */
export function podClientPorts(expanded: ExpandedTestnet): ReturnType<typeof clientPorts> {
  const usual = clientPorts(expanded)
  if (!needsMesh(expanded)) return usual
  return own => ({
    ...usual(own),
    ...(isNodeName(own) &&
      Object.fromEntries(
        expanded.nodes.map(({ name }, index) => [name === own ? 'p2p' : relayTo(name), FIRST_RELAY_PORT + index]),
      )),
  })
}

/**
 * The peers that a node dials. Of each pair, that is a twin or the one that joins the running testnet, because the other would by then dial only
 * rarely; or else the one that lists the other's group; or else the later one.
 */
function dialled({ nodes }: Pick<ExpandedTestnet, 'nodes'>, node: NodeSpec): string[] {
  const order = new Map(nodes.map(({ name }, index) => [name, index]))
  const lists = (a: NodeSpec, b: NodeSpec): boolean => a.peerGroups?.includes(b.group) === true
  return node.network.static.filter(name => {
    const peer = nodes[order.get(name)!]!
    if (node.twinOf && !peer.twinOf) return true
    if (!node.joins !== !peer.joins) return Boolean(node.joins)
    return lists(node, peer) === lists(peer, node) ? order.get(name)! < order.get(node.name)! : lists(node, peer)
  })
}

export interface SidecarPlaces {
  /** Whether clients connect to each other without relays. The kernel then applies the links between regions. */
  readonly direct?: boolean
  /** Whether the ports of the clients are those of `podClientPorts`. */
  readonly inPods?: boolean
  readonly addresses: ReadonlyMap<string, SidecarAddresses>
  /** Absolute path of a node's data folder. */
  readonly dataDirOf: (node: string) => string
  /** A command of a client as it is to be run: on one machine, with absolute paths. */
  readonly commandOf: (node: ProcessSpec, command: readonly string[]) => string[]
}

export function sidecarConfigs(
  expanded: ExpandedTestnet,
  { addresses, dataDirOf, commandOf, direct = false, inPods = false }: SidecarPlaces,
): SidecarConfig[] {
  const { name: testnet, genesis, nodes, firstSnapshotHeight: firstHeight } = expanded
  const addressOf = (name: string): SidecarAddresses => addresses.get(name)!
  const byKey = new Map(nodes.map(({ name, validator, twinOf }) => [validator, twinOf ?? name]))
  const late = new Set(nodes.flatMap(({ name, joins }) => (joins ? [name] : [])))
  const shared = {
    testnet,
    genesis,
    nodes: nodes.map(({ name, peerId, validator, client, network }) => {
      const { host, p2p, client: ports } = addressOf(name)
      const firstPeers = network.static.filter(peer => !late.has(peer)).length
      const waits = client?.client.isTriggered
      return {
        name,
        peerId,
        host,
        p2p,
        ...(firstHeight && { api: ports!.api }),
        ...(validator !== undefined && { validator }),
        ...(waits && { firstPeers }),
      }
    }),
    ...rosterOf(expanded, name => addressOf(name).host),
  }
  const senders = nodes.filter(({ load }) => load)
  const chain = {
    id: genesis.chainId,
    genesisTime: genesis.time,
    blockIntervalMs: genesis.blockIntervalMs,
    maxBlockBytes: genesis.maxBlockBytes,
    validators: genesis.validators.map(each => ({ ...each, name: byKey.get(each.publicKey) ?? '' })),
    loadKeys: genesis.accounts.slice(0, -expanded.canaries.length).map(({ address }) => address),
    cosmos: expanded.cosmos,
  }
  const totalWeight = genesis.validators.reduce((sum, { weight }) => sum + weight, 0)
  // Each node is asked for every block, because any may be the leader.
  const isRegular = expanded.promises.blocks === 'leader'
  const seeds = seedNodesOf(expanded)
  const directly = (peer: string) => ({ peer, host: addressOf(peer).host, port: addressOf(peer).client!.p2p! })
  const isMesh = inPods && needsMesh(expanded)
  const toAll = nodes.map(({ name }) => {
    if (direct) return directly(name)
    return isMesh ? { ...directly(name), host: addressOf(name).clientHost! } : { peer: name, ...discoveryAddress(name) }
  })
  const portsOf = ({ name, client }: NodeSpec) =>
    Object.fromEntries(
      Object.keys(client!.client.ports).map(port => [port, addressOf(name).client![port]!]),
    ) as ClientPorts
  const asPeers = new Map(
    nodes.map(node => [node.name, { name: node.name, peerId: node.peerId, ports: portsOf(node) }]),
  )
  const placeholders = new Placeholders(
    nodes,
    chain,
    direct || isMesh || seeds.length > 0
      ? toAll.map(({ peer, ...address }) => ({ ...asPeers.get(peer)!, ...address }))
      : [],
  )
  const placed = nodes.map((node, index) => {
    const { name, keys, validator } = node
    const { client, publicKey } = node.client!
    const { host, clientHost = host, outerHost, client: ports = {} } = addressOf(name)
    const dials =
      seeds.length > 0
        ? toAll.toSpliced(index, 1)
        : dialled(expanded, node).map(peer =>
            direct ? directly(peer) : { peer, host: clientHost, port: ports[relayTo(peer)]! },
          )
    const isOverUdp = udpPortsOf(node.client!, seeds.length > 0).includes('p2p')
    const place: ClientNode = {
      name,
      version: node.client!.settings.version,
      password: apiPassword(expanded.seed),
      home: dataDirOf(name),
      chain,
      ...(firstHeight && { firstSnapshotHeight: firstHeight }),
      keys: {
        network: { seed: keys.network, publicKey },
        ...(keys.validator && validator && { validator: { seed: keys.validator, publicKey: validator } }),
      },
      ...(outerHost !== undefined && { outerHost }),
      listen: { ...portsOf(node), host: clientHost },
      peers: dials.map(({ peer, ...relay }) => ({
        ...asPeers.get(peer)!,
        ...relay,
        ...(isOverUdp && { libp2pId: placeholders.identity(peer, 'id.libp2p') }),
      })),
      ...(seeds.length > 0 && { discovery: { seeds, announce: `${toAll[index]!.host}:${toAll[index]!.port}` } }),
    }
    return { node, dials: isMesh ? toAll.toSpliced(index, 1) : dials, place, launch: client.launch(place) }
  })
  let document: ReturnType<typeof chainDocument> | undefined
  const parts = {
    placeholders,
    chainDocument: () => (document ??= chainDocument(chain, secp256k1Of)),
    setupNode: setupNodeOf(placed),
    commandOf,
  }
  return placed.map(each => {
    const { node, dials, launch } = each
    const { name, validator } = node
    const { client } = node.client!
    const { host, p2p, http, admin } = addressOf(name)
    const config = clientConfig(each, parts)
    const genesisText = config.files[launch.genesis]
    return sidecarConfigSchema.parse({
      name,
      group: node.group,
      role: node.role,
      region: node.region,
      peerId: node.peerId,
      logLevel: node.logLevel,
      genesisHash: genesisText === undefined ? launch.genesis : bytesToHex(sha256(utf8ToBytes(genesisText))),
      dataDir: dataDirOf(name),
      listen: { host, p2p, http, admin },
      client: {
        ...config,
        finality: expanded.promises.finality,
        ...(expanded.promises.blockTimes === 'other' && { blockTimes: 'other' }),
        ...(node.sync && firstHeight && { stateSync: { firstHeight, isLate: late.has(name) } }),
        ...(direct ? { direct, dials: [] } : { dials }),
        ...(node.load && { load: { ...node.load, index: senders.indexOf(node) } }),
      },
      ...(client.isTriggered &&
        !node.twinOf &&
        validator && {
          makes: {
            producer: validator,
            everyMs: genesis.blockIntervalMs * (isRegular ? 1 : totalWeight / node.weight),
            isRegular,
          },
        }),
      ...shared,
    })
  })
}
