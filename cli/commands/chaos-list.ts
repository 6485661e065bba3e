// trellis chaos list [NAME]: the experiments, or the runs of one schedule, of repeats or of a matrix.

import type { Command } from 'commander'
import { plural } from '../../foundation/format.ts'
import type { Cluster } from '../../sdk/cluster/connect.ts'
import type { Driver } from '../../sdk/driver.ts'
import { UsageError } from '../../sdk/errors.ts'
import { type ExperimentRow, inOrder } from '../../sdk/model/experiment-rows.ts'
import { type HistoryRow, historyRows } from '../../sdk/model/run-history.ts'
import { type Listing, outputOption, rowFormats } from '../output.ts'
import { addWatchOption, type RepeatOptions, show } from '../repeat.ts'
import type { Terminal } from '../terminal.ts'
import { experimentTable } from '../views/experiments.ts'
import { healSummary, historyTable } from '../views/run-history.ts'
import { addPlaceOptions, type PlaceOptions, withDriver } from './place.ts'

interface ListOptions extends PlaceOptions, RepeatOptions {
  readonly allNamespaces?: boolean
}

export function addList(chaos: Command, terminal: Terminal): void {
  const command = chaos
    .command('list [experiment]')
    .summary('list experiments, or the runs of a schedule with their heal times')
    .description(
      'Lists running experiments, and in a cluster also finished ones. With the name of a schedule, of repeats or of a matrix it lists their runs and heal times.',
    )
  addWatchOption(
    addPlaceOptions(command)
      .option('-A, --all-namespaces', 'show all namespaces of the cluster')
      .addOption(outputOption(rowFormats)),
  ).action((name: string | undefined, options: ListOptions) =>
    withDriver(options, terminal, (driver, cluster) => {
      if (name === undefined)
        return show(options, terminal, signal => listAll(driver, cluster, options, terminal, signal))
      if (!cluster)
        throw new UsageError(
          `the runs of ${name} cannot be listed, because this machine keeps no finished runs`,
          'add --context or -n NAMESPACE for a cluster, or leave out the name',
        )
      if (options.allNamespaces) throw new UsageError('a name does not go with --all-namespaces', 'use -n NAMESPACE')
      return show(options, terminal, signal => listHistory(cluster, name, terminal, signal))
    }),
  )
}

async function listAll(
  driver: Driver,
  cluster: Cluster | undefined,
  { allNamespaces: namespaces = false, output }: ListOptions,
  terminal: Terminal,
  signal: AbortSignal,
): Promise<Listing<ExperimentRow>> {
  const rows = inOrder(await driver.experiments(signal))
  const place = cluster ? `exists ${cluster.place}` : 'runs on this machine'
  const none = `no experiment ${place}; start one with \`${terminal.program} chaos run FILE\``
  return {
    rows,
    name: row => (namespaces ? `${row.namespace}/${row.name}` : row.name),
    table: wide => experimentTable(rows, { wide, columns: terminal.columns, namespaces }),
    notes: rows.length === 0 && output !== 'json' && output !== 'yaml' ? [none] : [],
  }
}

/** An experiment that is no series is its own only run. */
async function listHistory(
  cluster: Cluster,
  name: string,
  { columns }: Terminal,
  signal: AbortSignal,
): Promise<Listing<HistoryRow>> {
  const { chooseExperiment, listRuns } = await import('../../sdk/cluster/chaos-experiments.ts')
  const { isStoredSeries } = await import('../../sdk/cluster/chaos-results.ts')
  const named = await chooseExperiment(cluster, name, signal)
  const runs = isStoredSeries(named) ? (await listRuns(cluster, named, signal)).map(({ run }) => run) : [named]
  const rows = historyRows(runs, Date.now())
  const state = `${name}: ${named.status?.message ?? 'no status from the operator'}`
  const gone = (named.status?.runs?.made ?? 0) - rows.length
  const deleted = gone > 0 ? [`${plural(gone, 'deleted run')} not shown; \`spec.keep\` says how many are kept`] : []
  return {
    rows,
    name: row => row.name,
    table: wide => historyTable(rows, { wide, columns }),
    below: ['', ...healSummary(rows), state, ...deleted],
    notes: rows.length === 0 ? [state] : [],
  }
}
