// The time that the clocks of a chain showed at a moment of its run.

import { aheadMsAt } from '../../../api/control/time-jumps.ts'
import type { RunRecord } from '../../journal/record.ts'

/** Returns the chain's time at this moment of the record. Both count milliseconds since 1970. */
export const chainTimeAt = (record: Pick<RunRecord, 'timeJumps'>, at: number): number =>
  at + aheadMsAt(record.timeJumps, at)
