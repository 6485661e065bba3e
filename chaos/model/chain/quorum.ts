// The weights of validators: which sets of them can finalize blocks, and how fast the chain grows without the others.

import type { TestnetFacts } from '../testnet-facts.ts'

/**
 * The longest time that a missing validator costs at its turn to propose. CometBFT waits 3 s for the block and 1 s for
 * further votes.
 */
const MISSED_TURN_MS = 5_000

/**
 * Returns the mean time between blocks while only validators with this share of the weight run. `intervalMs` is the
 * time when all run. If validators make blocks alone or have their own slots, fewer validators make fewer blocks. If
 * they take turns, the next one steps in after a wait. A leader needs no other producer.
 */
export function intervalWith(share: number, intervalMs: number, { blocks }: Pick<TestnetFacts, 'blocks'>): number {
  if (share <= 0) return Number.POSITIVE_INFINITY
  if (blocks === 'leader') return intervalMs
  return blocks === 'turns' ? intervalMs + ((1 - share) / share) * MISSED_TURN_MS : intervalMs / share
}

/** Returns the weight of these nodes together. */
export const sumOfWeights = (nodes: readonly { readonly weight: number }[]): number =>
  nodes.reduce((sum, { weight }) => sum + weight, 0)

/** Returns whether finality needs more weight than the quorum, so that exactly the quorum is not enough. */
const exceedsQuorum = ({ quorum, finality }: Pick<TestnetFacts, 'quorum' | 'finality'>): boolean =>
  finality === 'instant' || quorum.isMajority === true

/** Returns whether validators of this weight can finalize blocks. */
export function hasQuorum(weight: number, total: number, testnet: Pick<TestnetFacts, 'quorum' | 'finality'>): boolean {
  const { numerator, denominator } = testnet.quorum
  const has = weight * denominator
  const needed = total * numerator
  return total > 0 && (exceedsQuorum(testnet) ? has > needed : has >= needed)
}

/**
 * A validator set: positive weights by the name of the node. A validator that is no node of the testnet has its key as
 * its name.
 */
export type Weights = ReadonlyMap<string, number>

/** Returns the validator set that the file gives these nodes. */
export const weightsOf = (nodes: TestnetFacts['nodes']): Weights =>
  new Map(nodes.filter(({ weight }) => weight > 0).map(({ name, weight }) => [name, weight]))

/** Returns the weight of a set, or of those of its validators that are among `names`. */
export function weightIn(weights: Weights, names?: ReadonlySet<string>): number {
  let sum = 0
  for (const [name, weight] of weights) if (!names || names.has(name)) sum += weight
  return sum
}

/**
 * Returns the weight of these nodes as a share of a validator set, from 0 to 1, and whether they can finalize blocks.
 * The default set is that of the testnet's file.
 */
export function votingPower(
  names: ReadonlySet<string>,
  testnet: TestnetFacts,
  weights = weightsOf(testnet.nodes),
): { readonly weight: number; readonly hasQuorum: boolean } {
  const total = weightIn(weights)
  const weight = weightIn(weights, names)
  return { weight: total > 0 ? weight / total : 0, hasQuorum: hasQuorum(weight, total, testnet) }
}

/**
 * Returns whether any two quorums share a validator that is not faulty. With a quorum of 2/3, the faulty validators
 * must have less than a third of the weight. With a majority, they must have none.
 */
export function isSafeWith(
  faulty: ReadonlySet<string>,
  { nodes, quorum }: TestnetFacts,
  weights = weightsOf(nodes),
): boolean {
  const weight = weightIn(weights, faulty)
  if (quorum.isMajority) return weight === 0
  return weight * quorum.denominator < weightIn(weights) * (2 * quorum.numerator - quorum.denominator)
}

/** Returns whether the other validators have the quorum without these nodes. */
export function canSpare(names: Iterable<string>, testnet: TestnetFacts): boolean {
  return votingPower(new Set(testnet.nodes.map(({ name }) => name)).difference(new Set(names)), testnet).hasQuorum
}
