// The clocks of a node. Dates come from the wall clock, which may be set at any moment; waits, rates and scores use
// `steadyNow`, which only runs forward. The chain reads `chainTime`: the wall clock and what faults add to it.
// Events, logs and the ends of faults use the true time.

import type { HostFault } from '../api/control/host-faults.ts'
import { aheadMsAt, type TimeJumps } from '../api/control/time-jumps.ts'

/** Milliseconds since the epoch at the start of the process, counted on by a monotonic clock. */
export const steadyNow = (): number => performance.timeOrigin + performance.now()

/** The true time `now` with the jumps and the offsets of the clock faults. It checks their times itself, because a timer may be late. */
export function chainTime(faults: readonly HostFault[], now: number, jumps?: TimeJumps): number {
  let time = now + aheadMsAt(jumps, now)
  for (const fault of faults) if (fault.kind === 'clock' && fault.endsAt > now) time += fault.offsetMs
  return Math.round(time)
}
