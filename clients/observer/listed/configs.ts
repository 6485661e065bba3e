// Builds the configurations of the observers for *attached* nodes, which somebody else has started. A Testnet lists
// such nodes by their URLs, or selects them among containers or pods.

import { homedir } from 'node:os'
import { isAbsolute } from 'node:path'
import {
  type ApiSettings,
  apiSettingsOf,
  mapApiFiles,
  mappedUrl,
  requestVariables,
} from '../../../api/client/client-api.ts'
import { listedAccounts, timeoutsOf, walletRequestsOf } from '../../../api/client/exec.ts'
import { fill } from '../../../api/client/placeholders.ts'
import { changeSettingsOf } from '../../../api/experiment/validator-changes.ts'
import { listedNodeValues, maySend, pathPrefixOf } from '../../../api/testnet/attached.ts'
import { OWN_NODE } from '../../../foundation/programs/own-node-word.ts'
import { required } from '../../../foundation/required.ts'
import type { ExpandedTestnet, NodeSpec } from '../../../testnet/spec.ts'
import type { ObservedNode } from '../observed-node.ts'

/** This hash stands for the genesis, which most APIs do not name. */
const NO_GENESIS = '0'.repeat(64)
/** These placeholders are not filled here, because they get their values with each request. */
const LATER = Object.values(requestVariables).flat()

export interface ObserverPlaces {
  readonly dataDirOf: (node: string) => string
  /** Returns a command with absolute paths. Throws when its program is missing. */
  readonly commandOf: (node: NodeSpec, command: readonly string[]) => string[]
  /** Returns the origin at which the observer reaches the port of a selected node. */
  readonly urlOf?: (node: NodeSpec) => string | undefined
}

/**
 * Returns the configuration for a node of which only the API is known. `isSelected` says that its URL leads through a
 * tunnel.
 */
export function configAt(name: string, speaks: ApiSettings, isSelected?: true): ObservedNode {
  const { startTimeoutMs } = timeoutsOf(undefined)
  return {
    name,
    testnet: name,
    group: name,
    role: 'full',
    region: '',
    peerId: name,
    genesis: { blockIntervalMs: 1_000, checkpointInterval: 1, validators: [] },
    genesisHash: NO_GENESIS,
    nodes: [],
    dataDir: '/',
    client: { name: 'exec', speaks, isSelected, startTimeoutMs },
  }
}

const settingsOf = ({ name, client }: NodeSpec) => required(client, 'the client of node', name).settings

/** Returns the configuration of the observer for each node of a testnet whose nodes are attached. */
export function observerConfigs(
  expanded: ExpandedTestnet,
  { dataDirOf, commandOf, urlOf }: ObserverPlaces,
): ObservedNode[] {
  const { name: testnet, genesis, promises } = expanded
  const nodes = expanded.nodes.map(({ name, peerId, validator }) => ({ name, peerId, validator }))
  // The workload's accounts are derived from these, and must be the same at all nodes.
  const accounts = listedAccounts(expanded.nodes.map(node => settingsOf(node).exec))
  return expanded.nodes.map(node => {
    const { name, group, role, region, peerId } = node
    const attached = required(node.attached, 'the attachment of node', name)
    const fileExec = required(settingsOf(node).exec, 'the `exec` of node', name)
    const url = urlOf?.(node) ?? attached.url
    const values = listedNodeValues({ name, url }, node.index)
    const exec = fill(fileExec, values, LATER)
    const fileAt = (path: string): string =>
      isAbsolute(path) ? path : required(commandOf(node, [OWN_NODE, `./${path}`]).at(-1), 'the absolute path of', path)
    // A path after `{url}` belongs before the query of the node's URL.
    const path = /^\{url\}(\/.*)/.exec(apiSettingsOf(fileExec.api).url ?? '')?.[1]
    const below = path && { url: mappedUrl(url, pathPrefixOf(url), fill(path, values)) }
    const client: ObservedNode['client'] = {
      name: 'exec',
      ...(attached.source && { isSelected: true }),
      speaks: { url, ...mapApiFiles(apiSettingsOf(exec.api), fileAt), ...below },
      pathPrefix: pathPrefixOf(url),
      status: exec.status && commandOf(node, exec.status),
      watch: exec.watch && commandOf(node, exec.watch),
      ...walletRequestsOf(fileExec, values, words => commandOf(node, words)),
      validators: changeSettingsOf(fileExec.validators, values, words => commandOf(node, words)),
      accounts,
      isReadOnly: !attached.isSupervised && !maySend(exec),
      env: { HOME: homedir() },
      finality: promises.finality,
      ...(expanded.blockIntervalFrom === 'measurement' && { isIntervalMeasured: true }),
      startTimeoutMs: timeoutsOf(exec).startTimeoutMs,
      ...(promises.blockTimes === 'other' && { blockTimes: 'other' }),
    }
    const dataDir = dataDirOf(name)
    return { name, testnet, group, role, region, peerId, genesis, genesisHash: NO_GENESIS, nodes, dataDir, client }
  })
}
