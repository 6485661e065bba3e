// The searches that run or have run in a cluster: each is a Job, and a result in the store.

import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { SearchReport } from '../../api/search.ts'
import { pause } from '../../foundation/pause.ts'
import { whyEnded, whyNotStarted } from '../../operator/chaos/runner-pods.ts'
import { type KeptResult, ResultStoreError, STORE_RESTART_MS } from '../../operator/results/protocol.ts'
import { ApiError, ifFound, isPassing } from '../../operator/runtime/api-error.ts'
import { type Job, resources } from '../../operator/runtime/resource.ts'
import { Writer } from '../../operator/runtime/writer.ts'
import type { StepListener } from '../driver.ts'
import { InterruptedError, UsageError } from '../errors.ts'
import { removeSearchLeftovers } from '../jobs/search/leftovers.ts'
import { SEARCH_LABEL, SEARCH_REPORT_FILE, searchAnnotations } from '../jobs/search/objects.ts'
import { clusterRow, type ExperimentRow } from '../model/experiment-rows.ts'
import { listKept } from './chaos-record.ts'
import type { Cluster } from './connect.ts'
import { ResultReader } from './result-reader.ts'
import { listAll } from './testnet-objects.ts'

const POLL_EVERY_MS = 2_000
/** Twice the grace period of its pod. */
const STOPPED_WITHIN_MS = 120_000
/** The file in a fetched folder that has the id of its result. */
const ORIGIN_FILE = '.result'
const SEARCHING = 'Searching'

export interface ClusterSearch {
  readonly row: ExperimentRow
  readonly job: Job | undefined
  readonly result: KeptResult | undefined
}

const isRunning = ({ row }: ClusterSearch): boolean => row.phase === SEARCHING || row.phase === 'Pending'

/** Returns the searches of a namespace, or of all. `kept`: the results of the cluster's namespace. Jobs that the user may not list are left out. */
export async function listSearches(
  cluster: Cluster,
  namespace: string | undefined,
  kept: readonly KeptResult[],
  signal: AbortSignal,
): Promise<ClusterSearch[]> {
  const jobs = await listAll(cluster, resources.jobs, { namespace, labelSelector: SEARCH_LABEL }, signal).catch(
    error => {
      if (error instanceof ApiError && error.status === 403) return undefined
      throw error
    },
  )
  const results = new Map(kept.filter(({ summary }) => summary.kind === 'search').map(result => [result.id, result]))
  const withJobs = (jobs ?? []).map(job => {
    const result = results.get(job.metadata.annotations?.[searchAnnotations.result] ?? '')
    results.delete(result?.id ?? '')
    return { job, result }
  })
  const others = [...results.values()].map(result => ({ job: undefined, result }))
  return [...withJobs, ...others].map(each => ({
    ...each,
    row: searchRow(each, cluster.namespace, jobs !== undefined),
  }))
}

function searchRow({ job, result }: Omit<ClusterSearch, 'row'>, namespace: string, seesJobs: boolean): ExperimentRow {
  const {
    name = '',
    testnet = job?.metadata.annotations?.[searchAnnotations.testnet],
    createdAt = '',
    status = {},
  } = result?.summary ?? {}
  const row = clusterRow(
    { metadata: job?.metadata ?? { name, namespace, creationTimestamp: createdAt }, spec: { testnet }, status },
    Date.now(),
  )
  if (status.endedAt) return row
  const end = job?.status?.conditions?.find(
    ({ type, status }) => ['Complete', 'Failed'].includes(type) && status === 'True',
  )
  if (end?.type === 'Failed')
    return { ...row, phase: 'Inconclusive', reason: 'PodsFailed', message: 'its pod and all replacements have died' }
  if (end) return { ...row, phase: 'Ended', reason: 'Search', message: 'its result was not read' }
  if (!job && seesJobs) return { ...row, phase: 'Aborted', reason: 'Aborted' }
  return { ...row, phase: job && !job.status?.ready ? 'Pending' : SEARCHING, reason: 'Search' }
}

export const isSearchName = (name: string): boolean => /-search-[0-9a-f]{6}$/.test(name)

/** Returns the search with that name or id; undefined when there is none. */
export async function findSearch(
  cluster: Cluster,
  name: string,
  signal: AbortSignal,
): Promise<ClusterSearch | undefined> {
  if (!isSearchName(name)) return undefined
  const { kept } = await listKept(cluster, signal)
  const all = await listSearches(cluster, cluster.namespace, kept, signal)
  return all.find(({ row, result }) => row.name === name || result?.id === name)
}

/** @throws UsageError when there is none */
export async function requireSearch(cluster: Cluster, name: string, signal: AbortSignal): Promise<ClusterSearch> {
  const search = await findSearch(cluster, name, signal)
  if (search) return search
  throw new UsageError(
    `there is no search ${name} ${cluster.place}`,
    `${cluster.command('chaos list')} lists them`,
    'not-found',
  )
}

/** Resolves with the search once it is over. @throws UsageError, InterruptedError, ApiError */
export async function followSearch(
  cluster: Cluster,
  name: string,
  progress: StepListener,
  stop: AbortSignal,
): Promise<ClusterSearch> {
  for (;;) {
    try {
      const search = await requireSearch(cluster, name, stop)
      if (!isRunning(search)) return search
      progress.update(
        search.row.phase === SEARCHING
          ? search.row.message || 'searching'
          : await whyWaiting(cluster, search.job!, stop),
      )
    } catch (error) {
      if (!isPassing(error) && !stop.aborted) throw error
    }
    await pause(POLL_EVERY_MS, stop)
    if (stop.aborted)
      throw new InterruptedError(`${name} keeps running`, `${cluster.command(`chaos abort ${name}`)} ends it`)
  }
}

async function whyWaiting(cluster: Cluster, job: Job, signal: AbortSignal): Promise<string> {
  const { namespace, name } = job.metadata
  const [pods, events] = await Promise.all([
    listAll(cluster, resources.pods, { namespace, labelSelector: `${SEARCH_LABEL}=${name}` }, signal).catch(() => []),
    listAll(cluster, resources.events, { namespace }, signal).catch(() => []),
  ])
  const { reason, message } = whyNotStarted(
    job,
    pods,
    events.filter(({ type }) => type === 'Warning'),
  )
  if (reason === 'RunnerStarting') return 'waiting for its pod'
  return reason === 'RunnerReplaced'
    ? `its pod has ended and is being replaced: ${whyEnded(job, pods)}`
    : message.replace("the runner's", 'its')
}

/** Deletes the Job, and waits until its pod has stored its folder and ended. @throws UsageError, InterruptedError, ApiError */
export async function stopSearch(
  cluster: Cluster,
  search: ClusterSearch,
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const { job, row } = search
  if (!job || !isRunning(search))
    throw new UsageError(
      `${row.name} has no running Job: ${row.phase}`,
      `${cluster.command(`chaos report ${row.name}`)} fetches its finds`,
    )
  const { metadata } = job
  await new Writer(cluster.api, { check: () => signal }).delete(
    resources.jobs,
    metadata,
    { uid: metadata.uid, propagation: 'Foreground' },
    signal,
  )
  const deadline = performance.now() + STOPPED_WITHIN_MS
  while (await ifFound(cluster.api.get(resources.jobs, metadata, signal))) {
    onProgress(`${row.name} is ending its runs`)
    await pause(POLL_EVERY_MS / 4, signal)
    if (signal.aborted) throw new InterruptedError(`${row.name} is ending`, `${cluster.command('chaos list')} shows it`)
    // The machine of its pod may be lost.
    if (performance.now() > deadline) break
  }
  await removeSearchLeftovers(cluster, row.name, signal)
}

/**
 * Writes the folder of the search, as far as it has come, to `out`. Resolves with its report, which a running search does not have.
 * @throws UsageError
 */
export async function fetchSearch(
  cluster: Cluster,
  search: ClusterSearch,
  out: string,
  signal: AbortSignal,
): Promise<SearchReport | undefined> {
  const { name, phase, message } = search.row
  const id = search.result?.id ?? search.job?.metadata.annotations?.[searchAnnotations.result] ?? ''
  const origin = join(out, ORIGIN_FILE)
  const reader = new ResultReader(cluster, STORE_RESTART_MS)
  try {
    const result = await reader.find(id, signal)
    mkdirSync(out, { recursive: true })
    const present = readdirSync(out)
    if (present.length > 0 && !(existsSync(origin) && readFileSync(origin, 'utf8').split('\n')[0] === id))
      throw new UsageError(
        `${out} has other files than those of ${name}`,
        'move it, or name another folder with `explore --attach --out`',
      )
    // A find may have turned out to be an earlier one since the last fetch.
    const fetched = present.length > 0 ? readFileSync(origin, 'utf8').split('\n').slice(1) : []
    for (const part of present.filter(each => fetched.includes(each))) rmSync(join(out, part), { recursive: true })
    writeFileSync(origin, [id, ...result.parts].join('\n'))
    await reader.download(result, out, signal)
  } catch (error) {
    const { syscall, message: why } = error as NodeJS.ErrnoException
    if (syscall)
      throw new UsageError(`${out} cannot be written: ${why}`, 'name another folder with `explore --attach --out`')
    if (!(error instanceof ResultStoreError)) throw error
    throw new UsageError(
      `the finds of ${name} (${phase}: ${message || 'not begun'}) cannot be fetched: ${why}`,
      `\`kubectl logs -n ${cluster.namespace} job/${name}\` shows what it did`,
    )
  }
  const file = join(out, SEARCH_REPORT_FILE)
  if (!existsSync(file)) return undefined
  // In its pod the folder has the name of the search.
  return JSON.parse(readFileSync(file, 'utf8'), (_, value) =>
    typeof value === 'string' ? value.replaceAll(`${name}/`, () => join(out, '/')) : value,
  ) as SearchReport
}
