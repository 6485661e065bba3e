// Draws numbers and items from a seed, so that the same seed always makes the same choices.
import { fastRng, type Rng } from './random.ts'

export class Chance {
  readonly rng: Rng

  constructor(seed: string) {
    this.rng = fastRng(seed)
  }

  /** Returns true with the probability `share`, which is between 0 and 1. */
  is(share: number): boolean {
    return this.rng() < share
  }

  between(low: number, high: number): number {
    return low + this.rng() * (high - low)
  }

  /** Returns a whole number from `low` to `high`, both included. */
  whole(low: number, high: number): number {
    return low + Math.floor(this.rng() * (high - low + 1))
  }

  /**
   * Returns a number between `low` and `high`, with each order of magnitude equally likely. Both ends must be above 0.
   */
  logarithmic(low: number, high: number): number {
    return low * (high / low) ** this.rng()
  }

  /** Returns one of the items, each equally likely. The list should not be empty. */
  pick<T>(items: readonly T[]): T {
    // biome-ignore lint/style/noNonNullAssertion: An item may itself be undefined, which `required` would refuse.
    return items[Math.floor(this.rng() * items.length)]!
  }

  /**
   * Returns the time until the next event of a Poisson process, in the unit of `mean`. It is exponentially distributed.
   */
  wait(mean: number): number {
    return -mean * Math.log(1 - this.rng())
  }
}
