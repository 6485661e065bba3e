// Reads the logs of a testnet's nodes from their pods.

import pLimit from 'p-limit'
import { selectsPods } from '../../api/cluster/pod-members.ts'
import { asWritten, joinLogs, type LogLine, parseLog } from '../../api/observing/log-line.ts'
import { nearestOf } from '../../api/parsing/explain.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import { runsClients } from '../../api/testnet/testnet.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { pause } from '../../foundation/async/pause.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { required } from '../../foundation/required.ts'
import { type StoredExperiment, testnetsOfRun } from '../../operator/chaos/stored-experiment.ts'
import { ApiError, ConnectionError, isNotFound } from '../../operator/runtime/api-error.ts'
import { objectPath, type Pod, resources } from '../../operator/runtime/resource.ts'
import { checkStored } from '../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import type { LogRequest, OnLines } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { byTime, MAX_MERGED_LINES, mergeLogs, noticeAt, withoutRuns } from '../logs/merge.ts'
import { hasAllChosen, isFromSource, selectLines } from '../logs/select.ts'
import type { Cluster } from './connect.ts'
import { listExperiments } from './experiments/objects.ts'
import { listNodePods, type TestnetPod } from './pods.ts'
import { chooseClusterTestnet } from './testnet-objects.ts'
import { fetchText, followLines } from './text.ts'

/** Limits the pods that are followed at a time, because each needs its own connection. */
const MAX_FOLLOWED_PODS = 100
const MAX_AT_ONCE = 8
/** While following, the command looks for new pods and restarted containers this often. */
const POLL_EVERY_MS = 2_000
const CONTAINER = 'node'
/** Matches a line with a timestamp. A kubelet may put an error of its own into a log, and that has no timestamp. */
const STAMPED = /^\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-][\d:]+) /
/** The first read takes this many lines more than requested, because some come from the source that was not chosen. */
const SPARE_LINES = 200
/** New lines wait at most this long for earlier lines of other pods. */
const MERGE_EVERY_MS = 250
const RUN_LOGS_WITHIN_MS = 60_000
/**
 * Lines up to this long after a run are kept, because its end is known only in whole seconds and by another machine's
 * clock.
 */
const AFTER_RUN_MS = 5_000

/**
 * Limits the logs that a runner saves of pods that are deleted during a run: the number of pods, and the size of each
 * log.
 */
const MAX_FORMER = { pods: 32, lines: 4_000, chars: 1_000_000 }

/** Holds a log as a kubelet serves it, with a timestamp before each line, or the reason why there is none. */
interface ServedLog {
  readonly stamped: readonly string[]
  readonly problem?: string
}

/**
 * Passes the requested lines to `onLines`. Returns notes about nodes without a log.
 * @throws UsageError, ApiError, ConnectionError
 */
export async function podLogs(
  cluster: Cluster,
  testnet: StoredTestnet,
  request: LogRequest,
  onLines: OnLines,
  signal: AbortSignal,
): Promise<string[]> {
  const pods = await chosenPods(cluster, testnet, request.node, signal)
  if (request.follow && pods.length > MAX_FOLLOWED_PODS)
    throw new UsageError(`${pods.length} nodes are more than the ${MAX_FOLLOWED_PODS} that can be followed`, 'name one')
  const parse = parserOf(testnet)
  const now = Date.now()
  const logs = await pLimit(MAX_AT_ONCE).map(pods, async each => {
    let log = await fetchLog(cluster, each, (request.tail ?? 0) + SPARE_LINES, signal)
    if (!hasAllChosen(parse(each.node, log.stamped), request, now))
      log = await fetchWithPrevious(cluster, each, linesPerPod(pods), signal)
    return { ...each, ...log, lines: selectLines(parse(each.node, log.stamped), request, now) }
  })
  onLines(mergeLogs(logs.map(({ lines }) => ({ size: lines.length, read: () => lines }))))
  if (!request.follow) return logs.flatMap(({ node, problem }) => (problem ? `${node} has no log: ${problem}` : []))

  const waiting: LogLine[] = []
  const merging = setInterval(() => onLines(waiting.splice(0).sort(byTime)), MERGE_EVERY_MS)
  const shown = new Map(logs.map(({ pod, stamped }) => [pod.metadata.name, stampOf(stamped.at(-1) ?? '')]))
  const onLine = (node: string, line: string): void =>
    void waiting.push(...parse(node, [line]).filter(each => isFromSource(each, request)))
  await followAll(cluster, testnet, request.node, shown, onLine, signal).finally(() => clearInterval(merging))
  return []
}

/** Returns the last lines of a node as it wrote them, or a note if it has no log. It throws like `podLogs`. */
export async function tailPod(
  cluster: Cluster,
  testnet: StoredTestnet,
  node: string,
  lines: number,
  signal: AbortSignal,
): Promise<string[]> {
  const pod = await podOfNode(cluster, testnet, node, signal)
  const { stamped, problem } = await fetchLog(cluster, pod, lines, signal)
  return problem ? [`${node} has no log: ${problem}`] : asWritten(stamped.map(withoutStamp))
}

/** Holds the log of a pod that was deleted during a run. */
export type FormerLog = TestnetPod & ServedLog & { readonly testnet: string }

/**
 * Adds the last lines of a terminating pod to `saved`, until its container ends. It then closes `cluster`. It never
 * rejects.
 */
export async function saveLog(cluster: Cluster, going: Omit<FormerLog, 'stamped'>, saved: FormerLog[]): Promise<void> {
  if (saved.length >= MAX_FORMER.pods) return cluster.close()
  const stamped: string[] = []
  saved.push({ ...going, stamped })
  const query = {
    container: going.container ?? CONTAINER,
    follow: 'true',
    timestamps: 'true',
    tailLines: String(MAX_FORMER.lines),
  }
  const signal = AbortSignal.timeout(RUN_LOGS_WITHIN_MS)
  let chars = 0
  await followLines(cluster, { path: logPath(going.pod), query, signal }, line => {
    if (!STAMPED.test(line)) return
    stamped.push(line)
    chars += line.length
    while (chars > MAX_FORMER.chars) chars -= required(stamped.shift(), 'the oldest line').length
  }).catch(() => {})
  cluster.close()
}

/**
 * Returns the lines that the pods still have, up to the end of the experiment.
 * @throws UsageError, ApiError, ConnectionError
 */
export async function podLogsOfRun(
  cluster: Cluster,
  finished: StoredExperiment,
  record?: RunRecord,
  stop?: AbortSignal,
  former: readonly FormerLog[] = [],
): Promise<LogLine[]> {
  const signal = AbortSignal.any([AbortSignal.timeout(RUN_LOGS_WITHIN_MS), ...(stop ? [stop] : [])])
  const names = testnetsOfRun(finished)
  const logs = names.map((name, index) => {
    const ofTestnet = {
      record: record && testnetsIn(record)[index],
      former: former.filter(({ testnet }) => testnet === name),
    }
    const read = testnetLogsOfRun(cluster, finished, name, ofTestnet, signal)
    // If one testnet was deleted, the logs of the others must still be read.
    return names.length > 1 ? read.catch(error => [noticeAt({ at: Date.now(), node: name }, error.message)]) : read
  })
  return joinLogs(names, await Promise.all(logs))
}

/**
 * Reads the logs of one testnet up to the end of the run, without the lines of earlier runs on it. A notice marks each
 * place where lines are missing.
 */
async function testnetLogsOfRun(
  cluster: Cluster,
  finished: StoredExperiment,
  name: string,
  { record, former }: { readonly record: RunRecord | undefined; readonly former: readonly FormerLog[] },
  signal: AbortSignal,
): Promise<LogLine[]> {
  const testnet = await chooseClusterTestnet(cluster, name, signal)
  const pods = await listNodePods(cluster, testnet, signal)
  const parse = parserOf(testnet)
  const limit = linesPerPod(pods)
  const endAt = Date.parse(finished.status?.endedAt ?? '') || Date.now()
  const startAt = record?.phases[0]?.at ?? endAt
  const earlier = (await listExperiments(cluster, cluster.namespace, signal).catch(() => []))
    .filter(other => testnetsOfRun(other).includes(name))
    .map(({ status }) => [status?.startedAt, status?.endedAt].map(time => Date.parse(time ?? '')))
    .filter(
      ([, to]) => to !== undefined && to <= (Date.parse(finished.status?.startedAt ?? '') || startAt) && to < endAt,
    )
  // A node may have no new pod yet.
  const latest = new Map([...former, ...pods].map(each => [each.node, each]))
  const logs = await pLimit(MAX_AT_ONCE).map([...latest], async ([node, each]) => {
    // If one log is too long or too slow, the others must still be read.
    const { stamped, problem } = await fetchWithPrevious(cluster, each, limit, signal).catch(
      (error: Error): ServedLog => ({ stamped: [], problem: error.message }),
    )
    const saved = former
      .flatMap(log => (log.node === node ? log.stamped : []))
      .filter(line => !stamped[0] || stampOf(line) < stampOf(stamped[0]))
    const upToEnd = parse(node, [...saved, ...stamped]).filter(({ at }) => at <= endAt + AFTER_RUN_MS)
    const lines = withoutRuns(upToEnd, earlier)
    const gaps = [
      problem && `the pod has no log: ${problem}`,
      Date.parse(each.pod.metadata.creationTimestamp ?? '') > startAt &&
        `the pod was created after the run began; ${saved[0] ? 'the last lines of an earlier one come first' : 'the lines of an earlier one are gone'}`,
      restartsOf(each) > 1 && 'earlier lines are gone, because a kubelet keeps only those of the last two containers',
      stamped.length >= limit && `only the last ${limit} lines of each container were read`,
    ].flatMap(text => (text ? noticeAt(lines[0] ?? { at: startAt, node }, text) : []))
    return { size: lines.length, read: () => [...gaps, ...lines] }
  })
  return mergeLogs(logs, record)
}

/** Returns the pod of one node. @throws UsageError if the node has none */
export async function podOfNode(
  cluster: Cluster,
  testnet: StoredTestnet,
  node: string,
  signal: AbortSignal,
): Promise<TestnetPod> {
  const [pod] = await chosenPods(cluster, testnet, node, signal)
  return required(pod, 'the pod of', node)
}

/** Returns the pod of the node, or all pods if no node is named. @throws UsageError if the node has none */
async function chosenPods(
  cluster: Cluster,
  testnet: StoredTestnet,
  node: string | undefined,
  signal: AbortSignal,
): Promise<TestnetPod[]> {
  const pods = await listNodePods(cluster, testnet, signal)
  if (node === undefined) return pods
  const chosen = pods.filter(each => each.node === node)
  if (chosen.length > 0) return chosen
  const { name } = testnet.metadata
  const nearest = nearestOf(
    node,
    pods.map(each => each.node),
  )
  throw new UsageError(
    `${name} has no pod for node ${node}`,
    nearest ? `did you mean ${nearest}?` : `see ${cluster.suggest`nodes ${name}`}`,
  )
}

const logPath = ({ metadata: { namespace, name } }: Pod): string =>
  objectPath(resources.pods, { namespace, name }, 'log')

/**
 * Returns how many lines to read from each pod. It is twice an equal share of the total, because some logs are short.
 */
const linesPerPod = (pods: readonly TestnetPod[]): number => Math.ceil(MAX_MERGED_LINES / Math.max(1, pods.length / 2))

const restartsOf = ({ pod: { status }, container = CONTAINER }: TestnetPod): number =>
  status?.containerStatuses?.find(({ name }) => name === container)?.restartCount ?? 0

const stampOf = (line: string): string => line.slice(0, Math.max(0, line.indexOf(' ')))
const withoutStamp = (line: string): string => line.slice(line.indexOf(' ') + 1)

/**
 * Returns a function that parses the lines from a kubelet. A line without a time of its own gets the kubelet's
 * timestamp.
 */
function parserOf(testnet: StoredTestnet) {
  const { valid } = checkStored(testnet)
  const source = valid && runsClients(valid.spec) && !selectsPods(valid.spec) ? 'trellis' : 'client'
  return (node: string, stamped: readonly string[]): LogLine[] =>
    stamped.flatMap(line => parseLog(withoutStamp(line), node, { source, endAt: Date.parse(stampOf(line)) }))
}

async function fetchLog(
  cluster: Cluster,
  { pod, container = CONTAINER }: TestnetPod,
  lines: number,
  signal: AbortSignal,
  previous?: 'true',
): Promise<ServedLog> {
  const query = { container, timestamps: 'true', tailLines: String(lines), previous }
  const { status, text } = await fetchText(cluster, { path: logPath(pod), query, signal })
  // Status 204 means that the log is empty.
  if (status === 200 || status === 204) return { stamped: text.split('\n').filter(line => STAMPED.test(line)) }
  return { stamped: [], problem: (tryParseJson(text) as { message?: string } | undefined)?.message ?? `code ${status}` }
}

/**
 * Fetches the logs of the previous container and the current one, without repeated lines. While a restart is delayed,
 * the kubelet serves the same log for both.
 */
async function fetchWithPrevious(
  cluster: Cluster,
  pod: TestnetPod,
  lines: number,
  signal: AbortSignal,
): Promise<ServedLog> {
  const present = await fetchLog(cluster, pod, lines, signal)
  if (restartsOf(pod) === 0) return present
  const { stamped } = await fetchLog(cluster, pod, lines, signal, 'true')
  const [firstLine] = present.stamped
  if (firstLine === undefined) return stamped.length > 0 ? { stamped } : present
  const first = stampOf(firstLine)
  return { stamped: [...stamped.filter(line => stampOf(line) < first), ...present.stamped] }
}

/**
 * Follows all pods, including new ones. `shown` maps a pod's name to the timestamp of its last line that was shown. A
 * log is requested by that name, so a follower may already have shown lines of the pod that replaces its own.
 */
async function followAll(
  cluster: Cluster,
  testnet: StoredTestnet,
  node: string | undefined,
  shown: Map<string, string>,
  onLine: (node: string, line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const followed = new Map<string, { uid: string; replaced: AbortController; ended: Promise<void> }>()
  const failure = new AbortController()
  const stop = AbortSignal.any([signal, failure.signal])
  while (!stop.aborted) {
    const pods = await listNodePods(cluster, testnet, stop).catch(ignoreDisconnect(stop))
    for (const each of pods ?? []) {
      const { name, uid = '' } = each.pod.metadata
      const earlier = followed.get(name)
      if ((node !== undefined && each.node !== node) || earlier?.uid === uid) continue
      // The stream of a replaced pod may never end by itself, for example if its machine has failed.
      earlier?.replaced.abort()
      await earlier?.ended
      if (followed.size >= MAX_FOLLOWED_PODS) continue
      const replaced = new AbortController()
      const ended = followOne(cluster, each, shown, onLine, AbortSignal.any([stop, replaced.signal]))
        .catch(error => failure.abort(error))
        .finally(() => followed.delete(name))
      followed.set(name, { uid, replaced, ended })
    }
    await pause(POLL_EVERY_MS, stop)
  }
  await Promise.all(followed.values().map(({ ended }) => ended))
  if (failure.signal.aborted) throw failure.signal.reason
}

/**
 * Follows one pod through restarts of its container. It uses the timestamps to skip lines that it has already shown.
 */
async function followOne(
  cluster: Cluster,
  { node, pod, container = CONTAINER }: TestnetPod,
  shown: Map<string, string>,
  onLine: (node: string, line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  let last = shown.get(pod.metadata.name) ?? ''
  while (!signal.aborted) {
    const query = { container, follow: 'true', timestamps: 'true', sinceTime: last || undefined }
    try {
      await followLines(cluster, { path: logPath(pod), query, signal }, line => {
        if (!STAMPED.test(line) || stampOf(line) <= last) return
        last = stampOf(line)
        shown.set(pod.metadata.name, last)
        onLine(node, line)
      })
    } catch (error) {
      if (signal.aborted || isNotFound(error)) return
      // Status 400 means that the container is starting or restarting.
      if (!(error instanceof ConnectionError) && !(error instanceof ApiError && error.status === 400)) throw error
    }
    await pause(POLL_EVERY_MS, signal)
  }
}

/** Returns a handler that ignores connection errors, because the caller retries, and rethrows any other error. */
const ignoreDisconnect = (signal: AbortSignal) => (error: unknown) => {
  if (!signal.aborted && !(error instanceof ConnectionError)) throw error
  return undefined
}
