// Decides when the request for a change of the validators counts as lost, so that sending it again cannot make the
// change twice. Pure.

import { INCLUDING_BLOCKS } from '../../history/constants.ts'
import type { RunRound } from '../../history/rounds.ts'
import { isAwaited } from '../../model/calendar/calendar.ts'
import { highestHead, isOneHead } from '../../model/chain/convergence.ts'
import type { Pace } from '../../model/testnet-facts.ts'
import { takesEffectMs } from './action.ts'

/**
 * Returns whether a crash has lost the request, which is a transaction that may have been only in the mempool of the
 * crashed node. A node must have restarted since `sentAt`. After that, all nodes must have followed one chain for so
 * long that the change would show by now if any mempool still had it: `INCLUDING_BLOCKS` blocks to include it, plus the
 * epochs that a chain may need to apply it.
 */
export function isLostInCrash(rounds: readonly RunRound[], sentAt: number, pace: Pace): boolean {
  // These are the latest consecutive rounds of samples in which all nodes had one head, and one of them had restarted.
  const hasRestart = ({ digests }: RunRound): boolean => digests.values().some(({ startedAt }) => startedAt > sentAt)
  const calm = rounds.slice(rounds.findLastIndex(round => !isOneHead(round) || !hasRestart(round)) + 1)
  // Periods with `wait: false` are left out. Those are a preset's defaults, such as the interval of snapshots.
  const epochsMs = takesEffectMs({ ...pace, calendar: pace.calendar?.filter(isAwaited) ?? [] }, 'join')
  return highestHead(calm.at(-1)) - highestHead(calm[0]) >= INCLUDING_BLOCKS + epochsMs / pace.blockIntervalMs
}
