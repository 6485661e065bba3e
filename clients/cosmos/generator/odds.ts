// Learns which ways to fill a field lead to success. Pure.
import { RecentMap } from '../../../foundation/bounded-map.ts'
import type { Chance } from '../../../foundation/math/chance.ts'

const MAX_TALLIES = 50_000
/** An error that names a field counts against its choice as much as a success that did not come. */
const BLAME = 1
/** What is assumed of a choice counts as so many successes. A run has only some dozens of tries for each message. */
const PRIOR = 0.7

/** One of several things that can be chosen, with its weight before anything was learned. */
export interface WeightedOption {
  readonly name: string
  readonly weight: number
}

/** That `name` was chosen in the situation `question`. */
export interface OddsDecision {
  readonly question: string
  readonly name: string
}

/** Returns an item with a probability in proportion to its weight; undefined if none has any. */
export function pickWeighted<T>(chance: Chance, items: readonly T[], weightOf: (item: T) => number): T | undefined {
  const weights = items.map(weightOf)
  let rest = chance.rng() * weights.reduce((sum, weight) => sum + weight, 0)
  return items.find((_, index) => {
    rest -= weights[index] ?? 0
    return rest < 0
  })
}

interface Tally {
  tries: number
  successes: number
  blames: number
}

export class Odds {
  readonly #tallies = new RecentMap<string, Tally>(MAX_TALLIES)

  /**
   * Returns the successes of a decision in proportion to those that any answer to its question would have had. So a message
   * that fails for another reason changes nothing, and what has never worked is still tried, ever more seldom.
   */
  factorOf({ question, name }: OddsDecision): number {
    const all = this.#tallies.get(question)
    const own = this.#tallies.get(`${question} ${name}`)
    if (!all || !own) return 1
    return (own.successes + PRIOR) / ((own.tries * all.successes) / all.tries + own.blames * BLAME + PRIOR)
  }

  triesOf({ question, name }: OddsDecision): number {
    return this.#tallies.get(`${question} ${name}`)?.tries ?? 0
  }

  choose<T extends WeightedOption>(chance: Chance, question: string, alternatives: readonly T[]): T | undefined {
    return pickWeighted(chance, alternatives, ({ name, weight }) => weight * this.factorOf({ question, name }))
  }

  note({ question, name }: OddsDecision, result: 'succeeded' | 'failed' | 'blamed'): void {
    for (const key of [question, `${question} ${name}`]) {
      const tally = this.#tallies.get(key) ?? { tries: 0, successes: 0, blames: 0 }
      tally.tries++
      if (result === 'succeeded') tally.successes++
      if (result === 'blamed') tally.blames++
      this.#tallies.set(key, tally)
    }
  }
}
