// Reads and writes config.json, the configuration of one node on this machine. Each start of a testnet writes it anew.

import { nodeConfigFormat } from '../../runtime/config.ts'
import { nodeConfigFile, readJson } from './state-folder.ts'

export const nodeConfigText = (config: object): string => JSON.stringify(nodeConfigFormat.stamp(config))

/**
 * Returns the configuration of a node, or undefined if it has none.
 * @throws LocalError or NewerFormatError
 */
export function readNodeConfig(folder: string, node: string): unknown {
  const file = nodeConfigFile(folder, node)
  return nodeConfigFormat.open(readJson(file), file)
}
