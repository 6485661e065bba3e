// A search that runs as a Job: `explore --detach` starts it, `explore --attach` follows it, and `chaos report` fetches its finds.

import type { SearchReport } from '../../api/search.ts'
import { exitCodes } from '../../api/verdict.ts'
import { verdictJson } from '../../chaos/report/json.ts'
import { searchJunit } from '../../chaos/report/junit.ts'
import { searchText } from '../../chaos/report/search-text.ts'
import type { Cluster } from '../../sdk/cluster/connect.ts'
import type { ClusterSearch } from '../../sdk/cluster/searches.ts'
import { UsageError } from '../../sdk/errors.ts'
import type { SearchSettings } from '../../sdk/library/protocol.ts'
import { writeReport } from '../../sdk/output-file.ts'
import type { ExitCode, SetExit } from '../exit-codes.ts'
import { interruptible } from '../interruptible.ts'
import { encode } from '../output.ts'
import type { Terminal } from '../terminal.ts'
import { checkReports, linesFor, type ReportOptions } from './chaos-reports.ts'
import { clusterOf, type PlaceOptions } from './place.ts'

export type SearchFlags = SearchSettings & PlaceOptions & Pick<ReportOptions, 'output' | 'reportJson' | 'junit'>

/** Prints the report of any search, writes its files and sets the exit code. */
export function reportSearch(
  report: SearchReport,
  verb: string,
  { output, reportJson, junit }: ReportOptions,
  terminal: Terminal,
  setExit: SetExit,
): void {
  if (reportJson) writeReport(reportJson, verdictJson(report))
  if (junit) writeReport(junit, searchJunit(report))
  terminal.out(
    output === 'json' || output === 'yaml' ? encode(report, output) : searchText(report, verb, linesFor(terminal)),
  )
  setExit(exitCodes[report.result] as ExitCode)
}

async function requireCluster(flag: string, flags: PlaceOptions, terminal: Terminal): Promise<Cluster> {
  const cluster = await clusterOf(flags, terminal)
  if (!cluster) throw new UsageError(`${flag} works only in a cluster`, 'add --context, or leave it out')
  return cluster
}

/** Starts the Job, and prints its name. */
export async function detach(file: string, flags: SearchFlags, terminal: Terminal): Promise<void> {
  const { output, reportJson, junit, context, namespace, kubeconfig, ...settings } = flags
  const { detachSearch } = await import('../../sdk/explore/detach.ts')
  const chosen = await requireCluster('--detach', flags, terminal)
  const { name, cluster } = await interruptible(terminal, (progress, stop) =>
    detachSearch(chosen, file, settings, terminal.env, progress, stop),
  ).finally(() => chosen.close())
  terminal.err(
    `the search runs ${cluster.place}; ${cluster.command(`explore ${name} --attach`)} follows it, ${cluster.command(`chaos abort ${name}`)} ends it`,
  )
  terminal.out(output === 'json' || output === 'yaml' ? encode({ name, namespace: cluster.namespace }, output) : name)
}

/** Waits for the end of the search, and then does what the command does after a search of its own. */
export async function attach(name: string, flags: SearchFlags, terminal: Terminal, setExit: SetExit): Promise<void> {
  const { output, reportJson, junit, context, namespace, kubeconfig, out, ...others } = flags
  if (Object.keys(others).length > 0)
    throw new UsageError('the options of a search that runs cannot be changed', 'leave them out with --attach')
  checkReports(flags)
  const { followSearch } = await import('../../sdk/cluster/searches.ts')
  const cluster = await requireCluster('--attach', flags, terminal)
  try {
    const search = await interruptible(terminal, (progress, stop) => followSearch(cluster, name, progress, stop))
    await showSearch(cluster, search, flags, terminal, setExit)
  } finally {
    cluster.close()
  }
}

/** Fetches the folder of the search, and prints its report, or else how far it has come. */
export async function showSearch(
  cluster: Cluster,
  search: ClusterSearch,
  flags: ReportOptions & { readonly out?: string | undefined },
  terminal: Terminal,
  setExit: SetExit,
): Promise<void> {
  const { fetchSearch } = await import('../../sdk/cluster/searches.ts')
  const { name, phase, reason, message } = search.row
  if (reason === 'Refused') throw new UsageError(`${name} was refused: ${message}`, 'then start it again')
  const { out = name } = flags
  const report = await fetchSearch(cluster, search, out, new AbortController().signal)
  terminal.err(`the folder of the search is in ${out}`)
  if (report) return reportSearch(report, 'explore', flags, terminal, setExit)
  terminal.out(
    flags.output === 'json' || flags.output === 'yaml' ? encode(search.row, flags.output) : `${phase}: ${message}`,
  )
  setExit(exitCodes.inconclusive as ExitCode)
}
