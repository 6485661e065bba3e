// Prepares a testnet of nodes that already run: asks each node who it is, and tells its observer how to read it.

import { addAbortListener } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { isAbsolute, join } from 'node:path'
import { type ListedNode, maySend, pathPrefixOf } from '../../api/attached.ts'
import { apiSettingsOf, mapApiFiles, mappedUrl, requestVariables } from '../../api/client-api.ts'
import { timeoutsOf, walletRequestsOf } from '../../api/exec.ts'
import { fill } from '../../api/placeholders.ts'
import type { Testnet } from '../../api/testnet.ts'
import { loadApi } from '../../clients/families/readers.ts'
import type { ChainApi } from '../../clients/observer/chain-api.ts'
import { NodeObserver } from '../../clients/observer/node-observer.ts'
import type { ObservedNode } from '../../clients/observer/observed-node.ts'
import { listed } from '../../foundation/listed.ts'
import { OWN_NODE } from '../../foundation/own-node-word.ts'
import { pause } from '../../foundation/pause.ts'
import { REDACTED } from '../../foundation/redaction.ts'
import { type NodeProcess, thisProcess } from '../../runtime/node-process.ts'
import { Log } from '../../runtime/observe/log.ts'
import { attachedValues } from '../../testnet/attached.ts'
import { expand } from '../../testnet/expand.ts'
import type { ExpandedTestnet, NodeSpec } from '../../testnet/spec.ts'
import { LocalError } from '../errors.ts'
import { nodeConfigFile, nodeDataFolder } from '../state-folder.ts'

/** Stands for the genesis, which most APIs do not name. */
const NO_GENESIS = '0'.repeat(64)
/** The script that starts the nodes may have returned only a moment ago. */
const ANSWER_WITHIN_MS = 10_000
const RETRY_MS = 250
/** The placeholders that get their values with each request. */
const LATER = Object.values(requestVariables).flat()

interface ObserverPlaces {
  readonly dataDirOf: (node: string) => string
  /** Returns a command with absolute paths. Throws when its program is missing. */
  readonly commandOf: (node: NodeSpec, command: readonly string[]) => string[]
}

/** Writes the configuration of each node's observer into the testnet's folder. */
export function writeObserverConfigs(
  folder: string,
  expanded: ExpandedTestnet,
  commandOf: ObserverPlaces['commandOf'],
): void {
  for (const config of observerConfigs(expanded, { commandOf, dataDirOf: name => nodeDataFolder(folder, name) })) {
    mkdirSync(config.dataDir, { recursive: true, mode: 0o700 })
    writeFileSync(nodeConfigFile(folder, config.name), JSON.stringify(config), { mode: 0o600 })
  }
}

function observerConfigs(expanded: ExpandedTestnet, { dataDirOf, commandOf }: ObserverPlaces): ObservedNode[] {
  const { name: testnet, genesis, promises } = expanded
  const nodes = expanded.nodes.map(({ name, peerId, validator }) => ({ name, peerId, validator }))
  // The workload's accounts are derived from these, and must be the same at all nodes.
  const accounts = expanded.nodes.map(({ client }) => client!.settings.exec!.accounts).find(given => given?.length)
  return expanded.nodes.map(node => {
    const { name, group, role, region, peerId } = node
    const { url } = node.attached!
    const exec = fill(node.client!.settings.exec!, attachedValues(node), LATER)
    const fileAt = (path: string): string =>
      isAbsolute(path) ? path : commandOf(node, [OWN_NODE, `./${path}`]).at(-1)!
    // A path after `{url}` belongs before the query of the node's URL.
    const path = /^\{url\}(\/.*)/.exec(apiSettingsOf(node.client!.settings.exec!.api).url ?? '')?.[1]
    const below = path && { url: mappedUrl(url, pathPrefixOf(url), fill(path, attachedValues(node))) }
    const client: ObservedNode['client'] = {
      name: 'exec',
      speaks: { url, ...mapApiFiles(apiSettingsOf(exec.api), fileAt), ...below },
      pathPrefix: pathPrefixOf(url),
      status: exec.status && commandOf(node, exec.status),
      watch: exec.watch && commandOf(node, exec.watch),
      ...walletRequestsOf(node.client!.settings.exec!, attachedValues(node), words => commandOf(node, words)),
      accounts,
      isReadOnly: !maySend(exec),
      env: { HOME: homedir() },
      finality: promises.finality,
      startTimeoutMs: timeoutsOf(exec).startTimeoutMs,
      ...(promises.blockTimes === 'other' && { blockTimes: 'other' }),
    }
    const dataDir = dataDirOf(name)
    return { name, testnet, group, role, region, peerId, genesis, genesisHash: NO_GENESIS, nodes, dataDir, client }
  })
}

/** Returns the means to run the commands that read a node. Those that still run when the signal aborts are killed. */
export const commandsUntil = (signal: AbortSignal): Pick<NodeProcess, 'spawn'> => ({
  spawn(command, options) {
    signal.throwIfAborted()
    const child = thisProcess.spawn(command, options)
    const listener = addAbortListener(signal, () => {
      child.stdin?.destroy()
      child.kill('SIGKILL')
    })
    return child.once('close', () => listener[Symbol.dispose]())
  },
})

/**
 * Returns the testnet with the identities and weights that its nodes report.
 * @throws LocalError when a node does not answer, is listed twice, or is not the validator that the file says
 */
export async function identifyNodes(
  testnet: Testnet,
  commandOf: ObserverPlaces['commandOf'],
  signal = new AbortController().signal,
): Promise<Testnet> {
  const expanded = expand(testnet)
  // A fault must not find out that the command which ends it is missing.
  for (const node of expanded.nodes) for (const words of Object.values(node.attached!.commands)) commandOf(node, words!)
  const done = new AbortController()
  const folder = mkdtempSync(join(tmpdir(), 'trellis-attach-'))
  try {
    const configs = observerConfigs(expanded, { commandOf, dataDirOf: name => mkdtempSync(join(folder, name)) })
    const ask = async (node: NodeSpec, index: number) =>
      [node.name, await identify(node, configs[index]!, AbortSignal.any([signal, done.signal]))] as const
    const found = new Map(await Promise.all(expanded.nodes.map(ask)))
    refuseSameNode(found)
    const groups = testnet.spec.groups.map(group => ({
      ...group,
      nodes: group.nodes!.map(node => ({ ...node, ...found.get(node.name) })),
    }))
    return { ...testnet, spec: { ...testnet.spec, groups } }
  } finally {
    done.abort()
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Throws when two URLs lead to one node, which always agrees with itself. */
function refuseSameNode(found: ReadonlyMap<string, Partial<ListedNode>>): void {
  const firstWith = new Map<string, string>()
  for (const [name, { peerId }] of found) {
    const first = peerId ? firstWith.getOrInsert(peerId, name) : name
    if (first === name) continue
    const problem = `${first} and ${name} both report the id ${peerId}, so they are one node, which would hide a fork`
    throw new LocalError('node-failed', problem, 'list each node once, at a URL that leads only to it')
  }
}

async function identify(node: NodeSpec, config: ObservedNode, signal: AbortSignal): Promise<Partial<ListedNode>> {
  const [createApi, log] = [await loadApi(config.client), new Log({ write: () => {} })]
  const { api } = new NodeObserver({ config, createApi, log, node: commandsUntil(signal) })
  const own = await firstAnswer(node, config.client.speaks!.url!, api, signal)
  const members = api.validators?.()?.members
  const weight = own?.weight ?? (members && (members.find(({ key }) => key === node.validator)?.weight ?? 0))
  if (node.validator === undefined) return { ...(own && { peerId: own.peerId }) }
  if (weight !== 0) return { ...own, ...(weight && { weight }) }
  const keys = members ? `, or write as its \`validator\` one of ${listed(members.map(({ key }) => key))}` : ''
  const message = `${node.name} has \`role: ${node.role}\`, but the chain does not list it as a validator`
  throw new LocalError('node-failed', message, `move it to a group with \`role: full\`${keys}`)
}

async function firstAnswer({ name, client }: NodeSpec, url: string, api: ChainApi, signal: AbortSignal) {
  const { commandTimeoutMs: withinMs = ANSWER_WITHIN_MS } = timeoutsOf(client!.settings.exec)
  for (const deadline = Date.now() + withinMs; !signal.aborted; await pause(RETRY_MS, signal)) {
    try {
      await api.head()
      return await api.identity?.()
    } catch (error) {
      if (Date.now() < deadline) continue
      // The error for a host with several addresses has only a code.
      const { message, code } = error as NodeJS.ErrnoException
      const problem = `${name} cannot be read at ${shownUrl(url)}: ${message || code}`
      throw new LocalError('node-failed', problem, 'start the node, or correct its `url` or `client.exec`')
    }
  }
  throw new LocalError('interrupted', 'interrupted', 'run it again')
}

/** Returns a URL without its password and query, and without a part of its path that is as long as a provider's key. */
const shownUrl = (url: string): string => new URL(url).origin + pathPrefixOf(url).replace(/[\w-]{20,}/g, REDACTED)
