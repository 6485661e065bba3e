// Computes whose turn it is to propose in CometBFT. The priorities of one height determine all later turns until the
// set changes. Source: its specification, "Proposer Selection Procedure".
import { required } from '../../foundation/required.ts'

/** A validator with its voting power, and its proposer priority at one height. */
export interface RankedValidator {
  readonly address: string
  readonly power: bigint
  readonly priority: bigint
}

/**
 * Returns the proposer of the first round of the next height, and the priorities of that height. The set must not
 * be empty.
 */
export function nextTurn(set: readonly RankedValidator[]): { proposer: string; set: RankedValidator[] } {
  const total = sum(set.map(({ power }) => power))
  const ranked = set.map(({ priority }) => priority).sort((a, b) => Number(a - b))
  const spread = required(ranked.at(-1), 'the highest priority') - required(ranked[0], 'the lowest priority')
  // The steps are those of the specification. Scale the priorities until their spread is at most twice the total power,
  // center them on zero, and add each validator's power. The highest then proposes, and loses the total power.
  const most = 2n * total
  const scale = spread > most ? (spread + most - 1n) / most : 1n
  const scaled = sum(ranked.map(priority => priority / scale))
  const count = BigInt(set.length)
  // The mean is rounded down, and not towards zero as the division of a bigint would do.
  const mean = (scaled - (((scaled % count) + count) % count)) / count
  const raised = set.map(each => ({ ...each, priority: each.priority / scale - mean + each.power }))
  const first = raised.reduce((best, each) =>
    each.priority > best.priority || (each.priority === best.priority && each.address < best.address) ? each : best,
  )
  first.priority -= total
  return { proposer: first.address, set: raised }
}

const sum = (values: readonly bigint[]): bigint => values.reduce((a, b) => a + b, 0n)
