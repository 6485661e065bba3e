// Decides whether an experiment is done, in progress or stalled. A release may depend on it, so a run is done only if
// it has passed. Pure.
import type { ObjectProgress } from '../runtime/progress.ts'
import { isOver, type OperatorStatus } from './run.ts'
import type { StoredExperiment } from './stored-experiment.ts'

/** Returns the progress of the experiment, given the status that the operator is about to write. */
export function experimentProgress({ spec }: StoredExperiment, nextStatus: OperatorStatus): ObjectProgress {
  const { phase = 'Pending', message = '' } = nextStatus
  const reason = nextStatus.reason || phase
  const isSchedule = (spec as { schedule?: unknown } | undefined)?.schedule !== undefined
  if (phase === 'Passed' || (isSchedule && phase === 'Aborted')) return { state: 'Done', reason, message }
  // Tools print the message alone, and it does not always say how the run ended.
  if (isOver({ status: nextStatus })) return { state: 'Stalled', reason, message: `${phase} (${reason}): ${message}` }
  // An invalid schedule does not end, but waits for a correction.
  if (reason === 'Invalid') return { state: 'Stalled', reason, message }
  // Like a CronJob, a valid schedule is done whatever its runs find, and also while it is suspended.
  if (isSchedule) return { state: 'Done', reason: 'Accepted', message: 'the schedule is accepted' }
  // The runner's message changes with every step, and each change of a condition is a write.
  return phase === 'Pending'
    ? { state: 'Reconciling', reason, message }
    : { state: 'Reconciling', reason: phase, message: `the run is in phase ${phase}` }
}
