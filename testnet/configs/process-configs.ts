// The configuration of the process of each node and service, whatever it runs. Pure.

import type { ExecutionConfig } from '../../api/configs/execution-config.ts'
import type { NodeConfig } from '../../api/configs/node-config.ts'
import type { SidecarConfig } from '../../api/configs/sidecar-config.ts'
import type { ExpandedTestnet } from '../spec.ts'
import type { Planned } from './client-launch.ts'
import { executionConfigs, plannedExecutions } from './execution-config.ts'
import { nodeConfigs } from './node-config.ts'
import { serviceConfigs } from './service-config.ts'
import { plannedSidecars, type SidecarPlaces, sidecarConfigs } from './sidecar-config.ts'

/** Returns the complete configuration of each node, and then of each service. */
export function processConfigs(testnet: ExpandedTestnet, places: SidecarPlaces): (NodeConfig | SidecarConfig)[] {
  // With direct connections the kernel applies the links between regions, so the nodes must not apply them again.
  const expanded = places.direct ? { ...testnet, links: [] } : testnet
  return [...configsOfNodes(expanded, places), ...serviceConfigs(expanded, places)]
}

/**
 * The configuration of a pod. That of a client has the inputs from which the pod derives the rest (client-launch.ts).
 */
export type PodConfig = NodeConfig | SidecarConfig | Planned<ExecutionConfig> | Planned<SidecarConfig>

/** Returns the configurations of `processConfigs`, without deriving the files and commands of clients. */
export function plannedConfigs(testnet: ExpandedTestnet, places: SidecarPlaces): PodConfig[] {
  const expanded = places.direct ? { ...testnet, links: [] } : testnet
  if (expanded.protocol === 'trellis' && !expanded.genesis.execution) return processConfigs(testnet, places)
  const nodes = expanded.genesis.execution ? plannedExecutions(expanded, places) : plannedSidecars(expanded, places)
  return [...nodes, ...serviceConfigs(expanded, places)]
}

function configsOfNodes(expanded: ExpandedTestnet, places: SidecarPlaces): (NodeConfig | SidecarConfig)[] {
  if (expanded.protocol !== 'trellis') return sidecarConfigs(expanded, places)
  if (expanded.genesis.execution) return executionConfigs(expanded, places)
  return nodeConfigs(expanded, places.addresses, places.dataDirOf)
}
