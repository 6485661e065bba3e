// Decides when the request for a change of the validators counts as lost, so that a second one is no second change. Pure.

import { INCLUDING_BLOCKS } from '../../history/constants.ts'
import type { RunRound } from '../../history/rounds.ts'
import { isAwaited } from '../../model/calendar/calendar.ts'
import { highestHead, isOneHead } from '../../model/chain/convergence.ts'
import type { Pace } from '../../model/testnet-facts.ts'
import { takesEffectMs } from './action.ts'

/**
 * Whether a node has started again since the request, and all nodes have since then followed the chain for so long that a block would
 * have included the request from any mempool, and the epochs would have applied it.
 */
export function isLostInCrash(rounds: readonly RunRound[], sentAt: number, pace: Pace): boolean {
  const hasRestart = ({ digests }: RunRound): boolean => digests.values().some(({ startedAt }) => startedAt > sentAt)
  const calm = rounds.slice(rounds.findLastIndex(round => !isOneHead(round) || !hasRestart(round)) + 1)
  // The periods that a preset has by default are those of snapshots and the like.
  const epochsMs = takesEffectMs({ ...pace, calendar: pace.calendar?.filter(isAwaited) ?? [] }, 'join')
  return highestHead(calm.at(-1)) - highestHead(calm[0]) >= INCLUDING_BLOCKS + epochsMs / pace.blockIntervalMs
}
