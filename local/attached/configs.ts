// Prepares a testnet whose nodes Trellis does not configure: those that the Testnet lists by URL, or selects among
// containers. It writes the configurations of their observers, and asks each node for its identity.
// An *observer* is the part of Trellis that reads one node through its API.

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { timeoutsOf } from '../../api/client/exec.ts'
import { isPathWord } from '../../api/testnet/scripts.ts'
import type { Testnet, TestnetGroup } from '../../api/testnet/testnet.ts'
import { type ObserverPlaces, observerConfigs } from '../../clients/observer/listed/configs.ts'
import { identifyNode, NotIdentified, refuseSameNode } from '../../clients/observer/listed/identify.ts'
import type { ObservedNode } from '../../clients/observer/observed-node.ts'
import { required } from '../../foundation/required.ts'
import { expand } from '../../testnet/expand.ts'
import type { ExpandedTestnet, NodeSpec } from '../../testnet/spec.ts'
import { LocalError } from '../errors.ts'
import type { NodeSite } from '../site.ts'
import { nodeConfigText } from '../state/node-config.ts'
import type { TestnetRecord } from '../state/record.ts'
import { nodeConfigFile, nodeDataFolder, readJson } from '../state/state-folder.ts'
import { refuseAliases } from './aliases.ts'

/** A node has this long to answer, because the script that starts the nodes may have returned only a moment ago. */
const ANSWER_WITHIN_MS = 10_000

const attachedOf = (node: NodeSpec) => required(node.attached, 'the attachment of node', node.name)

const unidentifiedFile = (folder: string): string => join(folder, 'observers.json')

/**
 * Writes the observers' configurations into the testnet's folder, still without the identities of the nodes. The
 * observer of a container reads it at the port `api` of the node's record, which the site forwards.
 */
export function writeObserverConfigs(
  folder: string,
  expanded: ExpandedTestnet,
  record: TestnetRecord,
  commandOf: ObserverPlaces['commandOf'],
): void {
  // `commandOf` throws if a program is missing. That must show now, and not when a fault has to be undone.
  for (const node of expanded.nodes) {
    for (const words of Object.values(attachedOf(node).commands)) if (words) commandOf(node, words)
  }
  const urlOf = ({ name }: NodeSpec): string | undefined => {
    const found = record.nodes.find(node => node.name === name)
    const { host, client } = required(found, 'the record of node', name).address
    return client && `http://${host}:${client.api}`
  }
  const configs = observerConfigs(expanded, {
    // A Compose node has a node supervisor, which finds a program without a path in the node's image.
    commandOf: (node, words) =>
      attachedOf(node).isSupervised && !words.some(isPathWord) ? [...words] : commandOf(node, words),
    urlOf,
    dataDirOf: name => nodeDataFolder(folder, name),
  })
  for (const { dataDir } of configs) mkdirSync(dataDir, { recursive: true, mode: 0o700 })
  writeFileSync(unidentifiedFile(folder), JSON.stringify(configs), { mode: 0o600 })
}

/**
 * Returns a function that reads the file that `containers.keyFiles` names for the node, or undefined if it names none.
 */
function keyFileReader(name: string, { containers, nodes = [] }: TestnetGroup, record: TestnetRecord, site: NodeSite) {
  const id = record.nodes.find(node => node.name === name)?.container?.id
  const { readFile } = site
  const { source = name } = nodes.find(node => node.name === name) ?? {}
  const path = containers?.keyFiles?.[name] ?? containers?.keyFiles?.[source]
  if (!path || !id || !readFile) return undefined
  return () =>
    readFile(id, path).catch((error: Error) => {
      throw new NotIdentified(`${path} cannot be read in ${name}: ${error.message}`, 'correct `containers.keyFiles`')
    })
}

/**
 * Returns the testnet with the identities and weights that its nodes report, and writes the configurations of the
 * observers that run on this machine.
 * @throws LocalError when a node does not answer, is listed twice, or is not the validator that the file says
 */
export async function identifyNodes(folder: string, record: TestnetRecord, site: NodeSite, signal: AbortSignal) {
  const unidentified = record.testnet as Testnet
  const configs = readJson(unidentifiedFile(folder)) as ObservedNode[]
  const done = new AbortController()
  const identify = async (config: ObservedNode) => {
    const saved = record.restored?.identities?.[config.name]
    if (saved) return [config.name, saved] as const
    const group = required(
      unidentified.spec.groups.find(({ name }) => name === config.group),
      'group',
      config.group,
    )
    const { client } = group
    const query = client?.exec?.status ?? client?.exec?.watch
    // This machine can neither run a program of the node's image, nor read the cookie file in its container.
    const isOnlyInside = query?.some(isPathWord) === false || config.client.speaks?.cookieFile
    if (unidentified.spec.compose && isOnlyInside) return [config.name, {}] as const
    const { startTimeoutMs, commandTimeoutMs = ANSWER_WITHIN_MS } = timeoutsOf(client?.exec)
    const withinMs = unidentified.spec.compose ? startTimeoutMs : commandTimeoutMs
    const readKeyFile = keyFileReader(config.name, group, record, site)
    const ended = AbortSignal.any([signal, done.signal])
    return [config.name, await identifyNode(config, withinMs, ended, readKeyFile)] as const
  }
  try {
    const found = new Map(await Promise.all(configs.map(identify)))
    refuseSameNode(found)
    const groups = unidentified.spec.groups.map(group => ({
      ...group,
      nodes: required(group.nodes, 'the nodes of group', group.name).map(node => ({
        ...node,
        ...found.get(node.name),
      })),
    }))
    await refuseAliases(groups)
    const testnet: Testnet = { ...unidentified, spec: { ...unidentified.spec, groups } }
    const expanded = expand(testnet)
    const nodes = expanded.nodes.map(({ name, peerId, validator }) => ({ name, peerId, validator }))
    for (const [index, node] of expanded.nodes.entries()) {
      const { name, peerId } = node
      const config = { ...configs[index], peerId, nodes, genesis: expanded.genesis }
      if (!attachedOf(node).isSupervised)
        writeFileSync(nodeConfigFile(folder, name), nodeConfigText(config), { mode: 0o600 })
    }
    return { testnet, expanded }
  } catch (error) {
    throw error instanceof NotIdentified ? new LocalError('node-failed', error.message, error.fix) : error
  } finally {
    done.abort()
  }
}
