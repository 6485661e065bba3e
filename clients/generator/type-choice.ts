// Spreads the *drafts* (generated transactions) of a run over the types of transactions that a chain has. Pure.
import type { TransactionType } from '../../api/workload/generator.ts'
import type { Chance } from '../../foundation/math/chance.ts'

/** A type that has not succeeded yet is at first chosen this many times as often as one that has. */
const NEW_TYPE_WEIGHT = 8
/** After this many tries without a success, the preference is halved, so that hopeless types do not use up the run. */
const PATIENCE = 20

/** Chooses the type of the next draft. It prefers those that have not succeeded yet. */
export class TypeChoice {
  readonly #tallies = new Map<string, { tries: number; hasSucceeded: boolean }>()

  /** The types that are left out are never chosen. */
  constructor(types: readonly TransactionType[]) {
    for (const { name, whyLeftOut } of types)
      if (whyLeftOut === undefined) this.#tallies.set(name, { tries: 0, hasSucceeded: false })
  }

  /** Returns one of the types that are possible now, and counts it as tried. Returns undefined if there is none. */
  next(chance: Chance, isPossible: (type: string) => boolean = () => true): string | undefined {
    const candidates = [...this.#tallies]
      .filter(([name]) => isPossible(name))
      .map(([name, tally]) => {
        const preference = tally.hasSucceeded ? 0 : (NEW_TYPE_WEIGHT - 1) / (1 + tally.tries / PATIENCE)
        return { name, tally, weight: 1 + preference }
      })
    let rest = chance.rng() * candidates.reduce((sum, { weight }) => sum + weight, 0)
    for (const { name, tally, weight } of candidates) {
      rest -= weight
      if (rest > 0) continue
      tally.tries++
      return name
    }
    return candidates.at(-1)?.name
  }

  noteSuccess(type: string): void {
    const tally = this.#tallies.get(type)
    if (tally) tally.hasSucceeded = true
  }

  hasSucceeded(type: string): boolean {
    return this.#tallies.get(type)?.hasSucceeded ?? false
  }
}
