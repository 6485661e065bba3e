// Applies a Testnet to a cluster and waits until the operator reports it as ready.

import { timeoutsOf } from '../../api/client/exec.ts'
import { ONLY_PODS, selectsPods } from '../../api/cluster/pod-members.ts'
import type { TestnetStatus } from '../../api/cluster/status.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { pause } from '../../foundation/async/pause.ts'
import { readyTimeoutMs } from '../../local/start/ready-timeout.ts'
import { ApiError, isPassing } from '../../operator/runtime/api-error.ts'
import { resources } from '../../operator/runtime/resource.ts'
import { checkStored, testnets } from '../../operator/testnet/stored-testnet.ts'
import type { StoredTestnet } from '../../operator/testnet/world.ts'
import { processGroupsOf } from '../../testnet/services.ts'
import type { TestnetFile } from '../documents.ts'
import { InterruptedError, SlowStartError, UsageError } from '../errors.ts'
import { conditionRows } from '../model/cluster-report.ts'
import type { Cluster } from './connect.ts'
import { applyStored, assertInstalled, findClusterTestnet } from './testnet-objects.ts'

/** This wait is long, because the cluster may have to pull images first. */
const CLUSTER_READY_MS = 300_000
const POLL_EVERY_MS = 500
/** After this long without a status, the progress line asks whether an operator is running. */
const NO_STATUS_HINT_MS = 10_000

/**
 * The wait ends when a client has not worked for this long. A rollout that repairs it would have replaced its pod by
 * then.
 */
const NOT_WORKING_MS = 30_000
/** Kubernetes restarts a container at once after its first crash, and waits 10 s after its second. */
const SECOND_CRASH_MS = 5_000
/** The wait ends when the operator has been unable to attach to the selected pods for this long. */
const ATTACH_MS = 10_000

export type ApplyResult = 'created' | 'changed' | 'unchanged'

/**
 * Applies a Testnet to the cluster, and says whether that created or changed it.
 * @throws UsageError, ApiError (409 if another manager owns a field), ConnectionError
 */
export async function applyTestnet(
  cluster: Cluster,
  { metadata, spec }: TestnetFile['written'],
  { force, dryRun = false }: { readonly force: boolean; readonly dryRun?: boolean },
  signal: AbortSignal,
): Promise<{ readonly testnet: StoredTestnet; readonly applied: ApplyResult }> {
  const { compose, groups } = spec as Testnet['spec']
  if (compose || groups.some(({ nodes, containers, commands }) => nodes ?? containers ?? commands))
    throw new UsageError(ONLY_PODS.message, ONLY_PODS.fix)
  // Validate here, because the operator would report the problem only in the status.
  const [problem] = checkStored({ metadata, spec } as StoredTestnet).problems ?? []
  if (problem !== undefined) throw new UsageError(problem, 'nothing was applied')
  await assertNamespace(cluster, signal)
  const before = await findClusterTestnet(cluster, metadata.name, signal)
  if (before?.metadata.deletionTimestamp)
    throw new UsageError(
      `testnet ${metadata.name} ${cluster.place} is being deleted with its data`,
      `${cluster.suggest`down ${metadata.name}`} waits until it is deleted`,
    )
  const testnet = await applyStored(cluster, testnets, { metadata, spec }, { force, dryRun }, signal)
  if (before === undefined) return { testnet, applied: 'created' }
  return { testnet, applied: before.metadata.generation === testnet.metadata.generation ? 'unchanged' : 'changed' }
}

/** Returns how long a testnet may take to become ready. A client's `startTimeout` makes this longer. */
export function clusterReadyMs(stored: StoredTestnet): number {
  const { valid } = checkStored(stored)
  const slow = valid
    ? processGroupsOf(valid.spec).flatMap(({ client }) => (client?.exec?.startTimeout ? client.exec : []))
    : []
  if (!valid || slow.length === 0) return CLUSTER_READY_MS
  // In a cluster the setup runs in a pod, before the nodes start.
  const setupMs = Math.max(...slow.map(exec => (exec.setup?.length ?? 0) * timeoutsOf(exec).startTimeoutMs))
  return CLUSTER_READY_MS + setupMs + readyTimeoutMs(valid)
}

/**
 * Returns how long the pods may stay in their present state before the wait fails. A new testnet gets less time,
 * because no rollout can be about to repair it.
 */
export function patienceMs({ metadata, status }: StoredTestnet): number {
  const has = (...reasons: string[]) => status?.conditions?.some(({ reason = '' }) => reasons.includes(reason))
  if (has('CrashLoop', 'OOMKilled')) return metadata.generation === 1 ? SECOND_CRASH_MS : NOT_WORKING_MS
  if (has('WrongAdapter')) return metadata.generation === 1 ? 0 : NOT_WORKING_MS
  // The observer has already tried for ten seconds, and the operator takes a few to see a repair.
  if (has('Unreadable', 'NotOptedIn', 'WrongSelection')) return ATTACH_MS
  return has('NotWorking') ? NOT_WORKING_MS : Number.POSITIVE_INFINITY
}

/**
 * Waits until the Testnet is ready or, if its spec asks for that, suspended. Returns the stored Testnet.
 * @throws UsageError, InterruptedError
 */
export async function waitReady(
  cluster: Cluster,
  applied: StoredTestnet,
  givenMs: number | undefined,
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<StoredTestnet> {
  const { name, uid, generation = 0 } = applied.metadata
  const timeoutMs = givenMs ?? clusterReadyMs(applied)
  const started = performance.now()
  const down = `${cluster.suggest`down ${name}`} ${selectsPods(applied.spec as Testnet['spec']) ? 'detaches' : 'deletes it with its data'}`
  let last = applied
  let workedAt = started
  for (;;) {
    const found = await poll(cluster, name, signal)
    if (found === 'gone' || (found && found.metadata.uid !== uid))
      throw new UsageError(`testnet ${name} was deleted while it started`, 'start it again')
    if (found) last = found
    const seen = (last.status?.observedGeneration ?? 0) >= generation
    if (seen && isDone(last)) return last
    const line = seen ? waitingFor(last.status ?? {}) : noStatusLine(cluster, performance.now() - started)
    onProgress(line)
    if (signal.aborted)
      throw new InterruptedError(`${name} is not ready yet: ${line}`, `it keeps running without this command; ${down}`)
    const toleratedMs = seen ? patienceMs(last) : Number.POSITIVE_INFINITY
    const isBroken = Number.isFinite(toleratedMs)
    if (!isBroken) workedAt = performance.now()
    if (performance.now() - started > timeoutMs || performance.now() - workedAt > toleratedMs) {
      const problem = `${name} is not ready after ${Math.round(Math.min(timeoutMs, performance.now() - started) / 1_000)} s: ${line}`
      const fix = `it keeps running without this command; ${cluster.suggest`status ${name}`} shows its status, ${down}`
      throw isBroken ? new UsageError(problem, fix, 'not-ready') : new SlowStartError(problem, fix)
    }
    await pause(POLL_EVERY_MS, signal)
  }
}

/** Reads the Testnet. Returns `gone` if it does not exist, and undefined after a temporary error or an abort. */
async function poll(cluster: Cluster, name: string, signal: AbortSignal): Promise<StoredTestnet | 'gone' | undefined> {
  if (signal.aborted) return undefined
  try {
    return (await findClusterTestnet(cluster, name, signal)) ?? 'gone'
  } catch (error) {
    // A restart of the server does not end the wait; the timeout does.
    if (signal.aborted || isPassing(error)) return undefined
    throw error
  }
}

function isDone({ spec, status }: StoredTestnet): boolean {
  const suspended = (spec as { suspend?: unknown }).suspend === true
  if (suspended) return status?.nodes !== undefined && status.nodes.ready === 0
  return status?.conditions?.some(({ type, status: holds }) => type === 'Ready' && holds === 'True') === true
}

/** Returns a line such as `5/8 nodes ready; Provisioned: 3 of 8 pods cannot pull their image`. */
function waitingFor(status: TestnetStatus): string {
  const nodes = status.nodes ? `${status.nodes.ready}/${status.nodes.desired} nodes ready` : 'no nodes yet'
  const open = conditionRows(status).find(({ holds }) => !holds)
  return open ? `${nodes}; ${open.name}: ${open.reason}` : nodes
}

const noStatusLine = ({ context }: Cluster, ms: number): string =>
  ms < NO_STATUS_HINT_MS
    ? 'waiting for the operator'
    : `no status from the operator for ${Math.round(ms / 1_000)} s; does it run in the cluster of context ${context}, and watch this namespace?`

async function assertNamespace(cluster: Cluster, signal: AbortSignal): Promise<void> {
  const { api, namespace, context } = cluster
  await assertInstalled(cluster, signal)
  try {
    const found = await api.get(resources.namespaces, { name: namespace }, signal)
    if (!found.metadata.deletionTimestamp) return
    throw new UsageError(`namespace ${namespace} is being deleted`, 'choose another one with -n')
  } catch (error) {
    if (!(error instanceof ApiError)) throw error
    if (error.status === 404)
      throw new UsageError(
        `there is no namespace ${namespace} in the cluster of context ${context}`,
        `create it with \`${cluster.kubectl`create namespace ${namespace}`}\`, or choose another one with -n`,
      )
    // Without permission to read namespaces the caller may still write into one.
    if (error.status !== 403) throw error
  }
}
