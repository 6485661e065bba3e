// The three clocks of a node:
// - The wall clock gives the true time for events, logs and the ends of faults. It may be set at any moment.
// - `steadyNow` only runs forward, and is used for waits, rates and scores.
// - `chainTime` is the wall clock plus what faults add to it. The chain reads this one.

import type { HostFault } from '../api/control/host-faults.ts'
import { aheadMsAt, type TimeJumps } from '../api/control/time-jumps.ts'

/** Returns milliseconds since the epoch. A monotonic clock counts them on from the start of the process. */
export const steadyNow = (): number => performance.timeOrigin + performance.now()

/**
 * Returns the true time `now` plus the jumps and the offsets of the clock faults. It checks their times itself, because
 * a timer may be late.
 */
export function chainTime(faults: readonly HostFault[], now: number, jumps?: TimeJumps): number {
  let time = now + aheadMsAt(jumps, now)
  for (const fault of faults) if (fault.kind === 'clock' && fault.endsAt > now) time += fault.offsetMs
  return Math.round(time)
}
