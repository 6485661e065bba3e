// Lets the operator run an experiment, and fetches its record. With a *script*, a test that uses the library decides
// during the run when faults begin and end. The runner learns that through an annotation.

import { randomBytes } from 'node:crypto'
import { MAX_SERIES_NAME } from '../../../chaos/experiment/schema.ts'
import { PRIVILEGED_SCRIPT_ANNOTATION, SCRIPT_ANNOTATION, type ScriptState } from '../../../chaos/experiment/script.ts'
import { pause } from '../../../foundation/async/pause.ts'
import { required } from '../../../foundation/required.ts'
import type { StoredExperiment } from '../../../operator/chaos/stored-experiment.ts'
import { isForbidden } from '../../../operator/runtime/api-error.ts'
import type { Recording, RunRequest, StepListener } from '../../driver.ts'
import type { Script } from '../../script.ts'
import type { Cluster } from '../connect.ts'
import { followExperiment } from './follow.ts'
import { applyExperiment, findExperiment, patchExperiment, removeExperiment } from './objects.ts'
import { assertBegun, readRecording } from './results.ts'

const SYNC_SCRIPT_MS = 200

type WrittenDocument = NonNullable<RunRequest['written']>

/**
 * Runs one experiment in the cluster. Unless the request has `keep`, the experiment gets a unique name and is deleted
 * once it has a verdict.
 * @throws UsageError or InterruptedError if it did not begin; ApiError
 */
export async function recordInCluster(
  cluster: Cluster,
  env: NodeJS.ProcessEnv,
  request: RunRequest,
  progress: StepListener,
  stop: AbortSignal,
): Promise<Recording> {
  const { keep, script, force = new AbortController().signal } = request
  const stored = await submitExperiment(cluster, request, progress, force)
  const close = async (): Promise<void> => {
    if (!keep) await removeExperiment(cluster, stored, force).catch(error => progress.line(String(error)))
  }
  const ended = new AbortController()
  if (script) void syncScript(cluster, stored, script, ended.signal)
  try {
    const finished = await followExperiment(cluster, env, stored, request, progress, stop).finally(() => ended.abort())
    const recording = await readRecording(cluster, finished, progress, force)
    if (!recording.record) assertBegun(finished, progress)
    if (!recording.record && finished.status?.record)
      progress.line(`the record was not fetched: ${recording.whyNoRecord}`)
    return { ...recording, close }
  } catch (error) {
    await close()
    throw error
  }
}

/**
 * Applies the experiment. Do not pass the run's own abort signal: aborting this call could leave an experiment that no
 * command follows.
 */
export async function submitExperiment(
  cluster: Cluster,
  request: RunRequest,
  progress: StepListener,
  signal: AbortSignal,
): Promise<StoredExperiment> {
  const { keep } = request
  const written = required(request.written, 'the experiment as written')
  const document = keep ? written : underUniqueName(written, request)
  const apply = (wanted: typeof document) => applyExperiment(cluster, wanted, keep?.replace === true, signal)
  // A script may later reach a step that needs the privilege, so ask for it now, and go without it if the user lacks
  // it.
  const { experiment, applied } = await apply(request.script ? withPrivilegedScript(document) : document).catch(
    error => {
      if (request.script && isForbidden(error)) return apply(document)
      throw error
    },
  )
  const what = applied === 'unchanged' && !keep?.detach ? 'is already running; following it' : applied
  progress.line(`${experiment.metadata.name} ${what} ${cluster.place}`)
  return experiment
}

function underUniqueName(written: WrittenDocument, { testnet, script }: RunRequest): WrittenDocument {
  const { name, annotations } = written.metadata
  const metadata = {
    ...written.metadata,
    name: `${name.slice(0, MAX_SERIES_NAME - 1)}-${randomBytes(3).toString('hex')}`,
    annotations: { ...annotations, ...(script && annotationOf(script.state)) },
  }
  return { metadata, spec: { seed: name, ...(written.spec as object), testnet: testnet.metadata.name } }
}

const withPrivilegedScript = ({ metadata, spec }: WrittenDocument) => ({
  metadata: { ...metadata, annotations: { ...metadata.annotations, [PRIVILEGED_SCRIPT_ANNOTATION]: 'true' } },
  spec,
})

const annotationOf = (state: ScriptState) => ({ [SCRIPT_ANNOTATION]: JSON.stringify(state) })

/**
 * Publishes the script's changes and reads the runner's reports until the signal aborts. A failed request is repeated.
 */
async function syncScript(cluster: Cluster, stored: StoredExperiment, script: Script, signal: AbortSignal) {
  let published: ScriptState | undefined
  for (; !signal.aborted; await pause(SYNC_SCRIPT_MS, signal))
    try {
      const { state } = script
      if (state !== published) await patchExperiment(cluster, stored, { annotations: annotationOf(state) }, signal)
      published = state
      const { status } = (await findExperiment(cluster, stored.metadata.name, signal)) ?? {}
      for (const { name, state: now, picked } of status?.faults ?? [])
        if (status?.endedAt === undefined && (now === 'active' || now === 'lifting' || now === 'over'))
          script.report(name, { isOver: now === 'over', picked })
    } catch {
      // `followExperiment` reports an API server that stays unreachable.
    }
}
