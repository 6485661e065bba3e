// Decides how the clients of a testnet on this machine connect. With a network namespace each, they connect *directly*,
// and the kernel injects faults into real packets. Otherwise they connect through *relays*, which are TCP proxies in
// their sidecars.

import { hasListedNodes } from '../../api/testnet/attached.ts'
import { runsClients, type Testnet } from '../../api/testnet/testnet.ts'
import { required } from '../../foundation/required.ts'
import { namesImages } from '../../testnet/containers/images.ts'
import { getsMemberAddresses, udpPortsOf, whyDirect } from '../../testnet/network/direct.ts'
import { seedNodesOf } from '../../testnet/network/seeds.ts'
import { processesIn } from '../../testnet/services.ts'
import type { ExpandedTestnet } from '../../testnet/spec.ts'
import { LocalError } from '../errors.ts'
import { HOSTS_PER_RANGE } from '../start/addresses.ts'
import type { TestnetRecord } from '../state/record.ts'
import { hostAt } from './plan.ts'
import { findObstacle, type Obstacle, OPT_OUT } from './support.ts'

export interface NetworkChoice {
  /** Whether the nodes get namespaces. */
  readonly direct: boolean
  /** Adds the nodes' namespaces to the record, or the reason why they have none. */
  readonly place: (record: TestnetRecord) => TestnetRecord
}

/**
 * Chooses the network of a testnet, and tells `progress` if this machine allows only relays.
 * @throws LocalError if the clients cannot work through relays.
 */
export async function chooseNetwork(
  { spec }: Testnet,
  expanded: ExpandedTestnet,
  progress: (text: string) => void,
): Promise<NetworkChoice> {
  if (!runsClients(spec) || hasListedNodes(spec)) return { direct: false, place: record => record }
  const isWanted = spec.chaos?.kernel !== false
  if (isWanted && namesImages(spec)) return { direct: true, place: record => withRegionLinks(record, expanded) }
  const obstacle = isWanted
    ? await obstacleOf(expanded)
    : { reason: `the Testnet says ${OPT_OUT}`, fix: 'remove that line' }
  if (!obstacle) return { direct: true, place: record => withNamespaces(record, expanded) }
  const { reason, fix } = obstacle
  const need = whyNoRelays({ spec }, expanded)
  if (need !== undefined)
    throw new LocalError(
      'no-network',
      `${need}, but ${expanded.name} gets only relays, which carry TCP between fixed peers, because ${reason}`,
      fix,
    )
  if (isWanted) progress(`clients connect through relays, because ${reason}; for real packets, ${fix}`)
  return { direct: false, place: record => ({ ...record, whyNoNamespaces: reason }) }
}

/** Returns why the clients of the testnet cannot work through relays. */
export const whyNoRelays = (testnet: Pick<Testnet, 'spec'>, expanded: ExpandedTestnet): string | undefined =>
  whyDirect(testnet) ?? whySharedAddresses(expanded)

/** On one machine each node has relays at addresses of its own, so no address of a node is valid for all others. */
function whySharedAddresses(expanded: ExpandedTestnet): string | undefined {
  if (seedNodesOf(expanded).length > 0) return 'seeds need direct connections'
  const node = expanded.nodes.find(({ name, client }) =>
    getsMemberAddresses(required(client, 'the client of node', name)),
  )
  return node && `the addresses in {members} of group ${node.group} need direct connections to be the same on all nodes`
}

/** Returns why this testnet cannot have namespaces on this machine, or undefined if it can. */
async function obstacleOf(expanded: ExpandedTestnet): Promise<Obstacle | undefined> {
  if (processesIn(expanded).length <= HOSTS_PER_RANGE) return await findObstacle()
  return { reason: `at most ${HOSTS_PER_RANGE} nodes get namespaces`, fix: 'start fewer nodes' }
}

/** Returns the record with each node's address and UDP ports inside its namespace. */
function withNamespaces(record: TestnetRecord, expanded: ExpandedTestnet): TestnetRecord {
  const hasSeeds = seedNodesOf(expanded).length > 0
  const processes = processesIn(expanded)
  const nodes = record.nodes.map((node, index) => {
    const names = udpPortsOf(required(processes[index]?.client, 'the client of node', node.name), hasSeeds)
    const udpPorts = [...new Set(names.map(name => required(node.address.client?.[name], 'the port', name)))]
    return { ...node, inside: { host: hostAt(index), udpPorts } }
  })
  return withRegionLinks({ ...record, nodes }, expanded)
}

const withRegionLinks = (record: TestnetRecord, { links }: ExpandedTestnet): TestnetRecord =>
  links.length > 0 ? { ...record, regionLinks: [...links] } : record
