// Makes the configurations of nodes with an execution client: that of a node, and the client as its sidecar would run it. Pure.
import type { ExecutionConfig } from '../../api/configs/execution-config.ts'
import { executionClients } from '../../api/testnet/protocols.ts'
import { describePeriods } from '../../clients/families/specs.ts'
import type { ExpandedTestnet } from '../spec.ts'
import type { Planned } from './client-launch.ts'
import { restoredMembers, storedMembers } from './members.ts'
import { nodeConfigs } from './node-config.ts'
import { FROM_RELAYS, plannedSidecars, type SidecarPlaces, withClientsAt } from './sidecar-config.ts'

export const executionConfigs = (expanded: ExpandedTestnet, places: SidecarPlaces): ExecutionConfig[] =>
  withClientsAt(plannedExecutions(expanded, places), expanded, places).map(({ genesisHash: _, ...config }) => config)

/** Returns the configurations with the inputs from which client-launch.ts derives the clients. */
export function plannedExecutions(expanded: ExpandedTestnet, places: SidecarPlaces): Planned<ExecutionConfig>[] {
  const { addresses, dataDirOf } = places
  // Clients know each other by identities of their own. Link rows name those of the nodes.
  const clients = expanded.nodes.map(node => ({ ...node, peerId: node.client!.client.peerId(node.client!.publicKey) }))
  const sidecars = plannedSidecars(
    { ...expanded, nodes: clients },
    { ...places, dataDirOf: node => `${dataDirOf(node)}/execution` },
  )
  const nodes = expanded.nodes.map(({ name, peerId }) => {
    const { host, p2p, client } = addresses.get(name)!
    return {
      name,
      peerId,
      host,
      p2p: client![FROM_RELAYS] ?? p2p,
      ...(expanded.firstSnapshotHeight && { api: client!.api! }),
    }
  })
  const members = storedMembers(restoredMembers(sidecars[0]!.members, sidecars[0]!.nodes), nodes)
  const lastForkHeight = lastForkHeightOf(expanded)
  return nodeConfigs(expanded, addresses, dataDirOf).map((config, index) => {
    const { client, coverage, launch, launchSecrets, dataDir } = sidecars[index]!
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

function lastForkHeightOf({ calendar = [], nodes }: ExpandedTestnet): number {
  const forks = describePeriods({ execution: executionClients.find(name => name === nodes[0]?.client?.client.name) })
  return Math.max(0, ...calendar.map(({ name, unit, at = 0 }) => (name in forks && unit === 'blocks' ? at : 0)))
}
