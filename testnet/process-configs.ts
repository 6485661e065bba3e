// The configuration of each node's process, whatever it runs. Pure.
import type { CompanionConfig } from '../api/companion-config.ts'
import type { NodeConfig } from '../api/node-config.ts'
import { type CompanionPlaces, companionConfigs } from './companion-config.ts'
import { executionConfigs } from './execution-config.ts'
import { nodeConfigs } from './node-config.ts'
import type { ExpandedTestnet } from './spec.ts'

export function processConfigs(testnet: ExpandedTestnet, places: CompanionPlaces): (NodeConfig | CompanionConfig)[] {
  const expanded = places.direct ? { ...testnet, links: [] } : testnet
  if (expanded.protocol !== 'trellis') return companionConfigs(expanded, places)
  if (expanded.genesis.execution) return executionConfigs(expanded, places)
  return nodeConfigs(expanded, places.addresses, places.dataDirOf)
}
