// Learns which ways to fill a field lead to success. A *question* names a decision, such as a field of a message type,
// and a *name* is one answer to it. Pure.
import { RecentMap } from '../../../foundation/bounded-map.ts'
import type { Chance } from '../../../foundation/math/chance.ts'

const MAX_TALLIES = 50_000
/** An error that names a field counts against the choice for that field as much as this many missing successes. */
const BLAME = 1
/**
 * The initial weight of a choice counts as this many successes. A run has only some dozens of tries for each message.
 */
const PRIOR = 0.7

/**
 * An option is one of several things that can be chosen. It has the weight that applies before anything was learned.
 */
export interface WeightedOption {
  readonly name: string
  readonly weight: number
}

/** Records that the option `name` was chosen for `question`. */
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
   * Returns the factor for an option's weight: its successes divided by those that an average answer to the question
   * would have had in as many tries. So if a message fails whatever this field is, the factor stays 1, unless errors
   * blame the field. An option that has never worked is still tried, but less and less often.
   */
  factorOf({ question, name }: OddsDecision): number {
    const ofQuestion = this.#tallies.get(question)
    const ofOption = this.#tallies.get(`${question} ${name}`)
    if (!ofQuestion || !ofOption) return 1
    return (
      (ofOption.successes + PRIOR) /
      ((ofOption.tries * ofQuestion.successes) / ofQuestion.tries + ofOption.blames * BLAME + PRIOR)
    )
  }

  triesOf({ question, name }: OddsDecision): number {
    return this.#tallies.get(`${question} ${name}`)?.tries ?? 0
  }

  /**
   * Draws one of the alternatives by its initial weight times its learned factor. Returns undefined if none has any
   * weight.
   */
  choose<T extends WeightedOption>(chance: Chance, question: string, alternatives: readonly T[]): T | undefined {
    return pickWeighted(chance, alternatives, ({ name, weight }) => weight * this.factorOf({ question, name }))
  }

  /** Counts the result of one try. `blamed` is a failure whose error names the field that the decision was about. */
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
