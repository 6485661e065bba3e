// Makes the configurations of built-in nodes that drive an execution client, such as geth. Each combines the
// configuration of a built-in node with the client that a sidecar would run. Pure.

import type { ExecutionConfig } from '../../api/configs/execution-config.ts'
import { executionClients } from '../../api/testnet/protocols.ts'
import { describePeriods } from '../../clients/families/specs.ts'
import { required } from '../../foundation/required.ts'
import { type ExpandedTestnet, requiredClient } from '../spec.ts'
import type { Planned } from './client-launch.ts'
import { restoredMembers, storedMembers } from './members.ts'
import { nodeConfigs } from './node-config.ts'
import { FROM_RELAYS, plannedSidecars, type SidecarPlaces, withClientsAt } from './sidecar-config.ts'

/** Returns the complete configuration of each node, with the files and commands of its client. */
export const executionConfigs = (expanded: ExpandedTestnet, places: SidecarPlaces): ExecutionConfig[] =>
  withClientsAt(plannedExecutions(expanded, places), expanded, places).map(({ genesisHash: _, ...config }) => config)

/** Returns the configurations with the inputs from which client-launch.ts derives the clients. */
export function plannedExecutions(expanded: ExpandedTestnet, places: SidecarPlaces): Planned<ExecutionConfig>[] {
  const { addresses, dataDirOf } = places
  // The execution clients have peer ids of their own, while link rules name the peer ids of the built-in nodes.
  const clients = expanded.nodes.map(node => {
    const { client, publicKey } = requiredClient(node)
    return { ...node, peerId: client.peerId(publicKey) }
  })
  const sidecars = plannedSidecars(
    { ...expanded, nodes: clients },
    { ...places, dataDirOf: node => `${dataDirOf(node)}/execution` },
  )
  const nodes = expanded.nodes.map(({ name, peerId }) => {
    const { host, p2p, client } = required(addresses.get(name), 'the address of node', name)
    const ports = required(client, 'the list of ports of node', name)
    return {
      name,
      peerId,
      host,
      p2p: ports[FROM_RELAYS] ?? p2p,
      ...(expanded.firstSnapshotHeight && { api: required(ports.api, 'the API port of node', name) }),
    }
  })
  const first = required(sidecars[0], 'the first node')
  const members = storedMembers(restoredMembers(first.members, first.nodes), nodes)
  const lastForkHeight = lastForkHeightOf(expanded)
  return nodeConfigs(expanded, addresses, dataDirOf).map((config, index) => {
    const { client, coverage, launch, launchSecrets, dataDir } = required(
      sidecars[index],
      'the client of node',
      config.name,
    )
    return {
      ...config,
      client,
      ...(coverage && { coverage }),
      launch,
      launchSecrets,
      members,
      clientDir: dataDir,
      nodes,
      ...(lastForkHeight && { lastForkHeight }),
    }
  })
}

/** Returns the greatest height at which the calendar has a fork of the execution client, or 0 if it has none. */
function lastForkHeightOf({ calendar = [], nodes }: ExpandedTestnet): number {
  const forks = describePeriods({ execution: executionClients.find(name => name === nodes[0]?.client?.client.name) })
  return Math.max(0, ...calendar.map(({ name, unit, at = 0 }) => (name in forks && unit === 'blocks' ? at : 0)))
}
