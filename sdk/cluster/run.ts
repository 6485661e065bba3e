// Lets the operator run one experiment, and judges its record again.
import { randomBytes } from 'node:crypto'
import { MAX_SERIES_NAME } from '../../chaos/experiment/schema.ts'
import { SCRIPT_ANNOTATION, type ScriptState } from '../../chaos/experiment/script.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { pause } from '../../foundation/pause.ts'
import type { StoredExperiment } from '../../operator/chaos/stored-experiment.ts'
import { placements } from '../../testnet/expand.ts'
import type { RunRequest, StepListener } from '../driver.ts'
import { UsageError } from '../errors.ts'
import { planRuns } from '../experiment-plan.ts'
import type { RunResult } from '../recorded-run.ts'
import type { Script } from '../script.ts'
import { applyExperiment, findExperiment, patchExperiment, removeExperiment } from './chaos-experiments.ts'
import { followExperiment } from './chaos-follow.ts'
import { fetchRecord } from './chaos-record.ts'
import type { Cluster } from './connect.ts'
import { clusterSiteOf } from './testnet-objects.ts'

const SYNC_SCRIPT_MS = 200

/**
 * Creates the experiment under a name of its own, and deletes it when it has ended.
 * @throws InputError, ApiError, or UsageError when the run ended without a record
 */
export async function runByOperator(
  cluster: Cluster,
  env: NodeJS.ProcessEnv,
  { testnet, experiment: { parsed, written }, script, onProgress = () => {} }: RunRequest,
  progress: StepListener,
  stop: AbortSignal,
): Promise<RunResult> {
  const site = await clusterSiteOf(cluster, testnet, stop)
  const { experiment } = planRuns(parsed, site, Date.now())[0]!
  const { name, annotations } = written.metadata
  const metadata = {
    ...written.metadata,
    name: `${name.slice(0, MAX_SERIES_NAME - 1)}-${randomBytes(3).toString('hex')}`,
    annotations: { ...annotations, ...(script && annotationOf(script.state)) },
  }
  const spec = { seed: name, ...(written.spec as object), testnet }
  // An abort must not leave an experiment behind that nobody follows.
  const ended = new AbortController()
  const { experiment: stored } = await applyExperiment(cluster, { metadata, spec }, false, ended.signal)
  if (script) void syncScript(cluster, stored, script, ended.signal)
  try {
    const over = await followExperiment({
      cluster,
      env,
      experiment,
      stored,
      nodes: placements(site.testnet),
      onProgress,
      onWait: text => progress.update(text),
      onNote: text => progress.line(text),
      stop,
      force: ended.signal,
    })
    const found = await fetchRecord(cluster, over, ended.signal)
    if ('record' in found) return { record: found.record, verdict: judge(found.record) }
    const { phase, reason, message } = over.status ?? {}
    throw new UsageError(`${name} ended as ${phase} (${reason}): ${message}`, `there is no record: ${found.none}`)
  } finally {
    await removeExperiment(cluster, stored, ended.signal).catch(error => progress.line(String(error)))
    ended.abort()
  }
}

const annotationOf = (state: ScriptState) => ({ [SCRIPT_ANNOTATION]: JSON.stringify(state) })

/** Publishes the script's changes and reads the runner's reports until the signal aborts. A failed request is repeated. */
async function syncScript(cluster: Cluster, stored: StoredExperiment, script: Script, signal: AbortSignal) {
  let published: ScriptState | undefined
  for (; !signal.aborted; await pause(SYNC_SCRIPT_MS, signal))
    try {
      const { state } = script
      if (state !== published) await patchExperiment(cluster, stored, { annotations: annotationOf(state) }, signal)
      published = state
      const { status } = (await findExperiment(cluster, stored.metadata.name, signal)) ?? {}
      for (const { name, targets, injected, recovered, picked } of status?.faults ?? [])
        if (status?.endedAt === undefined && targets > 0 && injected === targets)
          script.report(name, { isOver: recovered === targets, picked })
    } catch {
      // `followExperiment` reports a server that stays away.
    }
}
