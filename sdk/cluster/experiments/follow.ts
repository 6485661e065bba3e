// Follows an experiment in a cluster to its end. On request, it aborts the experiment and waits until the faults are
// lifted.

import { pause } from '../../../foundation/async/pause.ts'
import { isOver } from '../../../operator/chaos/run.ts'
import type { StoredExperiment } from '../../../operator/chaos/stored-experiment.ts'
import { isPassing } from '../../../operator/runtime/api-error.ts'
import { placements } from '../../../testnet/expand.ts'
import type { RunRequest, StepListener } from '../../driver.ts'
import { InterruptedError, UsageError } from '../../errors.ts'
import type { Cluster } from '../connect.ts'
import { OperatorSilent, ReadApiClient } from '../read-api.ts'
import { findExperiment, setAbort } from './objects.ts'
import { type NetworkView, progressOf, type TargetsByFault, targetsOf } from './progress.ts'

const POLL_EVERY_MS = 1_000
/** A poll waits this long for the heads, which are shown with the status. */
const HEADS_WITHIN_MS = 2_000
/** After this long without a status, the command assumes that no operator is running. */
const OPERATOR_WITHIN_MS = 120_000
/** The operator may report the result this long after the planned end of a run. */
const LATE_MS = 180_000
/** The command waits this long for an unreachable API server. */
const UNREACHABLE_MS = 300_000
/** An aborted runner has half a minute to lift its faults; the operator waits a little longer for it. */
const ABORTED_WITHIN_MS = 90_000

/**
 * Waits until the experiment or the series is over, and returns it. When `stop` aborts, it aborts the experiment and
 * keeps waiting.
 * @throws UsageError, InterruptedError, ApiError
 */
export async function followExperiment(
  cluster: Cluster,
  env: NodeJS.ProcessEnv,
  stored: StoredExperiment,
  { testnet, experiment, onProgress, force = new AbortController().signal }: RunRequest,
  listener: StepListener,
  stop: AbortSignal,
): Promise<StoredExperiment> {
  const { name, uid } = stored.metadata
  const nodes = placements(testnet)
  const readNetwork = networkReader(cluster, env, experiment.spec.testnet, listener)
  const started = performance.now()
  let last = stored
  let heardAt = started
  let targets: TargetsByFault | undefined
  let choices = ''
  let aborted = false
  for (;;) {
    try {
      if (stop.aborted && !aborted) aborted = await setAbort(cluster, last, force)
      const [found, network] = await Promise.all([findExperiment(cluster, name, force), readNetwork(force)])
      if (!found || found.metadata.uid !== uid)
        throw new UsageError(`experiment ${name} was deleted`, 'its faults are lifted; run it again')
      last = found
      heardAt = performance.now()
      if (isOver(last)) return last
      const { status = {} } = last
      const latest = JSON.stringify(status.faults?.map(({ repetition, picked }) => [repetition, picked]) ?? [])
      if (status.plan && (!targets || latest !== choices))
        targets = targetsOf(experiment, status.plan.seed, nodes, status.faults)
      choices = latest
      const progress = targets && progressOf(status, targets, network)
      if (progress) onProgress?.(progress)
      else
        listener.update(
          status.phase ? `${status.phase}: ${status.message ?? status.reason ?? ''}` : 'waiting for the operator',
        )
      assertReported(cluster, last, performance.now() - started)
    } catch (error) {
      if (!isPassing(error) && !force.aborted) throw error
      const why = `the API server does not answer: ${(error as Error).message}`
      if (performance.now() - heardAt > UNREACHABLE_MS)
        throw new UsageError(
          `${name} cannot be followed: ${why}`,
          `it keeps running; run the same command again to follow it`,
        )
      listener.update(why)
    }
    if (force.aborted)
      throw new InterruptedError(
        aborted ? `${name} is being aborted` : `${name} keeps running`,
        `${cluster.suggest`chaos list`} shows it${aborted ? '' : `, ${cluster.suggest`chaos abort ${name}`} ends it`}`,
      )
    await pause(POLL_EVERY_MS, stop.aborted ? force : stop)
  }
}

/**
 * Sets the experiment's `abort` field, waits until it is over, and returns it.
 * @throws UsageError, InterruptedError, ApiError
 */
export async function awaitAborted(
  cluster: Cluster,
  experiment: StoredExperiment,
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<StoredExperiment> {
  const { name, uid } = experiment.metadata
  const wait = `that continues without this command; ${cluster.suggest`chaos list`} shows it`
  await setAbort(cluster, experiment, signal)
  const deadline = performance.now() + ABORTED_WITHIN_MS
  for (;;) {
    const found = await findExperiment(cluster, name, signal)
    if (!found || found.metadata.uid !== uid)
      throw new UsageError(`experiment ${name} was deleted`, 'its faults are lifted')
    if (isOver(found)) return found
    onProgress(
      `lifting the faults of ${name}: ${found.status?.message ?? found.status?.phase ?? 'no status from the operator'}`,
    )
    if (performance.now() > deadline)
      throw new UsageError(`${name} has not ended ${ABORTED_WITHIN_MS / 1_000} s after it was aborted`, wait)
    await pause(POLL_EVERY_MS, signal)
    if (signal.aborted) throw new InterruptedError(`${name} is being aborted`, wait)
  }
}

/** Throws a UsageError if the operator has written no status after `ms`, or no result long after the planned end. */
function assertReported(cluster: Cluster, { metadata: { name }, status }: StoredExperiment, ms: number): void {
  const see = `${cluster.suggest`chaos list`} shows its state, ${cluster.suggest`chaos abort ${name}`} ends it`
  if (status?.phase === undefined && ms > OPERATOR_WITHIN_MS)
    throw new UsageError(
      `no status of ${name} from the operator for ${Math.round(ms / 1_000)} s; does it run in the cluster of context ${cluster.context}, watch this namespace, and run experiments?`,
      see,
    )
  const endsBy = Date.parse(status?.plan?.endsBy ?? '')
  if (Date.now() > endsBy + LATE_MS)
    throw new UsageError(`${name} should have ended by ${status?.plan?.endsBy}, but there is no result`, see)
}

/**
 * Returns a function that reads the nodes and heads from the operator. If the operator does not answer, the function
 * returns undefined, and prints a note the first time.
 */
function networkReader(
  cluster: Cluster,
  env: NodeJS.ProcessEnv,
  name: string,
  listener: StepListener,
): (signal: AbortSignal) => Promise<NetworkView | undefined> {
  const client = new ReadApiClient(cluster, env)
  const testnet = { namespace: cluster.namespace, name }
  let noted = false
  return async signal => {
    try {
      const limit = AbortSignal.any([signal, AbortSignal.timeout(HEADS_WITHIN_MS)])
      const [nodes, heads] = await Promise.all([client.nodes(testnet, limit), client.heads(testnet, limit)])
      return { nodes, heads }
    } catch (error) {
      // Heads are only displayed, so the experiment is followed without them.
      if (error instanceof OperatorSilent && !noted) {
        noted = true
        listener.line(`heads are not shown: the operator ${error.message}`)
      }
      return undefined
    }
  }
}
