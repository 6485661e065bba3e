// Suspects a partition by two signs: fewer blocks than all validators together would make, and lost peers. From inside
// a node, many stopped nodes look the same, so it stays a suspicion.
// Blocks are a Poisson process with a mean interval of difficulty / total weight (lottery.ts). This code measures time
// in that mean, block by block, so one block is expected in each unit, whatever the difficulty. The difficulty slowly
// adapts to a smaller network, but that does not hide the missing blocks.

import { poissonAtMost } from '../../foundation/math/significance.ts'

export interface BlockTime {
  /** The producer's clock, in milliseconds since the epoch. */
  readonly timestamp: number
  /** The difficulty, in weight·ms. */
  readonly difficulty: number
}

export interface SuspicionInput {
  /** The main chain's last blocks, newest first; SUSPICION_BLOCKS of them suffice. */
  readonly recent: readonly BlockTime[]
  readonly totalWeight: number
  /**
   * `now` is the clock that block timestamps are compared with. `since` is when this node began to follow the chain, by
   * that clock.
   */
  readonly now: number
  readonly since: number
  readonly peers: number
  /** Peers that were lost and have not returned. */
  readonly lostPeers: number
}

export interface Suspicion {
  readonly suspected: boolean
  /** The probability of so few blocks in the worst of the windows, if all validators were reached. */
  readonly probability: number
  /** The share of lost peers among the lost and the connected ones, or 0 if there are none. */
  readonly lostRatio: number
}

/**
 * The number of blocks expected in each window. The short window notices a small side within seconds, and the long one
 * notices the loss of half the network.
 */
const WINDOWS: readonly number[] = [12, 48]
/** The number of blocks to read. The longest window practically never has more. */
export const SUSPICION_BLOCKS = 128
/** Without lost peers, the lack of blocks must be less probable than this. */
const ALONE_BELOW = 1e-7
/** With lost peers, a much more probable lack of blocks is enough. */
const WITH_LOSS_BELOW = 0.05
/** At least two peers and a third of all must be lost, because one node that stops is no partition. */
const LOST_AT_LEAST = 2
const LOST_RATIO_AT_LEAST = 1 / 3

/**
 * Computes the suspicion. In a healthy network with all peers connected, one call is wrong with a probability below
 * 2e-7 (1e-7 for each window).
 * In a simulation of nodes that are cut off and have lost a third of their peers, half suspect it within 9 block
 * intervals. 99 of 100 do so within 16 intervals if their side has a quarter of the weight or less, and within 32 if it
 * has half.
 */
export function suspicion({ recent, totalWeight, now, since, peers, lostPeers }: SuspicionInput): Suspicion {
  const probability = Math.min(
    ...WINDOWS.map(window => {
      const { expected, seen } = countWithin(window, recent, totalWeight, now, since)
      return poissonAtMost(seen, expected)
    }),
  )
  const known = peers + lostPeers
  const lostRatio = known === 0 ? 0 : lostPeers / known
  const peersGone = lostPeers >= LOST_AT_LEAST && lostRatio >= LOST_RATIO_AT_LEAST
  return { suspected: probability < (peersGone ? WITH_LOSS_BELOW : ALONE_BELOW), probability, lostRatio }
}

/**
 * Counts the blocks in the latest period in which `window` blocks were expected, or since `since` if that is shorter.
 */
function countWithin(window: number, recent: readonly BlockTime[], totalWeight: number, now: number, since: number) {
  let expected = 0
  let seen = 0
  let until = now
  // Each block was made at its own difficulty; the next one's is nearly the head's.
  let difficulty = recent[0]?.difficulty ?? 0
  for (const block of recent) {
    const from = Math.max(since, block.timestamp)
    expected += (Math.max(0, until - from) * totalWeight) / difficulty
    if (expected >= window || block.timestamp < since) break
    seen++
    until = Math.min(until, block.timestamp)
    difficulty = block.difficulty
  }
  return { expected: Math.min(expected, window), seen }
}
