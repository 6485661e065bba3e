// Replaces what chance has decided during a failed run by what the run has recorded, so that its files do the same again.

import { milliseconds } from '../../api/units.ts'
import { secondsText } from '../../foundation/format.ts'
import { faultTypeOf } from '../faults/table.ts'
import { failedFindings } from '../verdict/judge.ts'
import { type CandidateCheck, checkedOf, type WrittenFault, withFaults } from './candidate.ts'
import type { TrialRun } from './trial.ts'

/** A halt is dated by the last block, and its cause may have been sent only for the next one. */
const AFTER_FAILURE = { blocks: 3, ms: 2_000 }

/**
 * Returns the run with a candidate in which each fault that generates has become a written one, which ends soon after the
 * failure. Returns the run as it is if it has no such fault, or if the result could not run.
 */
export function asRecorded(executor: { readonly check: CandidateCheck }, run: TrialRun): TrialRun {
  const { candidate, record, verdict } = run
  const [failure] = failedFindings(verdict)
  if (!record || !failure) return run
  const compiled = checkedOf(executor, candidate).faults
  const faults = candidate.experiment.spec.faults.map((written): WrittenFault => {
    const own = compiled.find(({ fault }) => fault.name === written.name)
    const chain = record.others?.find(({ testnet }) => testnet.name === written.select?.testnet) ?? record
    const { blockIntervalMs } = chain.testnet
    const until = (failure.at ?? Infinity) + Math.max(AFTER_FAILURE.ms, AFTER_FAILURE.blocks * blockIntervalMs)
    const fields = own && faultTypeOf(own.fault.action).search?.asRecorded?.(own, chain, until)
    if (!fields) return written
    const window = chain.windows.find(({ fault }) => fault === written.name)
    // As a share, because the times of a portable experiment grow with the block interval.
    const share = (until + blockIntervalMs - (window?.injectedAt ?? 0)) / (own.fault.durationMs ?? Infinity)
    const seconds = Math.ceil((share * milliseconds(written.duration ?? '0s')) / 1_000)
    return { ...written, ...(share < 1 && { duration: secondsText(seconds * 1_000) }), ...fields }
  })
  if (faults.every((fault, index) => fault === candidate.experiment.spec.faults[index])) return run
  const checked = executor.check(withFaults(candidate, faults))
  return typeof checked === 'string' ? run : { ...run, candidate: checked.candidate }
}
