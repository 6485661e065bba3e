import type { ChainTime } from '../../api/control/time-jumps.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'

/**
 * Returns the fields of a status that show the jumps of the time. `headTime` is the chain's time in the head block, if
 * that has one.
 */
export function jumpFields(
  time: ChainTime | undefined,
  headTime: number | undefined,
): Pick<NodeStatus, 'timeJumps' | 'jumped'> {
  return time?.jumps.length ? { timeJumps: time.jumps, jumped: { aheadMs: time.confirmedMs, headTime } } : {}
}
