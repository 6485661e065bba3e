// Computes the longest time that a run may take. Pure.

import { readTimetable } from '../../api/cluster/status-texts.ts'
import { milliseconds } from '../../api/values/units.ts'
import { resolveExperiment } from '../../chaos/experiment/resolve.ts'
import type { CompiledFault } from '../../chaos/model/network/link-rules.ts'
import { checksMs, runLength, settleMs } from '../../chaos/model/run-length.ts'
import { withSoakMs } from '../../chaos/model/soak.ts'
import type { Pace } from '../../chaos/model/testnet-facts.ts'
import type { Experiment } from '../../chaos/model/values.ts'
import { checkStoredExperiment, documentOf, type StoredExperiment } from './stored-experiment.ts'

/** Allows for scheduling the runner, pulling its image and connecting to all nodes. */
const START_MS = 180_000
/** Runners that die are replaced after 10, 20 and 40 s, and each replacement has to start. */
const REPLACEMENT_MS = 120_000
/** Allows for judging and storing the record. */
const JUDGE_MS = 30_000

/** The pace of a testnet with default settings. */
const USUAL_PACE: Pace = { blockIntervalMs: 1_000, checkpointInterval: 8 }

/** A Job replaces a runner that dies at most this many times. */
export const BACKOFF_LIMIT = 3
/** A terminating runner has this long to lift its faults. By then, the leases of any remaining faults have expired. */
export const GRACE_SECONDS = 30
/** After this time a terminating runner counts as gone, because its machine may be lost. */
export const GONE_WITHIN_MS = (GRACE_SECONDS + 15) * 1_000
/** After a Job has ended, the operator waits this long for the runner's last status, which comes by another watch. */
export const LAST_WORD_MS = 5_000

/** Returns the longest time from the start of the runner to the end of the run, in milliseconds. */
export function longestRun(experiment: Experiment, compiled: readonly CompiledFault[], pace: Pace): number {
  const { steadyMs, restMs } = runLength(experiment, compiled, pace)
  return START_MS + withSoakMs(experiment, steadyMs + restMs, pace) + JUDGE_MS + REPLACEMENT_MS
}

/**
 * Returns the latest end of a run in milliseconds since the epoch, or undefined before the run is planned. Until the
 * faults begin, this is the absolute deadline, which includes the start of the runner. From then on it is the end of
 * the faults plus the wait for the heal, so that an overdue fault is noticed promptly.
 */
export function latestEnd(stored: StoredExperiment): number | undefined {
  const { plan, startedAt } = stored.status ?? {}
  if (!plan) return undefined
  const endsBy = Date.parse(plan.endsBy)
  const { valid } = checkStoredExperiment(stored)
  if (startedAt === undefined || !valid || valid.spec.soak || plan.others || !plan.timetable) return endsBy
  const experiment = resolveExperiment(documentOf(valid))
  const healMs = plan.healWithin === undefined ? experiment.heal.withinMs : milliseconds(plan.healWithin)
  const faultsMs = Math.max(0, ...readTimetable(plan).map(({ until }) => milliseconds(until)))
  // The usual pace is enough here. A slower testnet is observed for longer, but no fault is in force by then.
  const restMs = faultsMs + healMs + settleMs(experiment, USUAL_PACE) + checksMs(experiment) + JUDGE_MS
  return Math.min(endsBy, Date.parse(startedAt) + restMs)
}
