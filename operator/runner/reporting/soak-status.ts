// The runner's part of the status of a soak test, which has the verdict so far. Pure.

import { conditionMessage } from '../../../api/cluster/conditions.ts'
import type { Verdict } from '../../../api/results/verdict.ts'
import type { JournalProgress } from '../../../chaos/progress/progress.ts'
import { verdictSummaryLines } from '../../../chaos/report/formats/status-lines.ts'
import { countRounds } from '../../../chaos/soak/state.ts'
import { checkStoredExperiment, type StoredExperiment } from '../../chaos/stored-experiment.ts'
import { endPhase, type RunnerStatus, statusRefused, statusWhile } from './outcome.ts'

/** Returns the status during a round. From the second round on, it includes the verdict on the earlier rounds. */
export function statusWhileSoaking(progress: JournalProgress, soFar: Verdict): RunnerStatus {
  const status = statusWhile(progress)
  if (!soFar.soak || countRounds(soFar.soak) === 0) return status
  return {
    ...status,
    message: conditionMessage(`${status.message} in round ${countRounds(soFar.soak) + 1}; ${soFar.reason}`),
    startedAt: new Date(soFar.soak.startedAt).toISOString(),
    verdict: verdictSummaryLines(soFar),
  }
}

/** Returns the final status. `aborted` says that the soak test was ended by request. */
export function statusAfterSoak(
  verdict: Verdict,
  ended: {
    readonly at: number
    readonly aborted: boolean
    readonly testnetGone: boolean
    readonly notes: readonly string[]
  },
): RunnerStatus {
  const { result, reason, cause, fidelity, soak } = verdict
  const how = { aborted: cause?.kind === 'aborted' ? reason : null, steady: cause?.kind !== 'no-steady-state' }
  return {
    ...endPhase(how, result, ended),
    message: conditionMessage([reason, ...ended.notes].join('; ')),
    ...(soak && { startedAt: new Date(soak.startedAt).toISOString() }),
    endedAt: new Date(ended.at).toISOString(),
    ...((fidelity === 'kernel' || fidelity === 'userspace') && { fidelity }),
    ...(cause && { cause }),
    verdict: verdictSummaryLines(verdict),
  }
}

/**
 * Returns whether an earlier runner has begun this soak test. Its knowledge of the rounds is lost, so no other runner
 * can continue.
 */
export const isBegunSoak = (stored: StoredExperiment): boolean =>
  checkStoredExperiment(stored).valid?.spec.soak !== undefined && stored.status?.startedAt !== undefined

/**
 * Returns the final status of a soak test whose runner was lost. `ofRound` is the status for the journal of the last
 * round, which counts only if it is a failure.
 */
export function statusOfLostSoak(
  { status = {} }: StoredExperiment,
  ofRound: RunnerStatus | undefined,
  at: number,
): RunnerStatus {
  const { startedAt, verdict, message } = status
  if (ofRound?.phase === 'Failed') return { ...ofRound, startedAt }
  const { record, evidence } = ofRound ?? {}
  const lost = statusRefused('RunEnded', `the runner was lost while it was ${message}`, at)
  return { ...lost, startedAt, verdict, record, evidence }
}
