// Carries out one run in a cluster, from reading the stored experiment to writing its final status. If an earlier
// runner has begun the run, this one only lifts the faults that are left, and judges the journal.

import { selectsPods } from '../../api/cluster/pod-members.ts'
import { endPhases } from '../../api/cluster/status.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { joinTestnets, testnetsIn } from '../../api/testnet/several-testnets.ts'
import { usesEndpoints } from '../../chaos/experiment/schema.ts'
import { parseJournal } from '../../chaos/journal/lines.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { rowId } from '../../chaos/model/network/link-rules.ts'
import { type Experiment, writtenName } from '../../chaos/model/values.ts'
import type { JournalProgress } from '../../chaos/progress/progress.ts'
import { recordExperiment } from '../../chaos/runner/chains/run.ts'
import { liftLeftovers } from '../../chaos/runner/injecting/leftovers.ts'
import { takeThreadDumps } from '../../chaos/runner/observing/thread-dumps.ts'
import { PreflightFailed } from '../../chaos/runner/phases/preflight.ts'
import { withAnyCut } from '../../chaos/runner/phases/script.ts'
import type { ChaosTarget, Commands } from '../../chaos/target/target.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { openRoutes } from '../../clients/families/bridges.ts'
import { pause } from '../../foundation/async/pause.ts'
import { required } from '../../foundation/required.ts'
import { listed } from '../../foundation/text/listed.ts'
import type { Log } from '../../runtime/observe/log.ts'
import { bridgesIn, resolveRun } from '../../testnet/experiments/experiment-parts.ts'
import { limitsOf, processesIn } from '../../testnet/services.ts'
import { otherSecretDir } from '../chaos/names.ts'
import { checkStoredExperiment, documentOf, experiments, type StoredExperiment } from '../chaos/stored-experiment.ts'
import { otherBuildsText } from '../other-builds.ts'
import type { Api } from '../runtime/api.ts'
import { isNotFound } from '../runtime/api-error.ts'
import { EventRecorder } from '../runtime/events.ts'
import type { ObjectName } from '../runtime/resource.ts'
import { Writer } from '../runtime/writer.ts'
import { SupersededError } from './claim.ts'
import { clusterTarget, whyNoInjector } from './cluster-target.ts'
import { bridgeCommandsInPod, withBridgePods } from './commands/bridges.ts'
import { clusterCommands } from './commands/cluster-commands.ts'
import { CommandPods, deleteCommandPods } from './commands/command-pods.ts'
import { readCommandViews } from './commands/run-variables.ts'
import { findOtherBuilds } from './pods/builds.ts'
import { type OnPodLeaving, PodAddresses } from './pods/pod-addresses.ts'
import {
  type JobEvidence,
  type OpenRun,
  type RecordedEnd,
  type RunToRecord,
  statusWithReceipt,
} from './reporting/evidence.ts'
import { FaultEvents, MAX_FAULT_EVENTS } from './reporting/fault-events.ts'
import { type EarlierJournal, HELD_MS, JournalStorage } from './reporting/journal-storage.ts'
import type { RunnerMeters } from './reporting/metrics.ts'
import {
  progressAtEnd,
  type RunnerStatus,
  statusAfter,
  statusRefused,
  statusWhile,
  statusWhileStoring,
} from './reporting/outcome.ts'
import { isBegunSoak, statusAfterSoak, statusOfLostSoak, statusWhileSoaking } from './reporting/soak-status.ts'
import { StatusWriter } from './reporting/status-writer.ts'
import { SelectedPods } from './selected/pods.ts'
import { InvalidInputError, type RunInput, readRunInput, readSecrets, type Secrets } from './stored.ts'
import { storedScript } from './stored-script.ts'
import { withRetry } from './with-retry.ts'

/** Runners apply their fields under this field manager. */
export const RUNNER_FIELD_MANAGER = 'trellis-runner'
const READ_WITHIN_MS = 30_000
/** The check whether the run was aborted or deleted may take this long. It is short, because the faults wait for it. */
const ASK_WITHIN_MS = 2_000
/**
 * Storing the evidence may take this long, and less if the runner has to end. The status must also be written before
 * the run's deadline.
 */
const STORE_WITHIN_MS = { usual: 300_000, ending: 15_000 }
/** Lifting the remaining faults may take this long. */
const LIFT_WITHIN_MS = 30_000

export interface StoredRunOptions {
  readonly api: Api
  /** The namespace and name of the experiment. */
  readonly name: ObjectName
  /** The uid of the experiment for which this process was started. If undefined, any experiment of that name is run. */
  readonly uid: string | undefined
  /** The unique name of this runner: that of its pod. */
  readonly holder: string
  /** The folder in which the testnet's Secret is mounted. */
  readonly secretFolder: string
  /** The port of the net agent on every machine; undefined in a cluster without agents. */
  readonly agentPort?: number | undefined
  /** The patterns of the images that a script may give nodes. */
  readonly images?: readonly string[] | undefined
  /** Whether the experiment's script may use privileged fields (`isScriptTrusted` in chaos/command-policy.ts). */
  readonly trustsScript?: boolean
  readonly log: Log
  readonly meters: RunnerMeters
  readonly evidence: JobEvidence
  /** Returns the function that is called when the pod of a testnet's node begins to terminate during the run. */
  readonly onPodLeaving?: (testnet: string) => OnPodLeaving
  /** Aborted when this process has to end. It then lifts its faults and judges the run so far. */
  readonly stop: AbortSignal
}

/**
 * This process has to end immediately and leave the run to its successor. That happens when it is evicted before the
 * first fault, when another runner has replaced it, or when it cannot store its journal.
 */
export class HandOverError extends Error {
  override readonly name = 'HandOverError'
}

/**
 * Runs the stored experiment, and resolves when its final status is written, whatever the verdict.
 * @throws HandOverError, ApiError, ConnectionError, and the errors of reading the secrets.
 */
export async function runStored(options: StoredRunOptions): Promise<void> {
  const { api, name, uid, log } = options
  // This is separate from `stop`, because lifting faults and writing the status continue after the run was stopped.
  const closed = new AbortController()
  const { signal } = closed
  const writer = new Writer(api, { check: () => signal }, RUNNER_FIELD_MANAGER)
  try {
    const stored = await withRetry(READ_WITHIN_MS, signal, () => api.get(experiments, name, signal))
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
    // `ending` ends the run in order, with a verdict. `handedOver` makes this process give up without one.
    const ending = new AbortController()
    const handedOver = Promise.withResolvers<never>()
    const abandon = (reason: string): void => handedOver.reject(new HandOverError(reason))
    // Avoids an unhandled rejection when nothing awaits it.
    handedOver.promise.catch(() => {})
    const state: RunState = { hasBegun: false, isAborted: false, testnetGone: false, notes: [] }
    const onStop = async (): Promise<void> => {
      state.isAborted = (await isWanted(api, stored, signal)) === false
      if (state.isAborted) ending.abort(options.stop.reason)
      else if (state.hasBegun) ending.abort(new Error("the runner's pod was evicted or deleted"))
      else {
        // The journal is stored first, because it may already prove a crash.
        if (storage.isHeld) await storeOrHandOver(storage.flush(signal))
        abandon('it was stopped before it injected a fault, so it leaves the run to another runner')
      }
    }
    if (options.stop.aborted) void onStop()
    else options.stop.addEventListener('abort', () => void onStop(), { once: true })
    const storage = new JournalStorage(api, writer, stored, options.holder)
    const storeOrHandOver = (storing: Promise<void>, liftMs = 0): Promise<void> =>
      storing.catch(async error => {
        const reason = `the journal could not be stored: ${(error as Error).message}`
        // This runner lifts its faults itself, because there may be no successor. Deleting an experiment also deletes
        // the role bindings of its runner, which is one reason why the write can fail.
        if (!(error instanceof SupersededError)) {
          ending.abort(new Error(reason))
          await pause(liftMs, signal)
        }
        abandon(reason)
        return new Promise<never>(() => {})
      })
    const events = faultReporter(stored, writer, options, signal)
    const parts = { ...options, events, stop: ending.signal, status, storage, writer, signal, state, storeOrHandOver }
    await Promise.race([runToItsEnd(stored, parts), handedOver.promise])
  } catch (error) {
    // The experiment was deleted during the run.
    if (!isNotFound(error)) throw error
    log.info('the experiment was deleted', { error: (error as Error).message })
  } finally {
    closed.abort()
  }
}

/** Returns the writer of the events of faults. A run never waits long for it, and goes on if an event is lost. */
function faultReporter(
  stored: StoredExperiment,
  writer: Writer,
  { holder, log }: StoredRunOptions,
  signal: AbortSignal,
) {
  const onDrop = (reason: string): void => log.warn('an event could not be written', { reason })
  const recorder = new EventRecorder(
    writer,
    { program: 'runner', instance: holder, burst: MAX_FAULT_EVENTS, onDrop },
    signal,
  )
  const events = new FaultEvents(stored.status?.faults)
  return {
    report({ faults }: JournalProgress, options?: { isRunOver: boolean }): void {
      for (const event of events.take(faults, options)) recorder.record(stored, { ...event, action: 'Inject' })
    },
    flush: () => Promise.race([recorder.flush(), pause(ASK_WITHIN_MS, signal)]),
  }
}

/** Returns whether the run should go on: false if it was aborted or deleted, and undefined if that is not known. */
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

interface RunState {
  /** Whether the wait for a steady state is over. From then on the run is not begun again. */
  hasBegun: boolean
  /** Whether the experiment was aborted or deleted. */
  isAborted: boolean
  testnetGone: boolean
  traffic?: JournalProgress['traffic']
  /** The verdict on the rounds of a soak test so far. */
  soFar?: Verdict
  /** These notes are added to the final message. */
  readonly notes: string[]
}

interface RunParts extends StoredRunOptions {
  readonly status: StatusWriter
  readonly events: ReturnType<typeof faultReporter>
  readonly storage: JournalStorage
  readonly writer: Writer
  readonly signal: AbortSignal
  readonly state: RunState
  /**
   * Waits for a write of the journal. If the write fails, the promise never resolves, and this runner hands the run
   * over after it has had `liftMs` to end its faults.
   */
  readonly storeOrHandOver: (storing: Promise<void>, liftMs?: number) => Promise<void>
}

class UnsupportedError extends Error {
  override readonly name = 'UnsupportedError'
}

/** Takes over the journal, carries out the run or finishes that of a lost runner, and writes the final status. */
async function runToItsEnd(stored: StoredExperiment, parts: RunParts): Promise<void> {
  const { evidence, storage, status, log, stop, signal, storeOrHandOver } = parts
  const earlier = await storage.takeOver(signal)
  if (earlier.isOver) return log.info('the experiment is already over')
  void storeOrHandOver(storage.keepFlushing(signal), LIFT_WITHIN_MS)
  const record = earlier.journal === '' ? undefined : parseJournal(earlier.journal)
  let last: RunnerStatus
  try {
    if (isBegunSoak(stored))
      last = statusOfLostSoak(stored, record && (await finishLostRun(stored, record, earlier, parts)), Date.now())
    else if (record && !mayBeginAgain(record)) last = await finishLostRun(stored, record, earlier, parts)
    else {
      if (record)
        await withRetry(READ_WITHIN_MS, signal, () => deleteCommandPods(parts.api, parts.writer, parts.name, signal))
      const opened = await openRun(parts, AbortSignal.any([signal, stop]))
      last = await carryOut(stored, opened, parts)
    }
  } catch (error) {
    last = statusOfRefusal(error, stop)
    await evidence.store(
      { ...stored, status: last },
      AbortSignal.any([signal, AbortSignal.timeout(STORE_WITHIN_MS.ending)]),
    )
  }
  log.info('the run is over', { phase: last.phase, reason: last.reason, message: last.message })
  await storeOrHandOver(storage.flush(signal))
  await parts.events.flush()
  await status.end(last)
  if (last.record !== undefined && last.evidence === undefined)
    await storage.clear(signal).catch(error => log.warn('the journal stays in ConfigMaps', { error: String(error) }))
}

/**
 * Returns whether the run may begin again, because the lost runner has neither begun the faults nor proved a failure.
 */
const mayBeginAgain = (record: RunRecord): boolean =>
  !record.steady && record.cutOffAt !== undefined && judge(record).result !== 'failed'

/** Reads the input of the run, and begins its evidence. */
async function openRun({ api, name, secretFolder, evidence }: RunParts, signal: AbortSignal) {
  const inputs = await withRetry(READ_WITHIN_MS, signal, () => readRunInput(api, name, signal))
  const input = required(inputs[0], 'the first testnet')
  const chains = await Array.fromAsync(inputs, async (own, index) => ({
    input: own,
    secrets: await readSecrets(index > 0 ? otherSecretDir(secretFolder, own.expanded.name) : secretFolder),
  }))
  const testnet = joinTestnets(chains.map(each => each.input.testnet))
  const document = documentOf(required(checkStoredExperiment(input.stored).valid, 'the checked experiment'))
  const experiment = { ...document, spec: { ...document.spec, seed: input.experiment.seed } }
  const run = evidence.open({ testnet, experiment, secrets: chains.map(({ secrets }) => secrets.adminToken) })
  return { chains, experiment, testnet, run }
}

/** Cleans up after a lost runner and judges its journal. The verdict needs no testnet. */
async function finishLostRun(
  stored: StoredExperiment,
  record: RunRecord,
  { journal, successors, isTruncated }: EarlierJournal,
  parts: RunParts,
): Promise<RunnerStatus> {
  const { state, signal } = parts
  // The lost runner may still write its progress for this long, which must not overwrite the final status.
  const predecessorSilent = pause(HELD_MS, signal)
  if (isTruncated) state.notes.push('the journal was too long for ConfigMaps, so only its beginning was judged')
  const opened = await openRun(parts, signal).catch(error => {
    state.notes.push(`its testnet could not be read: ${(error as Error).message}`)
  })
  if (opened && record.cutOffAt !== undefined)
    await Promise.all(testnetsIn(record).map((own, index) => cleanUp(own, opened.chains[index], isTruncated, parts)))
  await predecessorSilent
  const run = opened?.run ?? { conclude: async () => judge(record) }
  // After several lost runners the report is skipped, because they may have run out of memory while writing it.
  return await conclude(stored, run, { record, journal, isVerdictOnly: successors > 2 }, parts)
}

/** Returns the status of a run that could not begin. It throws the error again if that is not a refusal. */
function statusOfRefusal(error: unknown, stop: AbortSignal): RunnerStatus {
  if (stop.aborted && error === stop.reason)
    return {
      ...statusRefused('Aborted', 'aborted before this runner injected any fault', Date.now()),
      phase: 'Aborted',
    }
  if (error instanceof PreflightFailed) return statusRefused('PreflightFailed', error.message, Date.now())
  if (error instanceof InvalidInputError) return statusRefused('Unusable', error.message, Date.now())
  if (error instanceof UnsupportedError) return statusRefused('Unsupported', error.message, Date.now())
  throw error
}

/**
 * Starts to watch the pods of one testnet, and builds the target on which the runner acts. `before` is the injector
 * that a lost runner has used.
 */
async function openTarget(input: RunInput, secrets: Secrets, parts: RunParts, before?: 'kernel' | 'userspace') {
  const { api, agentPort, signal, stop } = parts
  const { namespace = '' } = parts.name
  const onLeaving = parts.onPodLeaving?.(input.expanded.name)
  const pods = selectsPods(input.testnet.spec)
    ? new SelectedPods({ api, namespace, input, ...secrets, onLeaving })
    : new PodAddresses(api, namespace, withBridgePods(input), onLeaving, memoryLimitsOf(input))
  await pods.start(signal)
  return { pods, ...(await clusterTarget({ api, namespace, input, secrets, pods, agentPort, signal, stop, before })) }
}

/**
 * Ends the faults and the commands of a lost runner. A failure becomes a note, because all of them also end
 * by themselves.
 */
async function cleanUp(
  record: RunRecord,
  chain: { input: RunInput; secrets: Secrets } | undefined,
  isTruncated: boolean,
  parts: RunParts,
): Promise<void> {
  const { api, writer, name, state, log, signal } = parts
  log.info('cleaning up after a lost runner')
  const stop = AbortSignal.timeout(LIFT_WITHIN_MS)
  try {
    await deleteCommandPods(api, writer, name, signal)
    const { input, secrets } = required(chain, 'a testnet of the journal')
    const { experiment, injector } = record
    const before = injector === 'kernel' ? injector : 'userspace'
    const { target } = await openTarget({ ...input, experiment }, secrets, { ...parts, stop }, before)
    const stuck = await liftLeftovers(record, target, stop, isTruncated)
    if (stuck.length > 0) state.notes.push(`the faults of ${listed(stuck)} could not be lifted, and end as planned`)
  } catch (error) {
    state.notes.push(`the faults could not be lifted, and end as planned: ${(error as Error).message}`)
  }
}

type OpenedRun = Awaited<ReturnType<typeof openRun>>

/** Runs the experiment, stores its evidence and returns its final status. */
async function carryOut(stored: StoredExperiment, opened: OpenedRun, parts: RunParts): Promise<RunnerStatus> {
  const { run, experiment } = opened
  const { state, stop, signal } = parts
  const { record, close } = await prepareRecording(opened, parts)
  if (!experiment.spec.soak)
    return await conclude(stored, run, await record({ experiment, openJournal: run.openJournal }).finally(close), parts)
  const onVerdict = (soFar: Verdict): void => {
    state.soFar = soFar
  }
  const verdict = await run.soak({ record, onVerdict, stop }, stored, signal).finally(close)
  const status = statusAfterSoak(verdict, { ...state, at: Date.now(), aborted: state.isAborted })
  return await storeEvidence(stored, status, evidenceDeadline(stored, parts).inTime, parts)
}

/**
 * Finds the pods, and returns the function that records a run on them. That function resolves when the whole journal is
 * stored.
 */
async function prepareRecording({ experiment, testnet, ...opened }: OpenedRun, parts: RunParts) {
  const { api, images = [], meters, status, storage, state, stop, signal } = parts
  const { namespace = '' } = parts.name
  const { input } = required(opened.chains[0], 'the first testnet')
  if (Date.now() >= input.endsBy)
    throw new InvalidInputError(`the run did not begin before its deadline, ${input.stored.status?.plan?.endsBy}`)
  const script = storedScript(
    api,
    { stored: input.stored, resolve: faults => resolveRun(experiment, testnet, faults) },
    { images, isTrusted: parts.trustsScript === true },
  )
  const hasOpenFaults = script !== undefined || experiment.spec.soak !== undefined
  const all = await Array.fromAsync(opened.chains, chain => openChain(chain, hasOpenFaults, parts))
  // The views are also read for services, because their outputs may be secrets that the journal must redact.
  const needsViews = script || testnet.others || input.expanded.services?.length || usesEndpoints(experiment)
  const views = needsViews ? await readCommandViews(all, namespace, signal) : []
  const secrets = views[0]?.secrets ?? []
  const commandPods = new CommandPods({
    ...parts,
    testnet: input.testnet,
    runner: { namespace, name: parts.holder },
    experiment: parts.name.name,
    endsBy: input.endsBy,
  })
  const commands = all.map((chain, index) => views[index] && clusterCommands(chain, views[index], commandPods))
  meters.testnet = input.expanded.name
  const flush = (): Promise<void> => {
    state.hasBegun = true
    return parts.storeOrHandOver(storage.flush(signal), LIFT_WITHIN_MS)
  }
  const routes = await openRoutes(bridgesIn(experiment, testnet), bridge => bridgeCommandsInPod(all, bridge))
  const recordOne = async ({ experiment: document, previous, openJournal }: RunToRecord): Promise<RecordedEnd> => {
    const { experiments } = resolveRun(document, testnet)
    const chains = all.map(({ input, target }, index) => {
      const values = experiments[index] ?? input.experiment
      return { experiment: values, target: completeTarget(values, target, commands[index], parts) }
    })
    const faults = chains.flatMap(({ experiment }) => experiment.faults.filter(({ elsewhere }) => !elsewhere))
    const kinds = new Map(faults.map(fault => [writtenName(fault), fault.action.kind]))
    const record = await recordExperiment({
      chains,
      bridges: testnet.others && { routes, variablesAt: views.map(view => view.variablesAt) },
      script,
      previous,
      signal: stop,
      journal: { ...openJournal(storage.begin(), secrets), flush },
      onProgress: (progress: JournalProgress) => {
        state.traffic = progress.traffic
        parts.events.report(progress)
        meters.show(progress.faults, kinds)
        if (storage.isHeld) status.say(state.soFar ? statusWhileSoaking(progress, state.soFar) : statusWhile(progress))
      },
    })
    await parts.storeOrHandOver(storage.flush(signal))
    const targets = chains.map(({ target }) => target)
    // The testnet may be used after the run, so a thread dump must not end a node.
    return { record, threads: (verdict, inTime) => takeThreadDumps(targets, verdict, { mayEnd: false }, inTime) }
  }
  return { record: recordOne, close: () => commandPods.close() }
}

/**
 * Finds the pods of one testnet, and chooses its injector. `hasOpenFaults` says that a script or a soak test decides on
 * the faults later.
 * @throws UnsupportedError
 */
async function openChain(
  { input, secrets }: { input: RunInput; secrets: Secrets },
  hasOpenFaults: boolean,
  parts: RunParts,
) {
  const { agentPort, log, state } = parts
  const planned = hasOpenFaults ? { ...input, experiment: withAnyCut(input.experiment) } : input
  const { pods, target, choice } = await openTarget(planned, secrets, parts)
  const otherBuilds = await findOtherBuilds(input, pods, agentPort)
  if (otherBuilds.some(({ reason }) => reason === 'StalePods'))
    throw new UnsupportedError(otherBuilds.map(otherBuildsText).join('. Also, '))
  for (const { what } of otherBuilds) state.notes.push(what)
  const unsupported = whyNoInjector(input, choice)
  if (unsupported !== undefined) throw new UnsupportedError(unsupported)
  // Without net agents the nodes are expected to inject the faults, and `fidelity` says so.
  const reasons = agentPort !== undefined && input.testnet.spec.chaos?.kernel !== false ? choice.reasons : []
  if (reasons.length > 0) state.notes.push(`faults are not injected by the kernel: ${reasons.join('; ')}`)
  log.info('running', { testnet: input.expanded.name, fidelity: choice.fidelity, notes: state.notes })
  return { input, secrets, pods, target }
}

/** Adds the commands for steps and checks to the target, meters its faults, and notes when its testnet is gone. */
function completeTarget(
  experiment: Experiment,
  target: ChaosTarget,
  commands: Commands | undefined,
  { meters, state }: RunParts,
): ChaosTarget {
  const faultNamesByRule = new Map(
    experiment.faults.map(fault => [rowId(experiment.name, fault.name), writtenName(fault)]),
  )
  return {
    ...target,
    commands,
    links: meters.metered(target.links, faultNamesByRule),
    machines: meters.metered(target.machines, faultNamesByRule),
    gone: async () => {
      const reason = await target.gone?.()
      state.testnetGone ||= reason !== undefined
      return reason
    },
  }
}

/**
 * Judges the run, stores its evidence, and returns the final status. The status is written last, because a tool may
 * then delete the experiment.
 */
async function conclude(
  stored: StoredExperiment,
  run: Pick<OpenRun, 'conclude'>,
  end: RecordedEnd,
  parts: RunParts,
): Promise<RunnerStatus> {
  const { events, status: writer, storage, state } = parts
  const { inTime, withinMs } = evidenceDeadline(stored, parts)
  const at = Date.now()
  const status = await run.conclude(end, stored, inTime).then(
    verdict => statusAfter({ record: end.record, verdict }, { ...state, at, aborted: state.isAborted }),
    error =>
      statusRefused('JudgeFailed', `judging the record failed, which is a bug in trellis: ${error.cause ?? error}`, at),
  )
  // A record that cannot be judged may not yield its progress either.
  if (status.verdict) {
    const progress = { ...progressAtEnd(end.record), traffic: state.traffic }
    events.report(progress, { isRunOver: true })
    if (storage.isHeld) writer.say(statusWhileStoring(progress, status, at + withinMs))
  }
  return await storeEvidence(stored, status, inTime, parts)
}

/** Returns how long storing the evidence may take (`withinMs`), and a signal that aborts after that (`inTime`). */
function evidenceDeadline(stored: StoredExperiment, { stop, signal }: RunParts) {
  const leftMs = Date.parse(stored.status?.plan?.endsBy ?? '') - Date.now() - STORE_WITHIN_MS.ending
  const late = new AbortController()
  const limitTo = (ms: number): void => void setTimeout(() => late.abort(), ms).unref()
  const withinMs = stop.aborted
    ? STORE_WITHIN_MS.ending
    : Math.min(STORE_WITHIN_MS.usual, Math.max(leftMs || 0, ASK_WITHIN_MS))
  limitTo(withinMs)
  stop.addEventListener('abort', () => limitTo(STORE_WITHIN_MS.ending), { once: true })
  return { withinMs, inTime: AbortSignal.any([signal, late.signal]) }
}

/** Sends the evidence to the store of results, and returns the final status with the store's receipt. */
async function storeEvidence(
  stored: StoredExperiment,
  status: RunnerStatus,
  inTime: AbortSignal,
  { evidence, log }: RunParts,
): Promise<RunnerStatus> {
  log.info('storing the evidence', { phase: status.phase, message: status.message })
  const receipt = await evidence.store({ ...stored, status }, inTime)
  if (receipt.problems.length > 0) log.warn('the evidence is incomplete, or will not last', { ...receipt })
  return statusWithReceipt(status, receipt)
}

const memoryLimitsOf = ({ testnet, expanded }: RunInput) =>
  new Map(processesIn(expanded).map(({ name, group }) => [name, limitsOf(testnet, group).memory]))
