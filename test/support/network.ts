// A testnet of real node processes for tests and benchmarks, without a supervisor: the test itself starts, kills and
// restarts nodes.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, open, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { NodeConfig } from '../../api/configs/node-config.ts'
import type { LinkPeer } from '../../api/control/link.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'
import { splitLayers } from '../../api/testnet/config-layers.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { Wallet } from '../../api/workload/wallet.ts'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { NodeClient } from '../../chaos/target/node-client.ts'
import { planAddresses } from '../../local/start/addresses.ts'
import { nodeConfigs } from '../../testnet/configs/node-config.ts'
import { expand } from '../../testnet/expand.ts'
import { walletsOf } from '../../testnet/experiments/wallets.ts'
import { nodeEnvironment, nodeFlags } from '../../testnet/program.ts'
import type { ExpandedTestnet } from '../../testnet/spec.ts'
import { until as waitUntil } from '../cluster/until.ts'

const never = new AbortController().signal
const root = resolve(import.meta.dirname, '../..')

export interface TestNode {
  readonly name: string
  readonly config: NodeConfig
  readonly client: NodeClient
  readonly peer: LinkPeer
  readonly dataDir: string
  /** These are the node's configuration files, in the order in which it gets them. */
  readonly files: readonly string[]
  process: ChildProcess | undefined
}

export interface NetworkOptions {
  /** Changes a node's configuration before it is written. */
  readonly configure?: (config: NodeConfig) => NodeConfig
  /** If true, each configuration is split into layers, as in a cluster. Otherwise each node has one `config.json`. */
  readonly layered?: boolean
  /** Flags of Node itself. */
  readonly execArgv?: readonly string[]
  /** If this is set, the nodes come from the build in this folder. */
  readonly checkout?: string
  readonly env?: NodeJS.ProcessEnv
}

export class Network {
  readonly expanded: ExpandedTestnet
  readonly directory: string
  readonly #nodes: Map<string, TestNode>
  readonly #options: NetworkOptions

  private constructor(
    expanded: ExpandedTestnet,
    directory: string,
    nodes: Map<string, TestNode>,
    options: NetworkOptions,
  ) {
    this.expanded = expanded
    this.directory = directory
    this.#nodes = nodes
    this.#options = options
  }

  /** Writes the configurations of a Testnet (YAML); no process runs yet. */
  static async create(yaml: string, options: NetworkOptions = {}): Promise<Network> {
    const [parsed] = parseResources(yaml, 'test.yaml')
    if (parsed?.value.kind !== 'Testnet') throw new Error('the test gave no Testnet')
    const expanded = expand(parsed.value as Testnet)
    const directory = await mkdtemp(join(tmpdir(), 'trellis-net-'))
    const names = expanded.nodes.map(node => node.name)
    const addresses = await planAddresses(names, directory, new Set())
    const nodes = new Map<string, TestNode>()
    const configs = nodeConfigs(expanded, addresses, name => join(directory, name, 'data')).map(
      plain => options.configure?.(plain) ?? plain,
    )
    const files = await (options.layered ? writeLayers : writeWhole)(directory, configs)
    for (const [index, spec] of expanded.nodes.entries()) {
      const config = configs[index]!
      const dataDir = join(directory, spec.name, 'data')
      await mkdir(dataDir, { recursive: true })
      const { host, http, admin } = config.listen
      const client = new NodeClient({
        name: spec.name,
        statusUrl: `http://${host}:${http}`,
        adminUrl: `http://${host}:${admin}`,
      })
      const peer = { name: spec.name, host, peerId: spec.peerId }
      const own = files.get(spec.name) ?? []
      nodes.set(spec.name, { name: spec.name, config, client, peer, dataDir, files: own, process: undefined })
    }
    return new Network(expanded, directory, nodes, options)
  }

  get nodes(): TestNode[] {
    return [...this.#nodes.values()]
  }

  wallet(name: string): Wallet {
    return walletsOf(this.expanded, [this.node(name).client.endpoint])(name)!
  }

  node(name: string): TestNode {
    const node = this.#nodes.get(name)
    if (node === undefined) throw new Error(`no node ${name}`)
    return node
  }

  /** Starts processes and waits until they are ready. */
  async start(...names: string[]): Promise<void> {
    const wanted = names.length === 0 ? this.nodes.map(({ name }) => name) : names
    await Promise.all(wanted.map(name => this.launch(name)))
    await Promise.all(wanted.map(name => this.ready(name)))
  }

  /** Starts a node without waiting until it is ready. `flags` are options of Node.js. */
  launch(name: string, flags = this.#options.execArgv ?? []): Promise<void> {
    return this.#spawn(this.node(name), flags)
  }

  /** Waits until a started process is ready; throws with its last log lines when it ended. */
  ready(name: string): Promise<void> {
    return this.#ready(this.node(name))
  }

  /** Resolves when the process is gone. */
  async kill(name: string, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    const child = this.node(name).process
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return
    const gone = once(child, 'exit')
    child.kill(signal)
    await gone
  }

  /** Waits until a process ends by itself. Returns its code and all lines it ever logged. Throws when it does not end. */
  async ended(name: string, withinMs: number): Promise<{ readonly code: number | null; readonly log: string }> {
    const child = this.node(name).process
    if (child === undefined) throw new Error(`${name} was not started`)
    await until(
      `${name} to end`,
      withinMs,
      () => child.exitCode !== null || child.signalCode !== null,
      25,
      () => this.log(name),
    )
    return { code: child.exitCode, log: await this.log(name) }
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.map(node => this.kill(node.name)))
    await rm(this.directory, { recursive: true, force: true })
  }

  status(name: string): Promise<NodeStatus> {
    return this.node(name).client.status({ signal: never })
  }

  /** Statuses of the named nodes, all that run by default; a node that does not answer is left out. */
  async statuses(names: readonly string[] = this.running()): Promise<NodeStatus[]> {
    const answers = await Promise.allSettled(names.map(name => this.status(name)))
    return answers.flatMap(answer => (answer.status === 'fulfilled' ? [answer.value] : []))
  }

  running(): string[] {
    return this.nodes
      .filter(({ process }) => process !== undefined && process.exitCode === null && process.signalCode === null)
      .map(node => node.name)
  }

  log(name: string): Promise<string> {
    return readFile(join(this.directory, name, 'node.log'), 'utf8')
  }

  /**
   * Cuts the two groups off from each other, and returns a function that ends the cut. The cut has no fixed duration,
   * because what a test waits for takes longer on a busy machine.
   */
  async cut(
    id: string,
    a: readonly string[],
    b: readonly string[],
    { forMs = 600_000 } = {},
  ): Promise<() => Promise<void>> {
    const endsAt = Date.now() + forMs
    const rows = [...a.map(name => ({ name, peers: b })), ...b.map(name => ({ name, peers: a }))]
    await Promise.all(
      rows.map(({ name, peers }) =>
        this.node(name).client.putRow(
          {
            id,
            endsAt,
            classes: (['out', 'in'] as const).map(direction => ({
              direction,
              link: { drop: true },
              peers: peers.map(peer => this.node(peer).peer),
            })),
          },
          { signal: never },
        ),
      ),
    )
    return async () => {
      await Promise.all(rows.map(({ name }) => this.node(name).client.deleteRow(id, { signal: never })))
    }
  }

  async #spawn(node: TestNode, flags: readonly string[]): Promise<void> {
    const log = await open(join(this.directory, node.name, 'node.log'), 'a')
    node.process = spawn(
      process.execPath,
      [
        ...nodeFlags,
        ...flags,
        join(this.#options.checkout ?? root, 'dist/node.js'),
        ...node.files.flatMap(file => ['--config', file]),
      ],
      { stdio: ['ignore', log.fd, log.fd], env: nodeEnvironment({ ...process.env, ...this.#options.env }) },
    )
    await log.close()
  }

  async #ready(node: TestNode): Promise<void> {
    await until(
      `${node.name} ready`,
      60_000,
      async () => {
        if (node.process?.exitCode !== null || node.process.signalCode !== null)
          throw new Error(`${node.name} ended: ${(await this.log(node.name)).slice(-2_000)}`)
        const { host, http } = node.config.listen
        const response = await fetch(`http://${host}:${http}/readyz`).catch(() => undefined)
        await response?.body?.cancel()
        return response?.status === 200
      },
      25,
    )
  }
}

/** Writes one file for each node, and returns the files by node. */
async function writeWhole(directory: string, configs: readonly NodeConfig[]): Promise<Map<string, string[]>> {
  const files = new Map<string, string[]>()
  for (const config of configs) {
    const file = join(directory, config.name, 'config.json')
    await mkdir(join(directory, config.name), { recursive: true })
    await writeFile(file, JSON.stringify(config))
    files.set(config.name, [file])
  }
  return files
}

/** Writes four files for each node, of which the first two are shared. Returns the files by node. */
async function writeLayers(directory: string, configs: readonly NodeConfig[]): Promise<Map<string, string[]>> {
  const layers = splitLayers(configs)
  const files = new Map<string, string[]>()
  for (const { name, group } of configs) {
    const own = join(directory, name)
    await mkdir(own, { recursive: true })
    const parts = layers.get(name)!
    const written = [
      [join(directory, 'testnet.json'), parts.testnet],
      [join(directory, `group-${group}.json`), parts.group],
      [join(own, 'node.json'), parts.node],
      [join(own, 'keys.json'), parts.keys],
    ] as const
    for (const [file, layer] of written) await writeFile(file, JSON.stringify(layer))
    files.set(
      name,
      written.map(([file]) => file),
    )
  }
  return files
}

/**
 * Waits for the condition, and returns how many milliseconds that took.
 * @throws Error with the text of `describe` after `withinMs`
 */
export async function until(
  what: string,
  withinMs: number,
  condition: () => Promise<boolean> | boolean,
  everyMs = 100,
  describe: () => Promise<string> | string = () => '',
): Promise<number> {
  const started = performance.now()
  await waitUntil(what, { withinMs, everyMs, describe }, condition)
  return performance.now() - started
}

/** One line per node, for the message of a wait that failed. */
export const describeStatuses = (statuses: readonly NodeStatus[]): string =>
  statuses
    .map(
      ({ name, head, finalized, peers, sync }) =>
        `${name}: height ${head.height} ${head.hash.slice(0, 8)} finalized ${finalized.height} peers ${peers?.inbound}+${peers?.outbound} ${sync.state} ${sync.target}`,
    )
    .join('\n')

/** Returns whether all nodes have the same block at the height of the lowest head. */
export function agree(statuses: readonly NodeStatus[]): boolean {
  const lowest = Math.min(...statuses.map(({ head }) => head.height))
  const hashes = new Set(statuses.map(status => status.recent.find(({ height }) => height === lowest)?.hash))
  return statuses.length > 0 && hashes.size === 1 && !hashes.has(undefined)
}

/** Waits until all running nodes share a chain of at least `height`. Returns how long it took, milliseconds. */
export function untilAgreed(network: Network, height: number, withinMs: number): Promise<number> {
  return until(
    `one chain of height ${height} on ${network.running().join(', ')}`,
    withinMs,
    async () => {
      const statuses = await network.statuses()
      return (
        statuses.length === network.running().length &&
        agree(statuses) &&
        statuses.every(({ head }) => head.height >= height)
      )
    },
    100,
    async () => describeStatuses(await network.statuses()),
  )
}
