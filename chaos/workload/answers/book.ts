// Compares what clients answer about the same subject, such as a block, between nodes and over time, and picks the
// differences that the record needs as examples. It compares the whole JSON of the answers. The survey (survey.ts)
// feeds it. Pure.

import type { AnswerCheck, AnswerPair, CollectedAnswer, GivenAnswer } from '../../../api/observing/answers.ts'
import { differencesOf, fieldOf, isAllowed } from '../../model/chain/answer-differences.ts'

/** The answers from the start of a run are kept to its end, so that a late change of an old block shows. */
const MAX_CHARS = { earliest: 8 * 1_024 * 1_024, latest: 24 * 1_024 * 1_024 }
/** An entry counts as this many characters besides its texts. */
const ENTRY_CHARS = 256
/** The record gets `each` examples of a difference in one field between two nodes, and at most `chars` of text. */
const EXAMPLES = { each: 2, chars: 8 * 1_024 * 1_024 }

/** The node that gave an answer, with its build and the time. */
type Giver = Pick<GivenAnswer, 'node' | 'build' | 'at'>

export class AnswerBook {
  /**
   * For each subject, these two maps hold the first answer of each *build* (version of the client) to each kind of
   * request. `#earliest` is filled first and never emptied. `#latest` takes the rest, and drops its oldest subjects.
   */
  readonly #earliest = new Map<string, GivenAnswer[]>()
  readonly #latest = new Map<string, GivenAnswer[]>()
  readonly #chars = { earliest: 0, latest: 0, allowed: 0, wrong: 0 }
  readonly #examples = new Map<string, number>()

  /** Adds the answers of a node, and returns how they compare with the earlier ones. */
  add(answers: readonly CollectedAnswer[], giver: Giver): Pick<AnswerCheck, 'agreed' | 'differed' | 'differences'> {
    const differences: AnswerPair[] = []
    let agreed = 0
    let differed = 0
    for (const { kind, request, json, scope = '', ...subject } of answers) {
      const second = { kind, request, json, ...giver }
      const earlier = this.#findEarlier(`${scope} ${subject.block ?? subject.height} ${subject.name}`, second)
      const comparisons = earlier.map(first => {
        const found = differencesOf(first, second)
        return { first, found, wrong: found.filter(difference => !isAllowed(difference, first, second)) }
      })
      const failed = comparisons.find(({ wrong }) => wrong.length > 0)
      if (failed) differed++
      else if (earlier.length > 0) agreed++
      // The example is a wrong difference if there is one. Otherwise it is an allowed difference from another build.
      const telling = failed ?? comparisons.find(({ first }) => first.build !== giver.build && first.kind === kind)
      if (!telling) continue
      const fields = (failed?.wrong ?? telling.found).map(fieldOf)
      // Examples are counted for each field. Subjects without a block hash are counted apart, because the judge may
      // dismiss their differences, and the record would then have no example of a real one.
      const sorts = fields.map(field => `${subject.block === undefined} ${field}`)
      if (this.#takesExample(telling.first, second, sorts, failed ? 'wrong' : 'allowed'))
        differences.push({ ...subject, first: telling.first, second })
    }
    return { agreed, ...(differed > 0 && { differed }), ...(differences.length > 0 && { differences }) }
  }

  /**
   * Returns the earlier answer of the same build to the same kind of request. Without one, it keeps this answer and
   * returns all others.
   */
  #findEarlier(subject: string, given: GivenAnswer): readonly GivenAnswer[] {
    const known = this.#earliest.get(subject) ?? this.#latest.get(subject) ?? []
    const alike = known.filter(({ kind, build }) => kind === given.kind && build === given.build)
    if (alike.length > 0) return alike
    const isEarly = this.#earliest.has(subject) || (known.length === 0 && this.#chars.earliest < MAX_CHARS.earliest)
    const shelf = isEarly ? this.#earliest : this.#latest
    shelf.set(subject, [...known, given])
    this.#chars[isEarly ? 'earliest' : 'latest'] += sizeOf(given)
    for (const [oldest, all] of this.#latest) {
      if (this.#chars.latest <= MAX_CHARS.latest) break
      this.#latest.delete(oldest)
      for (const dropped of all) this.#chars.latest -= sizeOf(dropped)
    }
    return known
  }

  /**
   * Returns whether the record gets this difference as an example. Allowed differences have their own room, so that
   * they cannot crowd out a wrong one.
   */
  #takesExample(first: GivenAnswer, second: GivenAnswer, fields: string[], outcome: 'allowed' | 'wrong'): boolean {
    if (this.#chars[outcome] >= EXAMPLES.chars) return false
    const between = outcome === 'wrong' ? `${first.node} ${second.node}` : ''
    const sorts = fields.map(field => `${outcome} ${between} ${first.build} ${second.build} ${second.kind} ${field}`)
    if (sorts.every(sort => (this.#examples.get(sort) ?? 0) >= EXAMPLES.each)) return false
    for (const sort of sorts) this.#examples.set(sort, (this.#examples.get(sort) ?? 0) + 1)
    this.#chars[outcome] += sizeOf(first) + sizeOf(second)
    return true
  }
}

const sizeOf = ({ request, json }: GivenAnswer): number => ENTRY_CHARS + request.length + json.length
