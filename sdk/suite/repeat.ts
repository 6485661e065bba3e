// Decides which runs of a suite are repeated with fewer runs beside them (ADR 33). A repetition replaces the result of
// the first attempt, so it is only for outcomes that a busy machine can explain. It does no I/O.

import { historyOf } from '../../chaos/faults/history-of.ts'
import { lateMs } from '../../chaos/history/lateness.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { PreflightFailed } from '../../chaos/runner/phases/preflight.ts'
import { isOnlyOverloaded } from '../../chaos/verdict/overload.ts'
import { LocalError } from '../../local/errors.ts'
import { SlowStartError } from '../errors.ts'
import type { RunResult } from '../run.ts'

/**
 * Tells whether a run is inconclusive only because its machine was late. That includes a testnet that did not become
 * steady while it lost most of its time to a late machine. A short delay, as when several testnets start together, does
 * not explain that.
 */
export function mayHaveLackedRoom({ verdict, record }: Pick<RunResult, 'verdict' | 'record'>): boolean {
  if (verdict.result !== 'inconclusive' || record?.aborted) return false
  return isOnlyOverloaded(verdict) || (record !== undefined && !record.steady && wasMostlyLate(record))
}

function wasMostlyLate(record: RunRecord): boolean {
  const history = historyOf(record)
  const { began, ended } = history
  return lateMs(history, { from: began, to: ended }) > (ended - began) / 2
}

/**
 * Tells whether a busy machine may have caused the error of a run that has no record. It can make a testnet too slow to
 * start, and its blocks later than the file says, which the first phase of a run refuses. It does not explain a client
 * that crashes at its start.
 */
export function mayBeOfSlowness(error: unknown): boolean {
  if (error instanceof LocalError) return error.code === 'not-ready'
  if (error instanceof PreflightFailed) return error.mayBeOfSlowness
  return error instanceof SlowStartError
}
