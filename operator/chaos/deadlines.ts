// The longest time a run may take. Pure.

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

/** The defaults of a testnet. */
const USUAL_PACE: Pace = { blockIntervalMs: 1_000, checkpointInterval: 8 }

/** Replacements of a runner that died. */
export const BACKOFF_LIMIT = 3
/** A terminating runner may take so long to lift its faults. By then the leases of the others have expired. */
export const GRACE_SECONDS = 30
/** After this time a terminating runner counts as gone, because its machine may be lost. */
export const GONE_WITHIN_MS = (GRACE_SECONDS + 15) * 1_000
/** Time to wait for the runner's last status after the end of its Job, because the two are watched by separate streams. */
export const LAST_WORD_MS = 5_000

/** Returns the milliseconds from the start of its runner to its end. */
export function longestRun(experiment: Experiment, compiled: readonly CompiledFault[], pace: Pace): number {
  const { steadyMs, restMs } = runLength(experiment, compiled, pace)
  return START_MS + withSoakMs(experiment, steadyMs + restMs, pace) + JUDGE_MS + REPLACEMENT_MS
}

/**
 * The latest end of a run by what is known now, milliseconds since the epoch; undefined before it is planned. Until the
 * faults begin this is the absolute end, which includes the start of the runner. From then on it is the end of the faults
 * and of the wait for the heal, so that an overdue fault is noticed at once.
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
  // With the usual pace: a testnet with slow blocks is observed for longer, but then no fault is in force any more.
  const restMs = faultsMs + healMs + settleMs(experiment, USUAL_PACE) + checksMs(experiment) + JUDGE_MS
  return Math.min(endsBy, Date.parse(startedAt) + restMs)
}
