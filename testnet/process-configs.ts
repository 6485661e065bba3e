// The configuration of the process of each node and service, whatever it runs. Pure.

import type { NodeConfig } from '../api/node-config.ts'
import type { SidecarConfig } from '../api/sidecar-config.ts'
import { executionConfigs } from './execution-config.ts'
import { nodeConfigs } from './node-config.ts'
import { serviceConfigs } from './service-config.ts'
import { type SidecarPlaces, sidecarConfigs } from './sidecar-config.ts'
import type { ExpandedTestnet } from './spec.ts'

export function processConfigs(testnet: ExpandedTestnet, places: SidecarPlaces): (NodeConfig | SidecarConfig)[] {
  const expanded = places.direct ? { ...testnet, links: [] } : testnet
  return [...configsOfNodes(expanded, places), ...serviceConfigs(expanded, places)]
}

function configsOfNodes(expanded: ExpandedTestnet, places: SidecarPlaces): (NodeConfig | SidecarConfig)[] {
  if (expanded.protocol !== 'trellis') return sidecarConfigs(expanded, places)
  if (expanded.genesis.execution) return executionConfigs(expanded, places)
  return nodeConfigs(expanded, places.addresses, places.dataDirOf)
}
