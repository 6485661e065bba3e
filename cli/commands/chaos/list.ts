// Defines `trellis chaos list`, which lists running experiments and past runs. With a name it lists the runs of one
// experiment, such as those of its schedule.

import type { Command } from 'commander'
import { plural } from '../../../foundation/text/format.ts'
import type { Cluster } from '../../../sdk/cluster/connect.ts'
import type { Driver } from '../../../sdk/driver.ts'
import { UsageError } from '../../../sdk/errors.ts'
import { type ExperimentRow, pastRow, sortExperimentRows, unreadRow } from '../../../sdk/model/experiment-rows.ts'
import { type HistoryRow, historyRows } from '../../../sdk/model/run-history.ts'
import { verdictOfKilled } from '../../../sdk/run-folder/killed.ts'
import { experimentOf, pastRuns } from '../../../sdk/run-folder/store.ts'
import { describeUnreadVerdict } from '../../../sdk/run-folder/stored-run.ts'
import { shownPath } from '../../../sdk/shown-path.ts'
import { type Listing, outputOption, rowFormats } from '../../output.ts'
import { addWatchOption, type RepeatOptions, showListing } from '../../repeat.ts'
import type { Terminal } from '../../terminal.ts'
import { experimentTable, localRunTable } from '../../views/experiments.ts'
import { healSummary, historyTable } from '../../views/run-history.ts'
import { addPlaceOptions, type PlaceOptions, withDriver } from '../place.ts'

const MAX_SHOWN_RUNS = 20

interface ListOptions extends PlaceOptions, RepeatOptions {
  readonly allNamespaces?: boolean
}

export function addList(chaos: Command, terminal: Terminal): void {
  const command = chaos
    .command('list [experiment]')
    .summary('list running experiments and past runs, or the runs of a schedule')
    .description(
      'Lists running experiments, and then past runs with what happened in each. With a name it lists the runs of that experiment. In a cluster these are the runs of a schedule, of repeats or of a matrix, with their heal times, and those of deleted experiments of that name.',
    )
  addWatchOption(
    addPlaceOptions(command)
      .option('-A, --all-namespaces', 'show all namespaces of the cluster')
      .addOption(outputOption(rowFormats)),
  ).action((name: string | undefined, options: ListOptions) =>
    withDriver(options, terminal, async (driver, cluster) => {
      if (!cluster)
        return showListing(options, terminal, signal => listOnThisMachine(driver, name, options, terminal, signal))
      if (name === undefined)
        return showListing(options, terminal, signal => listInCluster(driver, cluster, options, terminal, signal))
      if (options.allNamespaces) throw new UsageError('a name does not go with --all-namespaces', 'use -n NAMESPACE')
      return showListing(options, terminal, signal => listHistory(cluster, name, terminal, signal))
    }),
  )
}

/** Tells whether a run belongs to the named experiment. With variations, a run's name is that name plus a number. */
const isRunOf = (name: string | undefined, run: string): boolean =>
  name === undefined || run === name || run.replace(/-\d+$/, '') === name

async function listOnThisMachine(
  driver: Driver,
  name: string | undefined,
  { output = 'table' }: ListOptions,
  { program }: Terminal,
  signal: AbortSignal,
): Promise<Listing<ExperimentRow>> {
  const running = (await driver.experiments(signal)).filter(row => isRunOf(name, row.name))
  const past = pastRuns(driver.runsFolder).flatMap(run => {
    const verdict = run.isKilled ? verdictOfKilled(run.folder, run.verdict) : run.verdict
    if (verdict) return isRunOf(name, verdict.experiment) ? pastRow(run, verdict, Date.now()) : []
    const unread = describeUnreadVerdict(run.folder)
    return unread && isRunOf(name, experimentOf(run)) ? unreadRow(run, unread, Date.now()) : []
  })
  const shown = output === 'table' ? past.slice(0, MAX_SHOWN_RUNS) : past
  const rows = [...running, ...shown]
  const none = `no experiment ${name ? `${name} ` : ''}runs on this machine, and none has left a folder; start one with \`${program} chaos run FILE\``
  const older =
    past.length > shown.length
      ? [`${plural(past.length - shown.length, 'older run')} not shown; \`-o wide\` shows all`]
      : []
  const where = `their folders are in ${shownPath(driver.runsFolder)}; \`${program} chaos report NAME\` shows a verdict`
  return {
    rows,
    name: row => row.name,
    table: wide => localRunTable(rows, wide),
    below: past.length > 0 ? ['', ...older, where] : [],
    notes: rows.length === 0 && output !== 'json' && output !== 'yaml' ? [none] : [],
  }
}

/** Lists the experiments of the cluster, together with the stored results of deleted ones. */
async function listInCluster(
  driver: Driver,
  cluster: Cluster,
  { allNamespaces: namespaces = false, output }: ListOptions,
  terminal: Terminal,
  signal: AbortSignal,
): Promise<Listing<ExperimentRow>> {
  const { listDeletedRuns } = await import('../../../sdk/cluster/experiments/kept-rows.ts')
  const existing = await driver.experiments(signal)
  const { deleted, notes } = await listDeletedRuns(cluster, existing, namespaces, signal)
  const shown = output === undefined || output === 'table' ? deleted.slice(0, MAX_SHOWN_RUNS) : deleted
  const rows = sortExperimentRows([...existing, ...shown])
  const older = deleted.length - shown.length
  const none = `no experiment exists ${cluster.place}; start one with \`${terminal.program} chaos run FILE\``
  return {
    rows,
    name: row => (namespaces ? `${row.namespace}/${row.name}` : row.name),
    table: wide => experimentTable(rows, { wide, columns: terminal.columns, namespaces }),
    below: older > 0 ? ['', `${plural(older, 'older run')} not shown; \`-o wide\` shows all`] : [],
    notes: [...notes, ...(rows.length === 0 && output !== 'json' && output !== 'yaml' ? [none] : [])],
  }
}

/** Lists the runs of one experiment in the cluster, with their heal times. */
async function listHistory(
  cluster: Cluster,
  name: string,
  { columns }: Terminal,
  signal: AbortSignal,
): Promise<Listing<HistoryRow>> {
  const { runsNamed } = await import('../../../sdk/cluster/experiments/kept-rows.ts')
  const { named, runs, notes } = await runsNamed(cluster, name, signal)
  const rows = historyRows(runs, Date.now())
  const state = named ? [`${name}: ${named.status?.message ?? 'no status from the operator'}`] : []
  const gone = (named?.status?.runs?.made ?? 0) - rows.length
  const deleted =
    gone > 0 ? [`${plural(gone, 'deleted run')} not shown, because the store of results does not have them`] : []
  return {
    rows,
    name: row => row.name,
    table: wide => historyTable(rows, { wide, columns }),
    below: ['', ...healSummary(rows), ...state, ...deleted],
    notes: [...notes, ...(rows.length === 0 ? state : [])],
  }
}
