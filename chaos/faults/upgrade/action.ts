// The values of an upgrade, and its time limit.

import type { ProposalVote } from '../../../api/control/governance.ts'
import type { OtherBuild } from '../../../api/control/node-action.ts'
import type { ReleaseFacts } from '../../../api/testnet/releases.ts'
import { LATE_HEIGHT_FACTOR, MAX_FAULT_MS, usualWaitMs } from '../../model/run-length.ts'
import type { Pace } from '../../model/testnet-facts.ts'

export interface UpgradeAction extends OtherBuild {
  readonly kind: 'upgrade'
  readonly height?: number | undefined
  readonly plan?: string | undefined
  readonly vote?: ProposalVote | undefined
  readonly withinMs?: number
  /** Present when the nodes restart by themselves. */
  readonly backWithinMs?: number
}

/** Returns what sets the height of the halt: the fault's own fields, or those of the Testnet. */
export const scheduleOf = (
  action: UpgradeAction,
  { releases }: Pick<Pace, 'releases'>,
): NonNullable<ReleaseFacts['halt']> =>
  action.release ? (releases?.halt ?? {}) : { height: action.height, plan: action.plan }

/** Returns how long an upgrade waits for its vote and its halts. Other faults may delay both by `faultsMs`. */
export function haltWithinMs(action: UpgradeAction, pace: Pace, faultsMs: number): number {
  const { height = 0 } = scheduleOf(action, pace)
  const usualMs = LATE_HEIGHT_FACTOR * (height * pace.blockIntervalMs + usualWaitMs(pace)) + faultsMs
  return action.withinMs ?? Math.min(MAX_FAULT_MS, usualMs)
}
