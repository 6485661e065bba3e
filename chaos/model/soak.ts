// The times of a soak test. A soak test is a series of ordinary runs on one testnet, which are called its rounds.

import type { Pace } from './testnet-facts.ts'
import type { Experiment } from './values.ts'

/** A soak test has about this many rounds, so that each kind of fault comes often enough for a trend. */
const USUAL_ROUNDS = 24
/**
 * The bounds on the length of a round. A shorter round would consist mostly of its preparation and its verdict. A
 * longer one takes more memory, and the user waits longer for the next interim verdict.
 */
const ROUND_MS = { least: 15_000, most: 300_000 }
/**
 * A round needs this many blocks to measure the block time of a slow chain. `MAX_OBSERVE_MS` caps that, because
 * `heal.observe` cannot exceed an hour.
 */
const LEAST_ROUND_BLOCKS = 20
const MAX_OBSERVE_MS = 2_400_000

/** When its time is over, a soak test runs up to this many more rounds, until one has a clear result. */
export const CLOSING_ROUNDS = 2
/**
 * A soak test wipes a node only if it is expected to sync the chain again within `expectedMs`. The sync is allowed to
 * take `factor` times as long as expected.
 */
export const SOAK_SYNC = { expectedMs: 300_000, factor: 4 }

/** Returns for how long a round observes the chain after its fault, in milliseconds. */
export function soakRoundMs(soakMs: number, { blockIntervalMs }: Pick<Pace, 'blockIntervalMs'>): number {
  const wantedMs = Math.min(ROUND_MS.most, Math.max(ROUND_MS.least, soakMs / USUAL_ROUNDS))
  return Math.min(MAX_OBSERVE_MS, Math.max(wantedMs, LEAST_ROUND_BLOCKS * blockIntervalMs))
}

/**
 * Returns the longest time that the experiment can take if one run takes `runMs`. Only a soak test takes longer than
 * one run.
 */
export function withSoakMs({ soakMs }: Pick<Experiment, 'soakMs'>, runMs: number, pace: Pace): number {
  if (soakMs === undefined) return runMs
  return soakMs + SOAK_SYNC.factor * SOAK_SYNC.expectedMs + (1 + CLOSING_ROUNDS) * (runMs + soakRoundMs(soakMs, pace))
}
