// Decides when the request for a change of the validators counts as lost, so that sending it again cannot make the
// change twice. Pure.

import { INCLUDING_BLOCKS } from '../../history/constants.ts'
import type { RunRound } from '../../history/rounds.ts'
import { isAwaited } from '../../model/calendar/calendar.ts'
import { highestHead, isOneHead } from '../../model/chain/convergence.ts'
import type { Pace } from '../../model/testnet-facts.ts'
import { takesEffectMs } from './action.ts'

/**
 * Returns whether a crash has lost the request. A node must have restarted since it was sent. After that, all nodes
 * must have followed the chain for so long that a block would have included the request from any mempool, and the
 * epochs would have applied it.
 */
export function isLostInCrash(rounds: readonly RunRound[], sentAt: number, pace: Pace): boolean {
  const hasRestart = ({ digests }: RunRound): boolean => digests.values().some(({ startedAt }) => startedAt > sentAt)
  const calm = rounds.slice(rounds.findLastIndex(round => !isOneHead(round) || !hasRestart(round)) + 1)
  // Only the periods that a run waits for count. Those that a preset has by default are for snapshots and the like.
  const epochsMs = takesEffectMs({ ...pace, calendar: pace.calendar?.filter(isAwaited) ?? [] }, 'join')
  return highestHead(calm.at(-1)) - highestHead(calm[0]) >= INCLUDING_BLOCKS + epochsMs / pace.blockIntervalMs
}
