// Runs an experiment: preflight, steady state, faults, heal. All I/O of the run is in this folder; the caller stores the
// record and then judges it. When a runner dies, another one continues from its last resume state: faults end as planned, no process
// is killed twice, and faults whose lease expired are injected again.

import { toChainTime } from '../../foundation/time-lapse.ts'
import type { RunRecord } from '../journal/record.ts'
import type { Experiment } from '../model/values.ts'
import type { ChaosTarget } from '../target/target.ts'
import { feedChain, sampleUsage } from './background.ts'
import { runChecks } from './commands.ts'
import { collectEvents } from './event-collector.ts'
import { injectFaults } from './injection.ts'
import { PreflightFailed, preflight, prepareCommands, whyNotFollowing } from './preflight.ts'
import { startProbes } from './probes.ts'
import type { RunProgress } from './progress.ts'
import { reasonOf } from './reason.ts'
import { recover } from './recovery.ts'
import type { ResumeState } from './resume-state.ts'
import { injectScript, type ScriptSource } from './script.ts'
import { Session } from './session.ts'
import { reachSteadyState } from './steady-state.ts'
import { SyncWatch } from './sync-watch.ts'
import { withFactor } from './time.ts'

/** The event history of larger testnets would not fit into the record. */
const MAX_NODES_WITH_HISTORY = 100
/** Rounds without any answer after which the runner checks whether the testnet still exists. */
const SILENT_ROUNDS = 4

export interface ExperimentOptions {
  readonly experiment: Experiment
  readonly target: ChaosTarget
  /** Gives the faults while the run goes on, in place of those of the experiment. */
  readonly script?: ScriptSource | undefined
  /** Aborting lifts every fault at once and ends the run with the record so far. */
  readonly signal?: AbortSignal | undefined
  /** No stage begins after which the run would not be over at this true time, in milliseconds since the epoch. */
  readonly endsBy?: number | undefined
  /** Called on every round and change; must not throw. */
  readonly onProgress?: ((progress: RunProgress) => void) | undefined
  /** The last resume state of a runner that died: the run continues from it. */
  readonly resumeState?: ResumeState | undefined
  /** Called with every state that another runner must know; the run waits until it resolves. A failure aborts the run. */
  readonly onResumeState?: ((resumeState: ResumeState) => Promise<void>) | undefined
  /** Called every few seconds during faults, so that another runner has recent samples of them; must not throw. */
  readonly onNote?: ((resumeState: ResumeState) => void) | undefined
  /** Milliseconds since the epoch. */
  readonly now?: () => number
}

/** Runs the experiment and resolves with its record, also when aborted. Rejects with PreflightFailed before any fault. */
export const recordExperiment = (options: ExperimentOptions): Promise<RunRecord> =>
  withFactor(options.target.timeLapse?.factor, () => runPhases(options))

async function runPhases(options: ExperimentOptions): Promise<RunRecord> {
  const { experiment, target, script, resumeState, onResumeState } = options
  const { now = () => toChainTime(target.timeLapse, Date.now()) } = options
  if (experiment.injector !== 'auto' && experiment.injector !== target.fidelity)
    throw new PreflightFailed([
      `the ${experiment.injector} injector is not available here: write \`injector: auto\` or \`${target.fidelity}\``,
    ])
  const ended = new AbortController()
  const abort = (reason: string): void => ended.abort(new Error(reason))
  const session = new Session({
    experiment,
    target,
    resumeState,
    now,
    signal: options.signal ? AbortSignal.any([options.signal, ended.signal]) : ended.signal,
    onProgress: options.onProgress ?? (() => {}),
    note: options.onNote,
    save:
      onResumeState &&
      (async state => {
        try {
          await onResumeState(state)
        } catch (error) {
          abort(`the state of the run could not be stored: ${reasonOf(error)}`)
        }
      }),
  })
  session.enter('preflight', 'every node to answer', null)
  if (!resumeState) {
    await preflight(session)
    await prepareCommands(session, script !== undefined)
  }
  let endProbes = async (): Promise<void> => {}
  await record(
    session,
    async () => {
      const { record } = session
      const syncs = new SyncWatch(session)
      try {
        const watched = syncs.start()
        record.steady ||= (await reachSteadyState(session)) && (await session.services.untilCaughtUp())
        const unfit = target.timeLapse && (await whyNotFollowing(session))
        if (unfit) throw new PreflightFailed([unfit])
        if (!record.steady || (session.signal.aborted && record.windows.length === 0)) return
        await watched
        endProbes = await startProbes(session)
        await (script ? injectScript(session, script, syncs, abort) : injectFaults(session, options.endsBy))
      } finally {
        syncs.end()
      }
      if (!session.signal.aborted) await recover(session)
    },
    { vanished: abort, endProbes: () => endProbes() },
  )
  // Another build, or code that only a fault has reached, may not follow either.
  if (target.timeLapse) session.recorder.record.aborted ??= (await whyNotFollowing(session)) ?? null
  return session.record
}

interface RecordHooks {
  readonly vanished: (reason: string) => void
  readonly endProbes: () => Promise<void>
}

/** Samples every node and follows its events while `work` runs. */
async function record(
  session: Session,
  work: () => Promise<void>,
  { vanished, endProbes }: RecordHooks,
): Promise<void> {
  const { recorder, sampler, clients, signal, testnet, now } = session
  const collecting = new AbortController()
  const history = testnet.nodes.length <= MAX_NODES_WITH_HISTORY
  const triggers = session.experiment.faults.some(({ when }) => when?.event)
  const collectors = [...clients.values()].map(client =>
    collectEvents(client, recorder, { signal: collecting.signal, history, triggers, now }),
  )
  collectors.push(sampleUsage(session, collecting.signal), feedChain(session, collecting.signal))
  collectors.push(session.services.watch(collecting.signal))
  if (session.target.canaries) collectors.push(session.seen.follow(session, collecting.signal))
  let silentRounds = 0
  sampler.start(round => {
    session.sampled(round)
    silentRounds = round.views.length === 0 ? silentRounds + 1 : 0
    if (silentRounds > 0 && silentRounds % SILENT_ROUNDS === 0) void askIfGone(session, vanished)
  })
  let isComplete = false
  try {
    await work()
    isComplete = true
  } finally {
    // First, so that the record ends with the round that the judge has seen.
    session.services.stop()
    await sampler.stop()
    session.noteExits()
    collecting.abort()
    await Promise.all(collectors)
    // What a check does to the chain is not judged, so the record of the nodes ends here.
    recorder.phase('done')
    await endProbes()
    await session.pollExits()
    if (isComplete) await runChecks(session)
    session.noteImages()
    if (signal.aborted) recorder.record.aborted = reasonOf(signal.reason)
    session.enter('done', '', null)
    await Promise.all(session.lasting.map(end => end()))
  }
}

async function askIfGone(session: Session, vanished: (reason: string) => void): Promise<void> {
  const reason = await session.target.gone?.().catch(() => undefined)
  if (reason === undefined) return
  session.gone = true
  vanished(reason)
}
