import type { ChainTime } from '../../api/control/time-jumps.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'

/** Returns the fields of a status that show the jumps. `headTime`: the chain's time that the head states, if it does. */
export function jumpFields(
  time: ChainTime | undefined,
  headTime: number | undefined,
): Pick<NodeStatus, 'timeJumps' | 'jumped'> {
  return time?.jumps.length ? { timeJumps: time.jumps, jumped: { aheadMs: time.confirmedMs, headTime } } : {}
}
