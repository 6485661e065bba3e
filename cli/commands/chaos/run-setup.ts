// The first step of `trellis chaos run`. It reads the files, chooses the world (this machine, a cluster or the
// simulator), and refuses options that do not fit them.

import type { Testnet } from '../../../api/testnet/testnet.ts'
import { type ChaosExperiment, isSeries } from '../../../chaos/experiment/schema.ts'
import { withCoverage } from '../../../chaos/faults/testnet-for.ts'
import type { Cluster } from '../../../sdk/cluster/connect.ts'
import {
  type ExperimentFile,
  experimentPath,
  filesInFolder,
  readDocuments,
  readExperimentFile,
  readTestnetOrName,
  withSoakLength,
} from '../../../sdk/documents.ts'
import type { RunDriver, UpRequest } from '../../../sdk/driver.ts'
import { UsageError } from '../../../sdk/errors.ts'
import type { Interrupts } from '../../../sdk/interrupts.ts'
import { openSavedIfNamed } from '../../../sdk/local/saved.ts'
import { readResolved } from '../../../sdk/local/selections.ts'
import { assertAble, mapOrRefuseAll } from '../../../sdk/refusals.ts'
import { chosenWorld } from '../../../testnet/experiments/abilities.ts'
import type { SetExit } from '../../exit-codes.ts'
import type { ProgressDisplay } from '../../progress.ts'
import { readAndNoteSkipped } from '../../read-documents.ts'
import type { RunDisplay } from '../../run-display.ts'
import type { Terminal } from '../../terminal.ts'
import { clusterOf, type PlaceOptions } from '../place.ts'
import type { ReportOptions } from './reports.ts'
import type { SuiteOptions } from './suite.ts'

export interface RunOptions extends PlaceOptions, ReportOptions, SuiteOptions {
  /** This is a file or the name of a testnet. By default, the run uses the testnet that the experiment names. */
  readonly on?: string
  readonly from?: string
  readonly for?: string
  readonly seed?: string
  readonly seeds?: number
  readonly logs?: boolean
  readonly detach?: boolean
  readonly replace?: boolean
}

type Source = ExperimentFile & { readonly file: string }

/** Holds what the command has read from its arguments and files. */
interface RunSetup {
  /** This is the argument as the user wrote it, which may be a name from the library. */
  readonly argument: string
  /** This is the path of the file or the folder. */
  readonly file: string
  readonly isFolder: boolean
  readonly sources: readonly Source[]
  /** This is the only experiment, or the first one of a folder. */
  readonly experiment: ChaosExperiment
  /** This is the Testnet from the file of `--on`, or the name of one that runs. */
  readonly on: Testnet | string | undefined
  /** Says how to start the testnet for the runs. It is undefined if the testnet is already running or is simulated. */
  readonly start: Pick<UpRequest, 'file' | 'from'> | undefined
  readonly cluster: Cluster | undefined
  /**
   * This is the same cluster, if its operator gets the experiment as written. It is undefined if this command starts
   * each run itself.
   */
  readonly operatorCluster: Cluster | undefined
}

/** Holds the state that all later steps of one command share. */
export interface RunCommand extends RunSetup, Pick<Interrupts, 'stop' | 'force'> {
  readonly options: RunOptions
  readonly terminal: Terminal
  readonly setExit: SetExit
  readonly driver: RunDriver
  readonly progress: ProgressDisplay
  readonly display: RunDisplay
}

/** Reads the experiments and the testnet. It prints nothing and starts nothing. @throws UsageError */
export async function readRunSetup(argument: string, options: RunOptions, terminal: Terminal): Promise<RunSetup> {
  const { simulated = false } = options
  const chosen = await clusterOf(options, terminal)
  checkWorld(options, chosen !== undefined)
  const file = experimentPath(argument)
  const inFolder = filesInFolder(file)
  const isFolder = inFolder !== undefined
  const sources = await readSources(file, inFolder, options, terminal)
  const [document] = sources
  if (!document) throw new UsageError(`${file} has no file with a ChaosExperiment`, 'name another folder')
  const cluster = chosen?.withNamespaceOf(document.written)
  const on = await readOn(options, cluster !== undefined, terminal)
  // The operator runs one experiment on a Testnet that exists. For anything more, this command starts each run.
  const operatorCluster = isFolder || typeof on === 'object' ? undefined : cluster
  if (operatorCluster) {
    assertFollowable(document, options)
    assertNoSelection(options)
    assertNoFailFast(document, options)
  } else if (cluster) await mapOrRefuseAll(sources, source => assertSingle(source, options))
  if (options.from && typeof on === 'object') assertAble('save', on, chosenWorld({ cluster, simulated }))
  const start = await startOf(options, typeof on === 'object')
  return { argument, file, isFolder, sources, experiment: document.parsed.value, on, start, cluster, operatorCluster }
}

/** Returns the option or the field that only the operator can carry out, if there is one. */
export function whatNeedsOperator({ spec }: ChaosExperiment, { detach }: RunOptions): string | undefined {
  if (detach) return '--detach'
  if (spec.schedule) return '`schedule`'
  return spec.repeat ? '`repeat`' : undefined
}

/** Reads the experiment of a file, or those of a folder. A soak test gets the length that `--for` sets. */
async function readSources(
  file: string,
  inFolder: readonly string[] | undefined,
  options: RunOptions,
  terminal: Terminal,
): Promise<Source[]> {
  const found = inFolder
    ? await readFolder(inFolder)
    : [{ file, ...readExperimentFile(file, readAndNoteSkipped(file, terminal)) }]
  return found.map(source => ({ ...source, ...(options.for !== undefined && withSoakLength(source, options.for)) }))
}

/** Reads the experiments among the files of a folder, and skips other files, such as Testnets. */
async function readFolder(files: readonly string[]): Promise<Source[]> {
  const found = await mapOrRefuseAll(files, file => {
    const documents = readDocuments(file)
    return documents.some(({ kind }) => kind === 'ChaosExperiment')
      ? { file, ...readExperimentFile(file, documents) }
      : undefined
  })
  return found.filter(source => source !== undefined)
}

/** Reads the option `--on`. Returns the Testnet of a file, or the name of a running testnet. */
async function readOn(
  { on, simulated, coverage }: RunOptions,
  isInCluster: boolean,
  { env }: Terminal,
): Promise<RunSetup['on']> {
  if (on === undefined) return undefined
  const read = isInCluster || simulated ? readTestnetOrName : readResolved
  const named = await read(on, env)
  return typeof named === 'object' && coverage !== undefined ? withCoverage(named, true) : named
}

/** Refuses the options that work only on this machine if a cluster is chosen, and the reverse. */
function checkWorld(options: RunOptions, isInCluster: boolean): void {
  const refuse = (flags: readonly (keyof RunOptions)[], why: string, fix: string): void => {
    const flag = flags.find(name => options[name] !== undefined)
    if (flag) throw new UsageError(`--${flag} ${why}`, fix)
  }
  if (isInCluster) refuse(['simulated'], 'works only on this machine', 'leave out --context')
  if (isInCluster) refuse(['seed', 'seeds'], 'works only on this machine', 'leave it out')
  if (!isInCluster) refuse(['detach', 'replace'], 'works only in a cluster', 'add --context, or leave it out')
}

/** Refuses what only the operator can do, for runs that this command starts one by one. */
function assertSingle({ parsed: { value } }: ExperimentFile, options: RunOptions): void {
  const what = whatNeedsOperator(value, options)
  if (!what) return
  throw new UsageError(
    `${what} leaves ${value.metadata.name} to the operator, which runs no folder and starts no testnet`,
    'start the testnet with `up`, and name one experiment',
  )
}

/** Refuses to wait for a schedule that never ends, and to write one report or record for several runs. */
function assertFollowable({ parsed: { value } }: ExperimentFile, { detach, report, record }: RunOptions): void {
  const { name } = value.metadata
  if (!isSeries(value) || detach) return
  const { schedule, repeat, variations } = value.spec
  if (schedule && repeat === undefined)
    throw new UsageError(`${name} has a schedule without an end, so there is nothing to wait for`, 'add --detach')
  if (!variations && (report !== undefined || record !== undefined))
    throw new UsageError(
      `${name} makes ${repeat} runs, but --report and --record write only one`,
      `leave them out; afterwards \`chaos report ${name}\` compares the runs, and \`chaos report ${name}-1\` shows the first`,
    )
}

/** Refuses `--shard` and `--rerun`, because the operator always starts all runs of an experiment. */
function assertNoSelection({ shard, rerun }: RunOptions): void {
  if (!shard && !rerun) return
  throw new UsageError(
    '--shard and --rerun are for runs that this command starts',
    'name a folder, or the file of the testnet with --on',
  )
}

/** Refuses `--fail-fast` for a series, because the operator starts all its runs whatever their results are. */
function assertNoFailFast({ parsed: { value } }: ExperimentFile, { failFast }: RunOptions): void {
  if (!failFast || !isSeries(value)) return
  throw new UsageError(
    `--fail-fast is for runs that this command starts, and the operator makes those of ${value.metadata.name}`,
    'leave it out; for variations, you can name the file of the testnet with --on',
  )
}

/**
 * Returns how to start the testnet, or undefined if this command starts none. `isFile` means that `--on` names a file.
 * @throws UsageError if `--from` or `--keep-running` is set although no testnet is started
 */
async function startOf({ on, from, keepRunning, simulated }: RunOptions, isFile: boolean) {
  if (on !== undefined && isFile && !simulated) return { file: on, from: await openSavedIfNamed(from) }
  const flag = from ? '--from' : keepRunning && '--keep-running'
  if (flag) throw new UsageError(`${flag} needs a testnet that is started for the run`, 'name its file with --on')
  return undefined
}
