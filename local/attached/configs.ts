// Prepares a testnet that lists or selects its nodes: tells their observers how to read them, and asks each node who it is.

import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { timeoutsOf } from '../../api/client/exec.ts'
import { isPathWord } from '../../api/testnet/scripts.ts'
import type { Testnet, TestnetGroup } from '../../api/testnet/testnet.ts'
import { type ObserverPlaces, observerConfigs } from '../../clients/observer/listed/configs.ts'
import { identifyNode, NotIdentified, refuseSameNode } from '../../clients/observer/listed/identify.ts'
import type { ObservedNode } from '../../clients/observer/observed-node.ts'
import { expand } from '../../testnet/expand.ts'
import type { ExpandedTestnet, NodeSpec } from '../../testnet/spec.ts'
import { LocalError } from '../errors.ts'
import type { NodeSite } from '../site.ts'
import type { TestnetRecord } from '../state/record.ts'
import { nodeConfigFile, nodeDataFolder, readJson } from '../state/state-folder.ts'
import { refuseAliases } from './aliases.ts'

/** The script that starts the nodes may have returned only a moment ago. */
const ANSWER_WITHIN_MS = 10_000

const unidentifiedFile = (folder: string): string => join(folder, 'observers.json')

/** Writes how to read the nodes into the testnet's folder. The site serves a selected node at the port `api` of its record. */
export function writeObserverConfigs(
  folder: string,
  expanded: ExpandedTestnet,
  record: TestnetRecord,
  commandOf: ObserverPlaces['commandOf'],
): void {
  // A fault must not find out that the command which ends it is missing.
  for (const node of expanded.nodes) for (const words of Object.values(node.attached!.commands)) commandOf(node, words!)
  const urlOf = ({ name }: NodeSpec): string | undefined => {
    const { host, client } = record.nodes.find(node => node.name === name)!.address
    return client && `http://${host}:${client.api}`
  }
  const configs = observerConfigs(expanded, {
    // The programs of a supervised node are in its image.
    commandOf: (node, words) =>
      node.attached!.isSupervised && !words.some(isPathWord) ? [...words] : commandOf(node, words),
    urlOf,
    dataDirOf: name => nodeDataFolder(folder, name),
  })
  for (const { dataDir } of configs) mkdirSync(dataDir, { recursive: true, mode: 0o700 })
  writeFileSync(unidentifiedFile(folder), JSON.stringify(configs), { mode: 0o600 })
}

/** Returns the function that reads the node's file of `containers.keyFiles`; undefined if it has none. */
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
  const given = record.testnet as Testnet
  const configs = readJson(unidentifiedFile(folder)) as ObservedNode[]
  const done = new AbortController()
  const ask = async (config: ObservedNode) => {
    const saved = record.restored?.identities?.[config.name]
    if (saved) return [config.name, saved] as const
    const group = given.spec.groups.find(({ name }) => name === config.group)!
    const { client } = group
    const query = client?.exec?.status ?? client?.exec?.watch
    // A program of the image cannot run here, and the cookie is in the container too.
    const isOnlyInside = query?.some(isPathWord) === false || config.client.speaks?.cookieFile
    if (given.spec.compose && isOnlyInside) return [config.name, {}] as const
    const { startTimeoutMs, commandTimeoutMs = ANSWER_WITHIN_MS } = timeoutsOf(client?.exec)
    const withinMs = given.spec.compose ? startTimeoutMs : commandTimeoutMs
    const readKeyFile = keyFileReader(config.name, group, record, site)
    const ended = AbortSignal.any([signal, done.signal])
    return [config.name, await identifyNode(config, withinMs, ended, readKeyFile)] as const
  }
  try {
    const found = new Map(await Promise.all(configs.map(ask)))
    refuseSameNode(found)
    const groups = given.spec.groups.map(group => ({
      ...group,
      nodes: group.nodes!.map(node => ({ ...node, ...found.get(node.name) })),
    }))
    await refuseAliases(groups)
    const testnet: Testnet = { ...given, spec: { ...given.spec, groups } }
    const expanded = expand(testnet)
    const nodes = expanded.nodes.map(({ name, peerId, validator }) => ({ name, peerId, validator }))
    for (const [index, { name, peerId, attached }] of expanded.nodes.entries()) {
      const config = { ...configs[index], peerId, nodes, genesis: expanded.genesis }
      if (!attached!.isSupervised) writeFileSync(nodeConfigFile(folder, name), JSON.stringify(config), { mode: 0o600 })
    }
    return { testnet, expanded }
  } catch (error) {
    throw error instanceof NotIdentified ? new LocalError('node-failed', error.message, error.fix) : error
  } finally {
    done.abort()
  }
}
