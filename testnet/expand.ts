// Expands a Testnet to its nodes. Pure: the same document gives the same result, byte for byte, on every machine.

import { firstSnapshotHeight } from '../api/client/state-sync.ts'
import type { Genesis } from '../api/configs/node-config.ts'
import { isOpen } from '../api/control/link.ts'
import { resolveCalendar } from '../api/testnet/calendar.ts'
import { expectedJoinMs } from '../api/testnet/join-time.ts'
import { calendarOf, chainWithPeriods, clientWithCalendar } from '../api/testnet/preset-calendar.ts'
import { clientNameOf, presetAlone } from '../api/testnet/protocols.ts'
import { regionLink } from '../api/testnet/regions.ts'
import { startingClient } from '../api/testnet/releases.ts'
import { isProducer, isTwin, type Role } from '../api/testnet/roles.ts'
import { usedNodesOf } from '../api/testnet/service.ts'
import { builtInSettingsOf, mergeSettings, type Settings } from '../api/testnet/settings.ts'
import { foreignUses } from '../api/testnet/several-testnets.ts'
import {
  blockIntervalOf,
  builtInLoad,
  FUNDED_RUN_ACCOUNTS,
  keptReleases,
  MAX_DEFAULT_SENDERS,
  protocolOf,
  runsClients,
  seedOf,
  sendsByDefault,
  type Testnet,
  type TestnetGroup,
  type TestnetNetwork,
  topologyOf,
} from '../api/testnet/testnet.ts'
import { byteCount } from '../api/values/units.ts'
import type { SelectableNode } from '../chaos/model/select.ts'
import { clients } from '../clients/families/presets.ts'
import { pickFamilySettings } from '../clients/families/specs.ts'
import { withExec } from '../clients/families/with-exec.ts'
import { anyProgram } from '../clients/presets/exec.ts'
import { seededRng } from '../foundation/math/random.ts'
import { required } from '../foundation/required.ts'
import { attachedFields } from './attached.ts'
import { genesisOf } from './configs/genesis.ts'
import { stackParameters } from './configs/stack-parameters.ts'
import { withDifferences } from './experiments/differences.ts'
import { loadFactsOf } from './experiments/load.ts'
import { namedProcesses } from './experiments/node-processes.ts'
import { blockIntervalSource, chainPromises } from './experiments/promises.ts'
import { changesOfGroup } from './experiments/validator-changes.ts'
import { derive } from './identity.ts'
import { followings, peerings, twinPeerings, withListedPeers } from './network/topology.ts'
import { type ProcessGroup, serviceClient, serviceSettingsOf, serviceSpec, servicesUsing } from './services.ts'
import type { ExpandedTestnet, FundedAccount, NodeSpec, RegionLink } from './spec.ts'

/** The region of every node in a testnet without regions. */
export const DEFAULT_REGION = 'default'

/**
 * Expands a parsed testnet (chaos/experiment/resources.ts). Nodes are in the order of its groups.
 * `given` is the genesis that the testnet began with; without it, one is made from the document.
 */
export function expand(testnet: Testnet, given?: Genesis): ExpandedTestnet {
  const { metadata, spec } = testnet
  const seed = seedOf(testnet)
  const regions = regionsOf(testnet)
  const members = spec.groups.flatMap(group => membersOf(group, testnetSettings(testnet), regions))
  const bootstrap = members.filter(({ group }) => group.role === 'bootstrap').map(({ name }) => name)
  const staticPeers = staticPeersOf(members, spec, seed)
  const load = spec.load ?? builtInLoad
  const promises = chainPromises(testnet)
  // Nodes that were added after the genesis are not in it, so they have no funds for the load and no weight.
  const isIn = membership(given)
  const senders = loadSenders(members, spec).filter(({ name }) =>
    isIn.account(() => derive(seed, `load/${name}/0`).publicKey),
  )
  const sending = new Set(senders.map(({ name }) => name))
  // A built-in node gets the private key of a load account. A client gets its address in our genesis, and uses that as
  // a private key. So the client's genesis can be derived from ours alone, even after nodes were removed.
  const loadKey = (name: string, index: number): string =>
    derive(seed, `load/${name}/${index}`)[runsClients(spec) ? 'publicKey' : 'seed']

  const uniform = members.map(({ name, group, index, region, settings, twinOf }): NodeSpec => {
    const network = derive(seed, `network/${name}`)
    const client = clientOf(testnet, group)
    const changes = changesOfGroup(spec, group, client ?? {}, promises)
    const hasWeight = isProducer(group) || group.weight !== undefined || twinOf
    const key = hasWeight || changes?.join ? derive(seed, `validator/${twinOf ?? name}`) : undefined
    const weight = key && hasWeight ? isIn.weight(() => key.publicKey, settings.weight) : 0
    const validator = weight > 0 || changes?.join ? key : undefined
    const { dht, exchange, ...first } = settings.discovery
    const identities = Array.from(
      { length: (group.identities ?? 1) - 1 },
      (_, at) => derive(seed, `network/${name}/${at + 1}`).seed,
    )
    const peers = staticPeers?.get(name) ?? []
    const listed = group.nodes && required(group.nodes[index], 'the listed node', name)
    return {
      name,
      group: group.name,
      index,
      role: group.role,
      ...(group.sync === 'snapshot' && { sync: group.sync }),
      region,
      weight: twinOf ? 0 : weight,
      ...(twinOf && { twinOf }),
      logLevel: settings.logLevel,
      websocket: settings.websocket,
      keys: {
        network: network.seed,
        ...(validator && { validator: validator.seed }),
        ...(identities.length > 0 && { identities }),
      },
      peerId: client && !spec.chain.execution ? client.client.peerId(network.publicKey) : network.peerId,
      ...(validator && { validator: validator.publicKey }),
      ...(changes && { changes }),
      network: {
        ...stackParameters(spec.network, settings, spec.network.topology.shape === 'star' ? peers.length : 0),
        discovery: { dht, exchange },
        limits: settings.limits,
        bootstrap: first.bootstrap ? without(bootstrap, name, group.role) : [],
        static: peers,
      },
      ...(sending.has(name) && { load: loadOf(load, senders.length, index => loadKey(name, index)) }),
      ...(client && { client: { ...client, publicKey: network.publicKey } }),
      ...(group.reachable === false && { reachable: false }),
      ...(group.peers && { peerGroups: group.peers }),
      ...(group.joins && { joins: group.joins }),
      ...releaseField(testnet, name, group),
      ...(listed && attachedFields(group, listed, weight, changes?.join !== undefined)),
    }
  })

  const nodes = withDifferences(uniform, spec)

  const runAccounts = Array.from({ length: FUNDED_RUN_ACCOUNTS }, (_, index): FundedAccount => {
    // These accounts were once called canaries. To rename the purpose would change the genesis of every
    // existing testnet.
    const { seed: key, publicKey } = derive(seed, `canary/${index}`)
    return { seed: key, address: publicKey }
  })
  const blockIntervalFrom = blockIntervalSource(testnet)
  const calendar = resolveCalendar(calendarOf(spec))
  const snapshotHeight = firstSnapshotHeight(spec)
  const ownGenesis = (): Genesis => {
    const validators = nodes.flatMap(({ validator, weight }) =>
      validator && weight > 0 ? [{ publicKey: validator, weight }] : [],
    )
    const sent = senders.flatMap(({ name }) =>
      Array.from({ length: load.accounts }, (_, index) => derive(seed, `load/${name}/${index}`).publicKey),
    )
    return genesisOf(testnet, validators, [...sent, ...runAccounts.map(({ address }) => address)])
  }
  const genesis = given ?? ownGenesis()
  const services = serviceSettingsOf(spec).map(each => serviceSpec(each, testnetSettings(testnet)))
  return {
    name: metadata.name,
    seed,
    protocol: protocolOf(spec),
    promises,
    ...(calendar.length > 0 && { calendar }),
    ...(blockIntervalFrom && { blockIntervalFrom }),
    ...(snapshotHeight && { firstSnapshotHeight: snapshotHeight }),
    genesis,
    load: loadFactsOf(testnet, nodes, genesis.blockIntervalMs),
    ...pickFamilySettings(chainWithPeriods(spec)),
    ...(spec.releases && { releases: spec.releases }),
    ...(spec.network.defences && { defences: spec.network.defences }),
    ...(spec.chaos?.watchWrites && { watchWrites: true }),
    ...(spec.chaos?.coverage && runsClients(spec) && { coverage: { packages: spec.chaos.coveredPackages ?? [] } }),
    regions,
    links: linksBetween(regions, spec.network),
    nodes,
    ...(services.length > 0 && { services }),
    ...(foreignUses(testnet).length > 0 && { uses: foreignUses(testnet) }),
    joinedAfterGenesis: nodes
      .filter(
        ({ role, weight, load }) => (isProducer({ role }) && weight === 0) || (role === 'load' && load === undefined),
      )
      .map(({ name }) => name),
    runAccounts,
  }
}

/**
 * Returns the client that a group's nodes run, with its settings. Built-in nodes have one only if they drive an
 * execution client.
 */
export function clientOf(
  { spec }: Pick<Testnet, 'spec'>,
  group: ProcessGroup,
): Omit<NonNullable<NodeSpec['client']>, 'publicKey'> | undefined {
  if (group.service) return serviceClient(group.service)
  const client = startingClient(spec, group)
  const name = clientNameOf(spec.chain, client)
  if (!name) return undefined
  const settings = clientWithCalendar(spec, client ?? presetAlone)
  return { client: withExec(name === 'exec' ? anyProgram(settings) : clients[name], settings.exec), settings }
}

/**
 * Returns the fixed peers of each node, or undefined if nodes discover their peers. Light nodes relay no blocks, so the
 * topology connects only the others.
 */
function staticPeersOf(
  all: readonly Member[],
  spec: Testnet['spec'],
  seed: string,
): ReadonlyMap<string, readonly string[]> | undefined {
  const { shape, degree = 2 } = topologyOf(spec)
  if (shape === 'discovered') return undefined
  const members = all.filter(({ group }) => !isTwin(group))
  const blockIntervalMs = blockIntervalOf(spec)
  const joinsAt = new Map(members.map(({ name, group }) => [name, expectedJoinMs(group, blockIntervalMs)]))
  const isLight = ({ group }: Member): boolean => group.role === 'light'
  const full = members.filter(member => !isLight(member) && !member.group.peers).map(({ name }) => name)
  const light = members.filter(isLight).map(({ name }) => name)
  const behindNat = new Set(members.filter(({ group }) => group.reachable === false).map(({ name }) => name))
  const first = full.filter(name => joinsAt.get(name) === 0 && !behindNat.has(name))
  const shaped = peerings(shape, full, degree, seededRng(`${seed}/topology`), name => joinsAt.get(name) ?? 0)
  const relaying = members.filter(member => !isLight(member))
  const peers = withListedPeers(shaped, relaying)
  return new Map([...peers, ...followings(light, first), ...twinPeerings(peers, twinsOf(all))])
}

/**
 * Returns lookups for the weight of a validator and for whether an account is funded. If the testnet already has a
 * genesis, that decides. Otherwise every node gets what the spec asks for. Keys are passed as functions, because they
 * are costly to derive.
 */
function membership(genesis: Genesis | undefined) {
  const weights = genesis && new Map(genesis.validators.map(({ publicKey, weight }) => [publicKey, weight]))
  const accounts = genesis && new Set(genesis.accounts.map(({ address }) => address))
  return {
    weight: (validator: () => string, asked: number): number => (weights ? (weights.get(validator()) ?? 0) : asked),
    account: (address: () => string): boolean => accounts?.has(address()) ?? true,
  }
}

/**
 * Returns the bootstrap nodes without the node itself. All nodes of other roles get the same array, which saves memory.
 */
const without = (bootstrap: readonly string[], name: string, role: Role): readonly string[] =>
  role === 'bootstrap' ? bootstrap.filter(other => other !== name) : bootstrap

/** Returns each node with the properties by which experiments select nodes, in the order of the groups. */
export function placements(testnet: Testnet): (SelectableNode & { role: Role })[] {
  const settings = testnetSettings(testnet)
  const members = testnet.spec.groups.flatMap(group => membersOf(group, settings, regionsOf(testnet)))
  const twins = twinsOf(members)
  const services = serviceSettingsOf(testnet.spec).map(each => ({
    name: each.name,
    uses: usedNodesOf(each),
    ...(each.sharesNetwork && { sharesNetwork: true }),
  }))
  const processes = new Map(
    testnet.spec.groups.map(group => {
      const client = clientOf(testnet, group)
      return [group.name, client && { processes: namedProcesses(client, Boolean(testnet.spec.chain.execution)) }]
    }),
  )
  return members.map(({ name, group, region }) => ({
    name,
    group: group.name,
    role: group.role,
    region,
    ...(group.role === 'attacker' && group.weight !== undefined && { weight: group.weight }),
    ...releaseField(testnet, name, group),
    ...(twins.has(name) && { twin: { name: required(twins.get(name), 'the twin of', name) } }),
    ...servicesUsing(name, services),
    ...processes.get(group.name),
  }))
}

/**
 * Returns the release with which a node begins a run, as a field; nothing if neither its group nor an earlier run has
 * chosen one.
 */
function releaseField(testnet: Testnet, node: string, group: TestnetGroup) {
  const release = testnet[keptReleases]?.get(node) ?? group.release
  return release && { release }
}

const regionsOf = ({ spec }: Testnet): string[] =>
  spec.network.regions.length > 0 ? spec.network.regions.map(({ name }) => name) : [DEFAULT_REGION]

/** One node of a group with its merged settings, before it gets its keys and peers. */
interface Member {
  readonly name: string
  readonly group: TestnetGroup
  readonly index: number
  readonly region: string
  readonly settings: Settings
  /** The name of the validator, if this is a twin. */
  readonly twinOf: string | undefined
}

/** Returns the name of each twin by that of its validator. */
const twinsOf = (members: readonly Member[]): ReadonlyMap<string, string> =>
  new Map(members.flatMap(({ name, twinOf }) => (twinOf ? [[twinOf, name]] : [])))

/** Returns the settings that apply to the whole testnet: the built-in defaults, overridden by those of its file. */
function testnetSettings({ spec }: Testnet): Settings {
  return mergeSettings(builtInSettingsOf({ ...spec.network, topology: topologyOf(spec) }), {
    ...spec.defaults,
    network: spec.network,
  })
}

/** Returns the nodes of a group. `below` has the settings of the testnet, which the group and its overrides change. */
function membersOf(group: TestnetGroup, below: Settings, regions: readonly string[]): Member[] {
  const groupSettings = mergeSettings(below, group)
  return Array.from({ length: group.count }, (_, index) => {
    const override = group.overrides.find(candidate => candidate.index === index)
    const settings = override ? mergeSettings(groupSettings, override) : groupSettings
    const region = settings.region ?? regions[index % regions.length] ?? DEFAULT_REGION
    return {
      name: group.nodes?.[index]?.name ?? `${group.name}-${index}`,
      group,
      index,
      region,
      settings,
      twinOf: group.twinOf && `${group.twinOf}-${index}`,
    }
  })
}

/**
 * Returns the nodes that send the load, which are those with the role `load`. A testnet of clients needs no such group:
 * its ordinary nodes then share the load.
 */
function loadSenders(members: readonly Member[], spec: Testnet['spec']): Member[] {
  const chosen = members.filter(({ group }) => group.role === 'load')
  if (chosen.length > 0 || !spec.load || !runsClients(spec)) return chosen
  return members.filter(({ group }) => sendsByDefault(group)).slice(0, MAX_DEFAULT_SENDERS)
}

/** Returns one sender's part of the load, which this number of `nodes` share equally. */
function loadOf(
  load: NonNullable<Testnet['spec']['load']>,
  nodes: number,
  keyOf: (account: number) => string,
): NonNullable<NodeSpec['load']> {
  return {
    rate: load.rate / nodes,
    payloadBytes: byteCount(load.payload),
    accounts: Array.from({ length: load.accounts }, (_, index) => keyOf(index)),
  }
}

const linksBetween = (regions: readonly string[], network: TestnetNetwork): RegionLink[] =>
  regions
    .flatMap(from => regions.map(to => ({ from, to, link: regionLink(network, from, to) })))
    .filter(({ link }) => !isOpen(link))
