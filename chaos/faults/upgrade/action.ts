// The values of an upgrade, and its time limit.

import type { ProposalVote } from '../../../api/governance.ts'
import type { OtherBuild } from '../../../api/node-action.ts'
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

/** Returns how long an upgrade waits for its vote and its halts. Other faults may delay both by `faultsMs`. */
export function haltWithinMs({ height = 0, withinMs }: UpgradeAction, pace: Pace, faultsMs: number): number {
  const usualMs = LATE_HEIGHT_FACTOR * (height * pace.blockIntervalMs + usualWaitMs(pace)) + faultsMs
  return withinMs ?? Math.min(MAX_FAULT_MS, usualMs)
}
