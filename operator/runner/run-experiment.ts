// One run in a cluster, from reading the stored experiment to writing its final status.

import { endPhases } from '../../api/status.ts'
import { commandsOf } from '../../chaos/experiment/resolve.ts'
import { rowId } from '../../chaos/model/link-rules.ts'
import { writtenName } from '../../chaos/model/values.ts'
import { PreflightFailed } from '../../chaos/runner/preflight.ts'
import { recordExperiment } from '../../chaos/runner/run.ts'
import { withAnyCut } from '../../chaos/runner/script.ts'
import { pause } from '../../foundation/pause.ts'
import type { Log } from '../../runtime/observe/log.ts'
import { checkStoredExperiment, documentOf, experiments, type StoredExperiment } from '../chaos/stored-experiment.ts'
import type { Api } from '../runtime/api.ts'
import { ApiError, isNotFound } from '../runtime/api-error.ts'
import type { ObjectName } from '../runtime/resource.ts'
import { Writer } from '../runtime/writer.ts'
import { SupersededError } from './claim.ts'
import { reasonToLeave } from './claim-watch.ts'
import { clusterTarget, whyNoInjector } from './cluster-target.ts'
import { type KeepEvidence, type RunToKeep, statusWithReceipt } from './evidence.ts'
import { lapses } from './lapses.ts'
import type { RunnerMeters } from './metrics.ts'
import { type RunnerStatus, statusOnceJudged, statusRefused, statusWhile } from './outcome.ts'
import { mayPass, persistently } from './persistently.ts'
import { PodAddresses } from './pod-addresses.ts'
import { podCommands } from './pod-commands.ts'
import { RunStorage } from './run-storage.ts'
import { StatusWriter } from './status-writer.ts'
import { InvalidInputError, readRunInput, readSecrets } from './stored.ts'
import { storedScript } from './stored-script.ts'

/** Field manager of the fields that runners apply. */
export const RUNNER_FIELD_MANAGER = 'trellis-runner'
const READ_WITHIN_MS = 30_000
/** Limits the request whether the run was aborted or deleted, which delays the end of the faults. */
const ASK_WITHIN_MS = 2_000
/** Interval of that request while a terminating runner waits for its successor. */
const STILL_WANTED_MS = 1_000
/** The time for keeping the evidence. A runner that has to end has less, and the status must be written before the run's deadline. */
const KEEP_WITHIN_MS = { usual: 180_000, ending: 15_000 }

export interface StoredRunOptions {
  readonly api: Api
  /** Name of the experiment. */
  readonly name: ObjectName
  /** Uid of the experiment that this process was started for; any experiment of that name when undefined. */
  readonly uid: string | undefined
  /** The unique name of this runner: that of its pod. */
  readonly holder: string
  /** Mount point of the testnet's Secret. */
  readonly secretFolder: string
  /** The port of the net agent on every machine; undefined in a cluster without agents. */
  readonly agentPort?: number | undefined
  /** The patterns of the images that a script may give nodes. */
  readonly images?: readonly string[] | undefined
  readonly log: Log
  readonly meters: RunnerMeters
  /** Absent when there is no store of results. */
  readonly keep?: KeepEvidence | undefined
  /**
   * Aborted when this process has to end. The run then ends too if it was aborted or deleted; otherwise another runner
   * continues it.
   */
  readonly stop: AbortSignal
}

/**
 * This process has to end, but not the run: its machine is being drained, another runner has replaced it, or it cannot
 * reach the API server. It must end at once without lifting its faults: its successor renews them, or their leases expire.
 */
export class HandOverError extends Error {
  override readonly name = 'HandOverError'
}

/**
 * Resolves when the final status is written, whatever the verdict.
 * @throws HandOverError, ApiError, ConnectionError and what reading the secrets throws
 */
export async function runStored(options: StoredRunOptions): Promise<void> {
  const { api, name, uid, log } = options
  // Separate from `stop`, because lifting faults and writing the status continue after the run was stopped.
  const closed = new AbortController()
  const { signal } = closed
  const writer = new Writer(api, { check: () => signal }, RUNNER_FIELD_MANAGER)
  try {
    const stored = await persistently(READ_WITHIN_MS, signal, () => api.get(experiments, name, signal))
    if (uid !== undefined && stored.metadata.uid !== uid)
      return log.info('the experiment was deleted, and another one has its name', { uid })
    if (endPhases.some(phase => phase === stored.status?.phase))
      return log.info('the experiment is already over', { ...stored.status })
    const status = new StatusWriter(
      writer,
      { ...name, uid: stored.metadata.uid },
      {
        signal,
        onProblem: error => log.warn('the status could not be written', { error: String(error) }),
      },
    )
    const ending = new AbortController()
    const leaving = new AbortController()
    const handedOver = Promise.withResolvers<never>()
    const abandon = (reason: string): void => handedOver.reject(new HandOverError(reason))
    // Avoids an unhandled rejection when nothing awaits it.
    handedOver.promise.catch(() => {})
    const onStop = async (): Promise<void> => {
      while (!signal.aborted) {
        const wanted = await isWanted(api, stored, signal)
        // When the answer is unknown: a run that was known to be wanted continues, any other ends and lifts its faults.
        if (wanted === false || (wanted === undefined && !leaving.signal.aborted))
          return ending.abort(options.stop.reason)
        leaving.abort()
        await pause(STILL_WANTED_MS, signal)
      }
    }
    if (options.stop.aborted) void onStop()
    else options.stop.addEventListener('abort', () => void onStop(), { once: true })
    const storage = new RunStorage(api, writer, stored, options.holder)
    const parts = { status, storage, writer, signal, abandon, leaving: leaving.signal }
    const run = runToItsEnd({ ...options, stop: ending.signal }, parts).then(end =>
      keepEvidence(stored, end, options, parts),
    )
    const last = await Promise.race([run, handedOver.promise])
    log.info('the run is over', { phase: last.phase, reason: last.reason, message: last.message })
    await Promise.race([status.end(last), handedOver.promise])
  } catch (error) {
    // The experiment was deleted during the run.
    if (!isNotFound(error)) throw error
    log.info('the experiment was deleted', { error: (error as Error).message })
  } finally {
    closed.abort()
  }
}

/** False when the run was aborted or deleted; undefined when that is not known. */
async function isWanted(api: Api, { metadata }: StoredExperiment, signal: AbortSignal): Promise<boolean | undefined> {
  try {
    const asked = AbortSignal.any([signal, AbortSignal.timeout(ASK_WITHIN_MS)])
    const now = await api.get(experiments, metadata, asked)
    const { abort } = (now.spec ?? {}) as { abort?: boolean }
    return now.metadata.uid === metadata.uid && now.metadata.deletionTimestamp === undefined && abort !== true
  } catch (error) {
    return isNotFound(error) ? false : undefined
  }
}

interface RunParts {
  readonly status: StatusWriter
  readonly storage: RunStorage
  readonly writer: Writer
  readonly signal: AbortSignal
  /** Ends this runner without writing a status. */
  readonly abandon: (reason: string) => void
  /** Aborted when this runner is to be replaced. */
  readonly leaving: AbortSignal
}

interface RunEnd {
  readonly status: RunnerStatus
  /** Absent when this runner has recorded nothing. */
  readonly run?: RunToKeep
}

async function runToItsEnd(
  { api, name, holder, secretFolder, agentPort, images = [], log, stop, meters }: StoredRunOptions,
  { status, storage, writer, signal, abandon, leaving }: RunParts,
): Promise<RunEnd> {
  // For the time before any fault is in force.
  const early = AbortSignal.any([signal, stop])
  const refused = (reason: string, error: Error) => ({ status: statusRefused(reason, error.message, Date.now()) })
  try {
    const given = await persistently(READ_WITHIN_MS, early, () => readRunInput(api, name, early))
    const { expanded, experiment, stored, endsBy } = given
    const resumeState = await persistently(READ_WITHIN_MS, early, () => storage.takeOver(early))
    void reasonToLeave(storage, leaving, signal).then(abandon)
    if (storage.earlierOutcome) return { status: storage.earlierOutcome }
    if (!resumeState && Date.now() >= endsBy)
      throw new InvalidInputError(`the run did not begin before its deadline, ${stored.status?.plan?.endsBy}`)
    const script = storedScript(api, given, images)
    const since = resumeState?.phases.find(({ phase }) => phase === 'steady-state')?.at
    const earlier = since === undefined ? undefined : { since, interruptions: resumeState?.interruptions ?? [] }
    const pods = new PodAddresses(api, name.namespace ?? '', expanded, earlier)
    await pods.start(signal)
    const secrets = await readSecrets(secretFolder)
    const { target, choice } = await clusterTarget({
      api,
      namespace: name.namespace ?? '',
      given: script ? { ...given, experiment: withAnyCut(experiment) } : given,
      secrets,
      pods,
      agentPort,
      signal,
      stop,
      before: resumeState && stored.status?.fidelity,
    })
    const unsupported = whyNoInjector(given, choice)
    if (unsupported !== undefined) return { status: statusRefused('Unsupported', unsupported, Date.now()) }
    const windows = resumeState?.windows ?? []
    const lapsed = await lapses(target, experiment.name, windows, signal, Date.now())
    // Without net agents the nodes are expected to inject the faults, and `fidelity` says so.
    const reasons = agentPort !== undefined && given.testnet.spec.chaos?.kernel !== false ? choice.reasons : []
    const notes = [
      ...(reasons.length > 0 ? [`faults are not injected by the kernel: ${reasons.join('; ')}`] : []),
      ...lapsed,
    ]
    log.info('running', { fidelity: choice.fidelity, notes, takenOver: resumeState !== undefined })
    const kinds = new Map(experiment.faults.map(fault => [writtenName(fault), fault.action.kind]))
    const held = new Map(experiment.faults.map(fault => [rowId(experiment.name, fault.name), writtenName(fault)]))
    meters.testnet = expanded.name
    let startedAt = resumeState?.phases.find(({ phase }) => phase === 'inject')?.at
    let testnetGone = false
    const commands =
      commandsOf(experiment).length === 0 && !experiment.probes
        ? undefined
        : await podCommands({
            api,
            writer,
            testnet: given.testnet,
            runner: { namespace: name.namespace, name: holder },
            prefix: `${name.name}--${stored.metadata.uid?.slice(0, 8)}`,
            onPod: (id, pod) => pods.images.note(id, pod),
            endsBy,
            signal,
          })
    const record = await recordExperiment({
      experiment,
      script,
      target: {
        ...target,
        commands,
        links: meters.metered(target.links, held),
        machines: meters.metered(target.machines, held),
        gone: async () => {
          const reason = await target.gone?.()
          testnetGone ||= reason !== undefined
          return reason
        },
      },
      resumeState,
      signal: stop,
      onResumeState: async state => {
        try {
          await storage.saveResumeState(state, signal)
        } catch (error) {
          // The token of a pod ends when the pod is deleted by force, while its process may still run.
          const isDeleted = error instanceof ApiError && error.status === 401
          if (!(error instanceof SupersededError) && !mayPass(error) && !isDeleted) throw error
          // A successor may already renew the faults, so they must not be lifted.
          abandon(`the resume state could not be stored: ${(error as Error).message}`)
          await new Promise<never>(() => {})
        }
      },
      onNote: state => storage.noteResumeState(state, signal),
      onProgress: progress => {
        if (progress.phase === 'inject') startedAt ??= Date.now()
        const update = statusWhile(progress, choice.fidelity, startedAt)
        meters.show(progress.faults, update.faults, kinds)
        status.say(update)
      },
    })
    const judged = statusOnceJudged(record, { at: Date.now(), aborted: stop.aborted, testnetGone, notes })
    const document = documentOf(checkStoredExperiment(stored).valid!)
    const run = {
      testnet: given.testnet,
      experiment: { ...document, spec: { ...document.spec, seed: experiment.seed } },
      record,
      verdict: judged.verdict,
      secrets: [secrets.adminToken],
    }
    return { status: judged.status, run }
  } catch (error) {
    if (stop.aborted && error === stop.reason) {
      const message = 'aborted before this runner injected any fault'
      return { status: { ...statusRefused('Aborted', message, Date.now()), phase: 'Aborted' } }
    }
    if (error instanceof PreflightFailed) return refused('PreflightFailed', error)
    if (error instanceof InvalidInputError) return refused('Unusable', error)
    throw error
  }
}

/** Stores the evidence, and returns the final status. That comes last, because a tool may delete the experiment when it sees it. */
async function keepEvidence(
  stored: StoredExperiment,
  { status, run }: RunEnd,
  { keep, log, stop }: StoredRunOptions,
  { storage, signal }: RunParts,
): Promise<RunnerStatus> {
  if (!keep) return run ? statusWithReceipt(status, { problems: ['there is no store of results'] }) : status
  // If this process dies over the evidence, its successor still reports the verdict.
  if (run)
    await storage.saveOutcome(status, signal).catch(error => {
      if (error instanceof SupersededError) throw new HandOverError(error.message)
      log.warn('the outcome could not be saved for a successor', { error: String(error) })
    })
  const leftMs = Date.parse(stored.status?.plan?.endsBy ?? '') - Date.now() - KEEP_WITHIN_MS.ending
  const late = new AbortController()
  const limitTo = (ms: number): void => void setTimeout(() => late.abort(), ms).unref()
  limitTo(stop.aborted ? KEEP_WITHIN_MS.ending : Math.min(KEEP_WITHIN_MS.usual, Math.max(leftMs || 0, ASK_WITHIN_MS)))
  stop.addEventListener('abort', () => limitTo(KEEP_WITHIN_MS.ending), { once: true })
  const receipt = await keep({ ...stored, status }, run, AbortSignal.any([signal, late.signal]))
  if (!run && !storage.earlierOutcome) return status
  const problems = [...(run ? [] : ['the runner ended while it was storing the evidence']), ...receipt.problems]
  if (problems.length > 0) log.warn('the evidence is incomplete, or will not last', { problems })
  return statusWithReceipt(status, { ...receipt, problems })
}
