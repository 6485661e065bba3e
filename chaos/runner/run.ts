// The phases of a run on one of its chains: preflight, steady state, faults, heal. chains/run.ts starts them for
// each chain.

import type { JournalSink } from '../journal/entries.ts'
import { MAX_NODES_WITH_HISTORY, type PreviousRound, type RunRecord } from '../journal/record.ts'
import type { Experiment } from '../model/values.ts'
import type { JournalProgress } from '../progress/progress.ts'
import { reasonOf } from '../target/reason.ts'
import type { ChaosTarget } from '../target/target.ts'
import { hasFailedBeforeHeal } from '../verdict/judge.ts'
import { recordDiskCalls } from './injecting/failpoint.ts'
import { SyncWatch } from './injecting/sync-watch.ts'
import {
  holdStandingLoad,
  publishTraffic,
  recordContention,
  recordStalls,
  sampleUsage,
} from './observing/background.ts'
import { recordCoverage } from './observing/client-code.ts'
import { collectEvents } from './observing/event-collector.ts'
import { ServiceWatch } from './observing/service-watch.ts'
import { brokenChecks, gapProblems, generatorProblems } from './obstacles.ts'
import { injectFaults } from './phases/injection.ts'
import { PreflightFailed, preflight, prepareCommands } from './phases/preflight.ts'
import { abortForJudge, recover } from './phases/recovery.ts'
import { reachSteadyState } from './phases/steady-state.ts'
import { Session } from './session.ts'
import type { SharedRun } from './shared-run.ts'
import { OwnWorkload } from './user-commands/own-workload.ts'
import { runFinalChecks, startRepeatedChecks } from './user-commands/user-checks.ts'

/** After this many rounds without any answer, the runner checks whether the testnet still exists. */
const SILENT_ROUNDS = 4
/** Before it refuses a run, the runner waits at most this long for one more round of samples. */
const LAST_LOOK_MS = 5_000

export interface ChainOptions {
  readonly experiment: Experiment
  readonly target: ChaosTarget
  /** Aborting lifts every fault immediately, and ends the run with the record so far. */
  readonly signal?: AbortSignal | undefined
  /** A stage begins only if the run would still be over by this time, in milliseconds since the epoch. */
  readonly endsBy?: number | undefined
  /** True for a run whose purpose is to show its gaps. Such a run is not refused for them. */
  readonly showsGaps?: boolean | undefined
  /**
   * In a later round of a soak, this says how the previous round ended. What has happened to the nodes since then is
   * judged too.
   */
  readonly previous?: PreviousRound | undefined
  /** The runner calls this on every round and change. It must not throw. */
  readonly onProgress?: ((progress: JournalProgress) => void) | undefined
  /** Receives every entry before it changes the record. */
  readonly journal?: JournalSink | undefined
  /** Connects the session with those of the other chains. It is called before `recordChain` returns. */
  readonly join: (session: Session) => SharedRun
  /** Returns the time in milliseconds since the epoch. */
  readonly now?: (() => number) | undefined
}

/**
 * Runs the phases, and resolves with the record of the chain, even if the run is aborted.
 * @throws PreflightFailed, and only before the first fault.
 */
export async function recordChain(options: ChainOptions): Promise<RunRecord> {
  const { signal } = options
  const ended = new AbortController()
  // The signal is forwarded by hand. Node.js keeps a signal from `AbortSignal.any` alive for as long as it has a
  // listener, and the listeners refer to the record. A long series of runs would then keep all its records in memory.
  const onAbort = (): void => ended.abort(signal?.reason)
  if (signal?.aborted) onAbort()
  signal?.addEventListener('abort', onAbort)
  return await recordPhases(options, ended).finally(() => signal?.removeEventListener('abort', onAbort))
}

/** Takes one chain from the preflight to the end of its journal. Aborting `ended` ends the run early. */
async function recordPhases(options: ChainOptions, ended: AbortController): Promise<RunRecord> {
  const { experiment, target, journal, now = Date.now } = options
  const abort = (reason: string): void => ended.abort(new Error(reason))
  const session = new Session({
    experiment,
    target,
    journal,
    abort,
    now,
    signal: ended.signal,
    onProgress: options.onProgress,
    join: options.join,
  })
  const { shared } = session
  const { previous } = options
  if (previous) session.recorder.set({ previous })
  // A later round of a soak test is not refused for gaps. If the chain has stopped finalizing, for example, that would
  // look like a gap, and a refusal would hide the failure.
  const refusesGaps = !options.showsGaps && !previous
  session.enter('preflight', 'every node to answer', null)
  await preflight(session, refusesGaps ? gapProblems(session) : [])
  await prepareCommands(session, shared.playScript !== undefined)
  let endRepeatedChecks = async (): Promise<void> => {}
  const services = new ServiceWatch(session)
  const own = OwnWorkload.of(session)
  const work = async (): Promise<void> => {
    const syncs = new SyncWatch(session)
    try {
      const watched = syncs.start()
      // The steady state is the baseline of all comparisons, so it must have the same load as the rest of the run.
      await own?.start()
      const isReady = (await reachSteadyState(session)) && (await services.untilCaughtUp())
      if (isReady) await refuseUnlessFailed(session, generatorProblems(session))
      if (isReady && refusesGaps) await refuseUnlessFailed(session, gapProblems(session, session.history()))
      const steady = await shared.steady(isReady)
      session.recorder.set({ steady })
      await session.flush()
      if (!steady || session.signal.aborted) return
      await watched
      if (session.signal.aborted) return
      endRepeatedChecks = await startRepeatedChecks(session)
      if (!previous) await refuseUnlessFailed(session, brokenChecks(session))
      session.noteImagesBefore()
      if (shared.playScript) await shared.playScript(fault => syncs.prepare(fault))
      else await injectFaults(session, options.endsBy)
    } finally {
      syncs.end()
    }
    if (!session.signal.aborted) await recover(session, own).catch(error => abortForJudge(session, error))
  }
  await observeDuring(
    session,
    services,
    () => work().finally(() => own?.stop()),
    () => endRepeatedChecks(),
  )
  await shared.beforeEnd()
  session.recorder.append({ kind: 'end', ...(options.signal?.aborted && { isRequested: true }) })
  return session.record
}

/**
 * Refuses the run if there are problems. A crash or a fork may be their real cause, so it first takes one more round of
 * samples. A run that has already failed goes on, because a refusal leaves no verdict and no logs.
 */
async function refuseUnlessFailed(session: Session, problems: readonly string[]): Promise<void> {
  if (problems.length === 0) return
  const { sampler, signal, now } = session
  const since = now()
  await sampler.until(rounds => rounds.find(({ at }) => at > since), since + LAST_LOOK_MS, signal)
  await session.pollExits()
  if (!hasFailedBeforeHeal(session.history())) throw new PreflightFailed(problems)
}

/**
 * Samples every node, follows its events and sends the workload while `work` runs. Afterwards it runs the final checks,
 * and ends the faults that last until the end of the run.
 */
async function observeDuring(
  session: Session,
  services: ServiceWatch,
  work: () => Promise<void>,
  endRepeatedChecks: () => Promise<void>,
): Promise<void> {
  const { recorder, sampler, clients, signal, testnet, now } = session
  const collecting = new AbortController()
  const history = testnet.nodes.length <= MAX_NODES_WITH_HISTORY
  const triggers = session.experiment.faults.some(({ when }) => when?.event)
  const collectors = [...clients.values()].map(client =>
    collectEvents(client, recorder, { signal: collecting.signal, history, triggers, now }),
  )
  collectors.push(sampleUsage(session, collecting.signal), holdStandingLoad(session, collecting.signal))
  collectors.push(services.watch(collecting.signal), publishTraffic(session, collecting.signal))
  collectors.push(recordContention(session, collecting.signal), recordStalls(session, collecting.signal))
  let silentRounds = 0
  sampler.start(round => {
    session.sampled(round)
    silentRounds = round.views.length === 0 ? silentRounds + 1 : 0
    if (silentRounds > 0 && silentRounds % SILENT_ROUNDS === 0) void askIfGone(session)
    if (recorder.isFull) session.abort('the record has no room for more samples')
  })
  const sending = new AbortController()
  const isOver = AbortSignal.any([signal, sending.signal])
  collectors.push(session.workload.run(isOver), session.inquiry.run(session.survey.run(isOver)))
  let isComplete = false
  try {
    await work()
    isComplete = true
  } finally {
    // These stop first, so that the record ends with the round that the judge has seen.
    sending.abort()
    services.stop()
    await sampler.stop()
    session.noteExits()
    collecting.abort()
    await Promise.all(collectors)
    // What a check does to the chain is not judged, so the record of the nodes ends here.
    recorder.phase('done', session.observedUntil)
    await endRepeatedChecks()
    if (isComplete) await session.shared.observed()
    await session.pollExits()
    if (isComplete) await Promise.all([runFinalChecks(session), recordDiskCalls(session)])
    if (isComplete) await recordCoverage(session)
    session.noteExits()
    session.noteImages()
    if (signal.aborted) recorder.set({ aborted: reasonOf(signal.reason) })
    session.enter('done', '', null)
    await Promise.all(session.lasting.map(end => end()))
  }
}

/** Aborts the run if its testnet no longer exists. */
async function askIfGone(session: Session): Promise<void> {
  const reason = await session.target.gone?.().catch(() => undefined)
  if (reason === undefined) return
  session.gone = true
  session.abort(reason)
}
