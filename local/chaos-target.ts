// Builds the `ChaosTarget` of a testnet on this machine, through which the runner reaches its nodes. It also chooses
// how network faults are injected: by the kernel, by the user's commands or in userspace.

import { basename, dirname } from 'node:path'
import { rowsNeeded, whyUnsupported } from '../chaos/injector/injector.ts'
import type { TestnetFacts } from '../chaos/model/testnet-facts.ts'
import type { Experiment } from '../chaos/model/values.ts'
import { PreflightFailed } from '../chaos/runner/phases/preflight.ts'
import { buildTarget } from '../chaos/target/build.ts'
import type { ChaosTarget } from '../chaos/target/target.ts'
import { expand } from '../testnet/expand.ts'
import { lacksOf } from '../testnet/experiments/abilities.ts'
import { testnetFacts } from '../testnet/experiments/facts.ts'
import { walletsOf } from '../testnet/experiments/wallets.ts'
import { longestStartMs, longestStopMs } from '../testnet/state/start-timeout.ts'
import { lossText } from './advice.ts'
import { commandFaults } from './attached/faults.ts'
import { lacksInProject, neighbourRows } from './network/neighbours.ts'
import { runLinks } from './network/run-links.ts'
import { absoluteWord } from './start/relative-words.ts'
import { testnetAsItRuns } from './state/changed-releases.ts'
import { ranPrograms } from './state/ran-programs.ts'
import { hasAttachedNodes, hasNamespaces, recordReader, type TestnetRecord } from './state/record.ts'
import { findTestnet } from './state/testnets.ts'
import { relayRows } from './supervisor/control-client.ts'
import { localNodes } from './target-nodes.ts'

const DELAY_LINE_NOTE = 'this kernel has no netem, so a process of Trellis delays the packets'

export interface LocalTarget {
  readonly target: ChaosTarget
  /** Tells the user where faults are less real than they could be. */
  readonly note?: string
}

/**
 * Returns the target for the testnet that has this folder and this record.
 * @throws PreflightFailed if no injector can make the faults of the experiment.
 */
export async function chaosTarget(folder: string, record: TestnetRecord, experiment: Experiment): Promise<LocalTarget> {
  const testnet = testnetAsItRuns(record)
  const expanded = expand(testnet)
  const begunAt = Date.now()
  const readLatest = recordReader(folder)
  const hosts = new Map(record.nodes.map(node => [node.name, (node.container ?? node.inside ?? node.address).host]))
  const ports = new Map(record.nodes.map(({ name, address }) => [name, address.client]))
  const facts = testnetFacts(
    expanded,
    lacksOf(testnet, 'local'),
    node => hosts.get(node) ?? '',
    record.createdAt,
    node => ports.get(node),
  )
  const kernel =
    hasNamespaces(record) || record.engine?.appliesLinks ? await runLinks(folder, experiment, facts) : undefined
  const note = kernel ? kernel.usesDelayLine && DELAY_LINE_NOTE : noteWithoutKernel(record, experiment, facts)
  const byCommands =
    hasAttachedNodes(record) && !record.engine ? commandFaults(folder, record.file, expanded.nodes) : undefined
  const nodes = localNodes({ folder, record, readLatest, stopsWithinMs: longestStopMs(expanded) }).map(node => ({
    ...node,
    lacks: { ...node.lacks, ...lacksInProject(testnet) },
    links: kernel?.linksAt(folder, node.name),
    ...byCommands?.(node.name),
  }))
  const target = buildTarget(nodes, {
    testnet: record.engine ? facts : withScriptsBeside(record.file, facts),
    fidelity: kernel ? 'kernel' : byCommands ? 'commands' : 'userspace',
    linksToOthers:
      kernel && testnet.spec.compose
        ? neighbourRows(testnet, folder, kernel.linksAt)
        : record.relays && relayRows(folder),
    wallet: walletsOf(
      expanded,
      nodes.map(({ endpoint }) => endpoint),
    ),
    startsWithinMs: longestStartMs(expanded),
    images: () => ranPrograms(readLatest()?.nodes ?? [], begunAt),
    gone: async () => whyGone(folder),
  })
  return { target, ...(note && { note }) }
}

/** Returns why the testnet in this folder has ended, or undefined while it runs. */
function whyGone(folder: string): string | undefined {
  const name = basename(folder)
  const testnet = findTestnet(dirname(folder), name)
  if (testnet?.standing === 'running') return undefined
  return (testnet && lossText(testnet)) ?? `testnet ${name} was taken down`
}

/**
 * Returns the facts with absolute paths in the command that schedules a halt. A container finds its scripts by itself.
 */
function withScriptsBeside(file: string, facts: TestnetFacts): TestnetFacts {
  const { releases } = facts
  const command = releases?.halt?.command?.map(word => absoluteWord(word, file))
  return releases && command ? { ...facts, releases: { ...releases, halt: { command } } } : facts
}

/**
 * Returns a note that says why the kernel does not inject the network faults, or undefined if none is needed.
 * @throws PreflightFailed if the experiment needs the kernel.
 */
function noteWithoutKernel(
  { whyNoNamespaces: why }: TestnetRecord,
  experiment: Experiment,
  facts: TestnetFacts,
): string | undefined {
  if (why === undefined) return undefined
  const unsupported = whyUnsupported(experiment, { fidelity: 'userspace', reasons: [why] })
  if (unsupported !== undefined) throw new PreflightFailed([unsupported])
  const mayUseKernel = experiment.injector === 'auto' && rowsNeeded(experiment, facts).size > 0
  return mayUseKernel ? `faults are not injected by the kernel: ${why}` : undefined
}
