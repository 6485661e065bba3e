// Measures how many blocks nodes were behind the highest head, for the figure `lag`. A *round* is one sample of every
// node. Its answers differ in age, because a sidecar polls some clients only every second, and the chain grows between
// those answers.

import { required } from '../../../foundation/required.ts'
import { MOMENT_MS } from '../../history/constants.ts'
import type { RunHistory } from '../../history/history.ts'
import type { RunRound } from '../../history/rounds.ts'
import { isWithin } from '../../history/spans.ts'
import { highestHead } from '../../model/chain/convergence.ts'
import type { TimeSpan } from '../../model/network/connectivity.ts'

const roundsIn = ({ rounds }: RunHistory, spans: readonly TimeSpan[]): [number, RunRound][] =>
  [...rounds.entries()].filter(([, { at, views }]) => views.length > 0 && isWithin(spans, at))

/**
 * Returns the largest distance from the highest head that one of the nodes certainly had; null when none of
 * them answered.
 */
export function lagIn(history: RunHistory, spans: readonly TimeSpan[], nodes: readonly string[]): number | null {
  let lag: number | null = null
  const hasHalted = (node: string, at: number) => history.halts.some(it => it.node === node && isWithin([it], at))
  for (const [index, round] of roundsIn(history, spans)) {
    const highest = highestHead(round)
    // The first test only saves work. A node that has halted for an upgrade is meant to stay behind.
    for (const { name, height, seenAt } of round.views)
      if (highest - height > (lag ?? -1) && nodes.includes(name) && !hasHalted(name, seenAt))
        // The node is compared with the height that the chain had when the node answered, and not with later answers.
        lag = Math.max(lag ?? 0, history.blocksBetween(height, highestUntil(history.rounds, index, seenAt)))
  }
  return lag
}

/**
 * Returns by how many blocks a lag may have been larger than `lagIn` says: the most that the chain can have grown
 * between the oldest and the newest answer of a round.
 */
export function hiddenLagIn(history: RunHistory, spans: readonly TimeSpan[]): number {
  const { rounds, blocksBetween } = history
  return roundsIn(history, spans).reduce((most, [index, round]) => {
    const oldest = Math.min(...round.answeredAt.values())
    const newest = Math.max(...round.answeredAt.values())
    if (newest - oldest <= MOMENT_MS) return most
    // To bound the height of the chain at the time `newest`, find the first later round whose answers all came at or
    // after that time. The chain cannot have been higher than the highest head of that round.
    const isFresh = ({ views }: RunRound) => views.length > 0 && views.every(({ seenAt }) => seenAt >= newest)
    const later = rounds.find((other, place) => place > index && isFresh(other)) ?? rounds.at(-1)
    const highest = Math.max(highestHead(round), highestHead(later))
    return Math.max(most, blocksBetween(highestUntil(rounds, index, oldest), highest))
  }, 0)
}

/**
 * Returns the highest head that a node had shown by `time`, but no more than the highest head of the round `index`. It
 * goes back from that round until it meets one whose answers all came by then.
 */
function highestUntil(rounds: readonly RunRound[], index: number, time: number): number {
  let highest = 0
  for (let place = index; place >= 0; place--) {
    const { views } = required(rounds[place], 'round', place)
    const earlier = views.filter(({ seenAt }) => seenAt <= time + MOMENT_MS)
    highest = Math.max(highest, ...earlier.map(({ height }) => height))
    if (earlier.length === views.length) break
  }
  return Math.min(highest, highestHead(rounds[index]))
}
