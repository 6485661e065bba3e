// Makes the configurations of the companions of a testnet whose nodes are clients of other projects. Pure.
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'
import { stringify } from 'smol-toml'
import { type CompanionConfig, companionConfigSchema } from '../../api/companion-config.ts'
import { type ConfigLayer, mergeLayers } from '../../api/config-layers.ts'
import type { ClientSettings } from '../../api/protocols.ts'
import type { Launch } from '../../clients/presets/client.ts'
import { fill } from '../../clients/presets/exec.ts'
import { rosterOf } from './node-config.ts'
import { discoveryAddress, seedNodesOf } from './seeds.ts'
import type { ExpandedTestnet, NodeSpec } from './spec.ts'

interface CompanionAddresses {
  /** Where other nodes reach it. */
  readonly host: string
  /** Where its client listens, when that differs. */
  readonly clientHost?: string
  readonly p2p: number
  readonly http: number
  readonly admin: number
  /** As `clientPorts` names them. */
  readonly client?: Readonly<Record<string, number>> | undefined
}

const relayTo = (peer: string): string => `to ${peer}`
const FIRST_RELAY_PORT = 17_500
/** Where a node takes the connections for its execution client, because its own stack has the port `p2p`. */
export const FROM_RELAYS = 'from relays'
export const FROM_RELAYS_PORT = FIRST_RELAY_PORT - 1

/** The ports that each client needs besides those of its companion, with the numbers at which its users expect them. */
export function clientPorts(expanded: ExpandedTestnet): (node: string) => Record<string, number> | undefined {
  const byName = new Map(expanded.nodes.map(node => [node.name, node]))
  const isFixed = seedNodesOf(expanded).length === 0
  return name => {
    const node = byName.get(name)
    if (!node?.client) return undefined
    const relays = (isFixed ? dialled(expanded, node) : []).map((peer, index) => [
      relayTo(peer),
      FIRST_RELAY_PORT + index,
    ])
    if (expanded.genesis.execution) relays.push([FROM_RELAYS, FROM_RELAYS_PORT])
    return { ...node.client.client.ports, ...Object.fromEntries(relays) }
  }
}

/** The peers that a node dials: of each pair, the later one dials. */
function dialled({ nodes }: Pick<ExpandedTestnet, 'nodes'>, { name, network }: NodeSpec): string[] {
  const order = new Map(nodes.map((node, index) => [node.name, index]))
  return network.static.filter(peer => order.get(peer)! < order.get(name)!)
}

export interface CompanionPlaces {
  readonly addresses: ReadonlyMap<string, CompanionAddresses>
  /** Absolute path of a node's data folder. */
  readonly dataDirOf: (node: string) => string
  /** A command of a client as it is to be run: on one machine, with absolute paths. */
  readonly commandOf: (node: NodeSpec, command: readonly string[]) => string[]
}

export function companionConfigs(
  expanded: ExpandedTestnet,
  { addresses, dataDirOf, commandOf }: CompanionPlaces,
): CompanionConfig[] {
  const { name: testnet, genesis, nodes } = expanded
  const addressOf = (name: string): CompanionAddresses => addresses.get(name)!
  const byKey = new Map(nodes.map(({ name, validator }) => [validator, name]))
  const late = new Set(nodes.flatMap(({ name, joins }) => (joins ? [name] : [])))
  const shared = {
    testnet,
    genesis,
    nodes: nodes.map(({ name, peerId, validator, client, network }) => {
      const { host, p2p } = addressOf(name)
      const firstPeers = network.static.filter(peer => !late.has(peer)).length
      const waits = client?.client.makesBlocks === false
      return { name, peerId, host, p2p, ...(validator !== undefined && { validator }), ...(waits && { firstPeers }) }
    }),
    ...rosterOf(expanded, name => addressOf(name).host),
  }
  const senders = nodes.filter(({ load }) => load)
  const chain = {
    id: testnet,
    genesisTime: genesis.time,
    blockIntervalMs: genesis.blockIntervalMs,
    maxBlockBytes: genesis.maxBlockBytes,
    validators: genesis.validators.map(each => ({ ...each, name: byKey.get(each.publicKey) ?? '' })),
    loadKeys: senders.flatMap(({ load }) => load!.accounts),
  }
  const totalWeight = genesis.validators.reduce((sum, { weight }) => sum + weight, 0)
  const seeds = seedNodesOf(expanded)
  const toAll = nodes.map(({ name }) => ({ peer: name, ...discoveryAddress(name) }))
  return nodes.map((node, index) => {
    const { name, keys, validator } = node
    const { client, settings, publicKey } = node.client!
    const { host, clientHost = host, p2p, http, admin, client: ports = {} } = addressOf(name)
    const { p2p: ownP2p = 0, api = 0, engine } = ports
    const dials =
      seeds.length > 0
        ? toAll.toSpliced(index, 1)
        : dialled(expanded, node).map(peer => ({ peer, host: clientHost, port: ports[relayTo(peer)]! }))
    const launch = client.launch({
      name,
      home: dataDirOf(name),
      chain,
      keys: {
        network: { seed: keys.network, publicKey },
        ...(keys.validator && validator && { validator: { seed: keys.validator, publicKey: validator } }),
      },
      listen: {
        host: clientHost,
        p2p: ownP2p,
        api,
        ...(engine !== undefined && { engine }),
        metrics: ports.metrics ?? 0,
      },
      peers: dials.map(({ peer, ...relay }) => ({ name: peer, peerId: peerIdOf(nodes, peer), ...relay })),
      ...(seeds.length > 0 && { discovery: { seeds, announce: `${toAll[index]!.host}:${toAll[index]!.port}` } }),
    })
    const files = textsOf(launch, settings)
    const absolute = ([program = '', ...args]: readonly string[]): string[] =>
      commandOf(node, [program === client.program ? (settings.command ?? program) : program, ...args])
    const genesisText = files[launch.genesis]
    return companionConfigSchema.parse({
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
        name: client.name,
        command: absolute([client.program, ...launch.args, ...settings.args]),
        env: settings.env,
        files,
        initial: textsOf({ files: launch.initial }),
        chainData: launch.chainData,
        ...(launch.prepare && { prepare: launch.prepare.map(absolute) }),
        ...(launch.status && { status: absolute(launch.status) }),
        ...(launch.speaks && { speaks: launch.speaks }),
        ...(launch.submit && { submit: absolute(launch.submit) }),
        host: clientHost,
        p2p: ownP2p,
        api,
        dials,
        ...(node.load && { load: { ...node.load, index: senders.indexOf(node) } }),
        ...(engine !== undefined && { engine }),
        ...(launch.password !== undefined && { password: launch.password }),
      },
      ...(!client.makesBlocks &&
        validator && {
          makes: { producer: validator, everyMs: (genesis.blockIntervalMs * totalWeight) / node.weight },
        }),
      ...shared,
    })
  })
}

const peerIdOf = (nodes: readonly NodeSpec[], name: string): string => nodes.find(node => node.name === name)!.peerId

/** The text of each file, with what the settings change or add. */
function textsOf(
  { files, placeholders = {} }: Pick<Launch, 'files' | 'placeholders'>,
  settings?: ClientSettings,
): Record<string, string> {
  const given = Object.entries(settings?.files ?? {})
  const texts = given.flatMap(([path, content]) =>
    typeof content === 'string' ? [[path, fill(content, placeholders)] as const] : [],
  )
  const fields = given.flatMap(([path, content]) => (typeof content === 'string' ? [] : [[path, content] as const]))
  const merged = mergeLayers(files, Object.fromEntries(fields)) as Readonly<Record<string, ConfigLayer>>
  return { ...Object.fromEntries(Object.entries(merged).map(render)), ...Object.fromEntries(texts) }
}

const render = ([path, fields]: readonly [string, ConfigLayer]): [string, string] => [path, textOf(path, fields)]

function textOf(path: string, fields: ConfigLayer): string {
  if (path.endsWith('.toml')) return stringify(fields)
  if (!path.endsWith('.conf')) return `${JSON.stringify(fields, null, 2)}\n`
  // A name with several values has a line for each.
  return Object.entries(fields)
    .flatMap(([name, value]) => [value].flat().map(each => `${name}=${each}\n`))
    .join('')
}
