// Random choices of everyday kinds, from a seed.
import { fastRng, type Rng } from './random.ts'

export class Chance {
  readonly rng: Rng

  constructor(seed: string) {
    this.rng = fastRng(seed)
  }

  /** True with this probability. */
  is(share: number): boolean {
    return this.rng() < share
  }

  between(low: number, high: number): number {
    return low + this.rng() * (high - low)
  }

  /** A whole number, both ends included. */
  whole(low: number, high: number): number {
    return low + Math.floor(this.rng() * (high - low + 1))
  }

  /** Each order of magnitude between the ends is equally likely. Both must be above 0. */
  logarithmic(low: number, high: number): number {
    return low * (high / low) ** this.rng()
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.rng() * items.length)]!
  }

  /** Exponentially distributed: the time to the next of independent events. */
  wait(mean: number): number {
    return -mean * Math.log(1 - this.rng())
  }
}
