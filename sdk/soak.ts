// Runs a soak test (ADR 33). It carries out ordinary runs, called *rounds*, one after the other on the same testnet,
// until the time is over or a round fails.

import { join, relative } from 'node:path'
import type { Verdict } from '../api/results/verdict.ts'
import { historyOf } from '../chaos/faults/history-of.ts'
import type { RunProgress } from '../chaos/progress/progress.ts'
import { resultWords } from '../chaos/report/outcome.ts'
import { PreflightFailed } from '../chaos/runner/phases/preflight.ts'
import { afterRound, countRounds, type SoakState } from '../chaos/soak/state.ts'
import { goesOn, judgeSoak } from '../chaos/soak/verdict.ts'
import { reasonOf } from '../chaos/target/reason.ts'
import { age } from '../foundation/text/format.ts'
import { beginSoak, type PlannedRound, planRound, type SoakSubject } from '../testnet/experiments/soak-rounds.ts'
import type { RunDriver, RunRequest, StepListener } from './driver.ts'
import { UsageError } from './errors.ts'
import { run } from './run.ts'
import { runFiles } from './run-folder/files.ts'
import { pruneRunFolders } from './run-folder/prune.ts'
import { warn } from './warn.ts'

/** Only the folders of the latest rounds are kept. A failed round is always among them, because it is the last. */
const KEPT_ROUNDS = { ofEachResult: 3, bytes: 256 * 1024 ** 2 }

/** Describes what this machine or a cluster provides for a soak test. It holds the testnet for all rounds. */
export interface SoakWorld extends Pick<SoakSubject, 'world'>, Pick<RunDriver, 'record'> {
  /**
   * Writes the verdict so far into the soak test's folder. Returns the folder, or undefined if it cannot be written.
   */
  keep(verdict: Verdict): Promise<string | undefined>
}

/**
 * Runs the rounds, and returns the verdict on all of them. When the signal aborts, that is the verdict so far.
 * @throws what the first round throws when it cannot begin. A later error only ends the soak.
 */
export async function runSoak(
  world: SoakWorld,
  request: RunRequest,
  progress: StepListener,
  signal: AbortSignal,
): Promise<Verdict> {
  if (request.script) throw new UsageError('a soak test chooses its own faults, so it takes no script', 'remove `soak`')
  const subject = { experiment: request.experiment, testnet: request.testnet, world: world.world }
  let state = beginSoak(subject, Date.now())
  let hasPruned = false
  // Nearly every round deletes the folder of an older one, so this is said only once.
  const onPruned = (): void => {
    if (!hasPruned)
      warn(
        progress,
        `from now on, older rounds are deleted: the latest ${KEPT_ROUNDS.ofEachResult} of each result stay`,
      )
    hasPruned = true
  }
  for (let roundsAfterEnd = 0; goesOn(state, Date.now(), roundsAfterEnd);) {
    const folder = await world.keep(judgeSoak(state, Date.now(), true))
    if (Date.now() >= state.startedAt + state.plannedMs) roundsAfterEnd++
    const round = planRound(subject, state, Date.now())
    state = { ...state, skipped: { ...state.skipped, ...round.skipped } }
    try {
      signal.throwIfAborted()
      if (folder === undefined) throw new Error('the folder of the soak cannot be written')
      state = await runRound({ world, request, folder, progress, signal, onPruned }, round, state)
    } catch (error) {
      // Only a round's preflight shows whether the nodes' machines allow its fault. If not, later rounds skip it.
      const skipped = error instanceof PreflightFailed && round.fault && { [round.fault]: error.message }
      state = skipped ? { ...state, skipped: { ...state.skipped, ...skipped } } : { ...state, aborted: reasonOf(error) }
      if (state.last) continue
      // The folder must not say that the soak still runs.
      await world.keep(judgeSoak(state, Date.now(), false))
      throw error
    }
  }
  return judgeSoak(state, Date.now(), false)
}

interface SoakContext {
  readonly world: SoakWorld
  readonly request: RunRequest
  readonly folder: string
  readonly progress: StepListener
  readonly signal: AbortSignal
  readonly onPruned: () => void
}

/** Carries out one round, deletes the folders of older ones, and returns the state with the round's result. */
async function runRound(context: SoakContext, planned: PlannedRound, state: SoakState): Promise<SoakState> {
  const { world, request, folder, progress, signal } = context
  const { testnet, ownWorkload, keepsLogs, endsTestnet, force } = request
  const number = countRounds(state) + 1
  const runsFolder = join(folder, runFiles.rounds)
  const onProgress = (now: RunProgress): void => request.onProgress?.({ ...now, notes: [] })
  const shared = {
    testnet,
    ownWorkload,
    keepsLogs,
    endsTestnet,
    onProgress,
    keepsOlderRuns: true,
    ...(force && { force }),
  }
  const ofRound = { ...shared, experiment: planned.experiment, previous: state.previous }
  const {
    record,
    verdict,
    folder: roundFolder,
  } = await run({ runsFolder, record: world.record }, ofRound, progress, signal)
  if (!record) throw new Error(verdict.reason)
  if (roundFolder && pruneRunFolders(runsFolder, roundFolder, Date.now(), KEPT_ROUNDS)) context.onPruned()
  const time = `${age(Date.now() - state.startedAt)} of ${age(state.plannedMs)}`
  progress.line(`round ${number}, after ${time}: ${resultWords[verdict.result]}: ${verdict.reason}`)
  return afterRound(state, { number, verdict, folder: roundFolder && relative(folder, roundFolder) }, historyOf(record))
}
