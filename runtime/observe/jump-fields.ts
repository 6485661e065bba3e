import type { ChainTime } from '../../api/control/time-jumps.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'

/**
 * Returns the fields of a node's status that report clock jumps, or no fields if the node knows of no jump. `headTime`
 * is the timestamp of the head block in chain time, if the block has one.
 */
export function jumpFields(
  time: ChainTime | undefined,
  headTime: number | undefined,
): Pick<NodeStatus, 'timeJumps' | 'jumped'> {
  return time?.jumps.length ? { timeJumps: time.jumps, jumped: { aheadMs: time.confirmedMs, headTime } } : {}
}
