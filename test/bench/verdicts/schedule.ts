// Decides which client runs which of the ready-made experiments, and in which order. The live runs have two halves: one
// on a quiet machine, and one on a busy machine.
import { writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { API_VERSION } from '../../../api/parsing/metadata.ts'
import { clients as presets } from '../../../clients/families/presets.ts'
import { Chance } from '../../../foundation/math/chance.ts'
import { shuffled } from '../../../foundation/math/random.ts'
import { packageFolder } from '../../../foundation/package-folder.ts'
import { goProgram } from '../../../foundation/programs/go-tool.ts'
import { filesInFolder, readExperimentFile, readTestnetFile } from '../../../sdk/documents.ts'
import { UnfitError } from '../../../sdk/errors.ts'
import { planRuns } from '../../../sdk/experiment-plan.ts'
import { debianClient } from '../../clients/debian.ts'
import { hasClient } from '../../clients/testnet.ts'
import { temporaryRoot } from '../../local/testnet-folder.ts'
import { type DevNode, devNodeClient } from './dev-nodes.ts'

export type Half = 'quiet' | 'busy'

export interface MoreSettings {
  readonly args?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
  readonly files?: object
}

interface SoundClient {
  /** Absent for the built-in node. */
  readonly program?: 'cometbft' | 'cosmos' | 'btcd' | 'geth' | DevNode | Parameters<typeof debianClient>[0]
  /** The client gets this many of every hundred runs. Clients that need less CPU time get more. */
  readonly share: number
  readonly nodes: number
  /** The release that half of the nodes run instead of the preset's. */
  readonly otherVersion?: string
  /** The experiments of the library that can take effect on it. By default these are all that `plan` accepts. */
  readonly experiments?: readonly string[]
  readonly chain?: object
  /** A client without a preset needs this load, because Trellis otherwise spends nothing from its accounts. */
  readonly load?: object
  readonly settings?: MoreSettings
  /** Settings with which FILLING_LOAD fills its mempool. */
  readonly smallPool?: MoreSettings
}

const blockInterval = '1s'
const FILLING_LOAD = { rate: 60 }
/**
 * Every client begins with those of these experiments that fit it, so that even a small number of runs includes reorgs
 * and restarts of all nodes.
 */
const FIRST_EXPERIMENTS = ['halves', 'rolling-kills', 'reorg-of-six', 'restart-all']
const smallPool = { files: { 'config/config.toml': { mempool: { size: 20 } } } }
const cometbft = {
  program: 'cometbft',
  nodes: 4,
  chain: { protocol: 'cometbft', blockInterval },
  settings: { args: ['--proxy_app', 'persistent_kvstore'] },
} as const
const devNode = {
  share: 5,
  nodes: 1,
  // It has no links to other nodes, and writes nothing to its disk.
  experiments: ['pause-half', 'slow-cpu'],
  chain: { protocol: 'exec', blockInterval, promises: { finality: 'none', survivesCrash: 'nothing' } },
  load: { rate: 10 },
}
const soundClients: Readonly<Record<string, SoundClient>> = {
  cometbft: { ...cometbft, share: 12, smallPool },
  // v0.40.1 would not be sound here. It computes the time of a block in another way, so v0.38 rejects its proposals.
  'cometbft-mixed': { ...cometbft, share: 10, otherVersion: 'v0.38.21' },
  cosmos: { program: 'cosmos', share: 12, nodes: 4, chain: { protocol: 'cosmos', blockInterval }, smallPool },
  btcd: { program: 'btcd', share: 12, nodes: 4, chain: { protocol: 'bitcoin', blockInterval } },
  litecoin: { program: 'bitcoind', share: 11, nodes: 4, chain: { blockInterval } },
  monero: { program: 'monero', share: 7, nodes: 3 },
  etcd: { program: 'etcd', share: 10, nodes: 3 },
  geth: {
    program: 'geth',
    share: 8,
    nodes: 4,
    chain: { execution: 'geth', blockInterval },
    smallPool: { args: ['--txpool.globalslots=16', '--txpool.globalqueue=4', '--txpool.accountslots=1'] },
  },
  trellis: { share: 8, nodes: 4, chain: { blockInterval } },
  anvil: { ...devNode, program: 'anvil' },
  hardhat: { ...devNode, program: 'hardhat' },
}

export interface ScheduledRun {
  readonly client: string
  readonly experiment: string
  /** This is the position of the run in its half, counted from 1. */
  readonly number: number
  readonly half: Half
  /** The Testnet, as JSON. */
  readonly testnet: string
  readonly testnetName: string
}

export const libraryFile = (experiment: string): string => join(packageFolder(), 'examples/chaos', `${experiment}.yaml`)

/**
 * Returns the first runs of a half. The order is always the same: the client that is furthest behind its share runs the
 * experiment that it has run least, and of those the one that all have run least. @throws Error when a client is not installed
 */
export async function scheduleOf(wanted: Half, count: number, say: (line: string) => void): Promise<ScheduledRun[]> {
  const names = filesInFolder(join(packageFolder(), 'examples/chaos'))!.map(file => basename(file, '.yaml'))
  const library = shuffled(names, new Chance('verdicts').rng)
  const clients = []
  for (const [name, client] of Object.entries(soundClients)) {
    if (process.env.CLIENTS?.split(',').includes(name) === false) continue
    const spec = await specOf(client, say)
    const fitting = fittingExperiments(client.experiments ?? library, testnetText(name, spec))
    say(`${name} fits ${fitting.toSorted().join(', ')}`)
    const crowded = client.smallPool ? { ...(await specOf(client, say, client.smallPool)), load: FILLING_LOAD } : spec
    clients.push({ name, share: client.share, specs: [crowded, spec, spec], fitting })
  }
  const runs: ScheduledRun[] = []
  const times = (client?: string, experiment?: string): number =>
    runs.filter(run => run.client === (client ?? run.client) && run.experiment === (experiment ?? run.experiment))
      .length
  for (let number = 1; number <= count; number++) {
    const { name, specs, fitting } = clients.toSorted((a, b) => times(a.name) / a.share - times(b.name) / b.share)[0]!
    const turn = times(name) / 2
    const spec = specs[turn % specs.length]
    const first = FIRST_EXPERIMENTS.filter(experiment => fitting.includes(experiment))[turn]
    for (const half of ['quiet', 'busy'] as const) {
      const [rarest] = fitting.toSorted(
        (a, b) => times(name, a) - times(name, b) || times(undefined, a) - times(undefined, b),
      )
      const experiment = (half === 'quiet' && first) || rarest
      // The name is the seed of the testnet, so each run has other keys.
      const testnetName = `${name}-${half}-${number}`
      const chaos = experiment === 'power-loss' ? { watchWrites: true } : undefined
      const testnet = testnetText(testnetName, { ...spec, chaos })
      runs.push({ client: name, experiment: experiment!, number, half, testnet, testnetName })
    }
  }
  return runs.filter(({ half }) => half === wanted)
}

/** Returns the Testnet of one of the sound clients as JSON, with further settings for its program. */
export const writeClientTestnet = async (
  name: string,
  client: string,
  more: MoreSettings,
  say: (line: string) => void,
) => testnetText(name, { ...(await specOf(soundClients[client]!, say, more)), chaos: { watchWrites: true } })

async function specOf(
  { program, nodes, otherVersion, chain, load, settings }: SoundClient,
  say: (line: string) => void,
  { args, env, files }: MoreSettings = {},
): Promise<object> {
  const specWith = (base: SoundClient['settings']) => {
    const client = args
      ? { ...base, args: [...(base?.args ?? []), ...args], env: { ...base?.env, ...env } }
      : files
        ? { ...base, files }
        : base
    const group = { name: 'validator', role: 'validator', count: otherVersion ? nodes / 2 : nodes, client }
    return {
      chain,
      load,
      network: program ? undefined : { topology: { shape: 'full' } },
      groups: otherVersion
        ? [group, { ...group, name: 'other', client: { ...client, version: otherVersion } }]
        : [group],
    }
  }
  if (program === 'anvil' || program === 'hardhat') return specWith(await devNodeClient(program, say))
  if (program === 'bitcoind' || program === 'etcd' || program === 'monero') {
    const found = await debianClient(program, say)
    if ('missing' in found) throw new Error(found.missing)
    return specWith(found.client)
  }
  if (program && !(await hasClient(program))) throw new Error(`${program} is not installed`)
  if (program && otherVersion) {
    const found = await goProgram(presets[program].program, { ...presets[program].module, version: otherVersion }, say)
    if ('missing' in found) throw new Error(found.missing)
  }
  return specWith(settings)
}

export const testnetText = (name: string, spec: object): string =>
  JSON.stringify({ apiVersion: API_VERSION, kind: 'Testnet', metadata: { name }, spec })

/** Returns those that `trellis chaos run` would accept, without starting a node. */
function fittingExperiments(library: readonly string[], text: string): string[] {
  const { root, remove } = temporaryRoot()
  try {
    const file = join(root, 'testnet.yaml')
    writeFileSync(file, text)
    const { testnet } = readTestnetFile(file, undefined)
    return library.filter(experiment => {
      try {
        return planRuns(readExperimentFile(libraryFile(experiment)).parsed, { testnet, world: 'local' }, Date.now())
      } catch (error) {
        if (error instanceof UnfitError) return false
        throw error
      }
    })
  } finally {
    remove()
  }
}
