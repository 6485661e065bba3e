// Compares each whole answer with an earlier one about the same subject, and picks what the record needs to know. Pure.

import type { AnswerCheck, AnswerPair, GivenAnswer, WholeAnswer } from '../../../api/answers.ts'
import { differencesOf, fieldOf, isAllowed } from '../../model/answer-differences.ts'

/** The answers from the start of a run are kept to its end, so that a late change of an old block shows. */
const MAX_CHARS = { earliest: 8 * 1_024 * 1_024, latest: 24 * 1_024 * 1_024 }
/** What an entry takes beside its texts. */
const ENTRY_CHARS = 256
/** The record gets so many examples of a difference in one field between two nodes, and this much text in all. */
const EXAMPLES = { each: 2, chars: 8 * 1_024 * 1_024 }

type Giver = Pick<GivenAnswer, 'node' | 'build' | 'at'>

export class AnswerBook {
  /** For each subject, the first answer of each build to each kind of request. */
  readonly #earliest = new Map<string, GivenAnswer[]>()
  readonly #latest = new Map<string, GivenAnswer[]>()
  readonly #chars = { earliest: 0, latest: 0, allowed: 0, wrong: 0 }
  readonly #examples = new Map<string, number>()

  /** Adds the answers of a node, and returns how they compare with the earlier ones. */
  add(answers: readonly WholeAnswer[], giver: Giver): Pick<AnswerCheck, 'agreed' | 'differed' | 'differences'> {
    const differences: AnswerPair[] = []
    let agreed = 0
    let differed = 0
    for (const { kind, request, json, ...subject } of answers) {
      const second = { kind, request, json, ...giver }
      const first = this.#findEarlier(`${subject.block ?? subject.height} ${subject.name}`, second)
      if (!first) continue
      const found = differencesOf(first, second)
      const wrong = found.filter(difference => !isAllowed(difference, first, second))
      if (wrong.length > 0) differed++
      else agreed++
      const isTelling = wrong.length > 0 || first.build !== second.build
      const fields = (wrong.length > 0 ? wrong : found).map(fieldOf)
      if (isTelling && this.#takesExample(first, second, fields, wrong.length > 0 ? 'wrong' : 'allowed'))
        differences.push({ ...subject, first, second })
    }
    return { agreed, ...(differed > 0 && { differed }), ...(differences.length > 0 && { differences }) }
  }

  /** Returns the earlier answer that is most like this one in its origin, and keeps this one if it is the first of its sort. */
  #findEarlier(subject: string, given: GivenAnswer): GivenAnswer | undefined {
    const known = this.#earliest.get(subject) ?? this.#latest.get(subject) ?? []
    const ofKind = known.filter(({ kind }) => kind === given.kind)
    const twin = ofKind.find(({ build }) => build === given.build)
    if (twin) return twin
    const earlier = ofKind[0] ?? known.find(({ build }) => build === given.build) ?? known[0]
    const isEarly = this.#earliest.has(subject) || (known.length === 0 && this.#chars.earliest < MAX_CHARS.earliest)
    const shelf = isEarly ? this.#earliest : this.#latest
    shelf.set(subject, [...known, given])
    this.#chars[isEarly ? 'earliest' : 'latest'] += sizeOf(given)
    for (const [oldest, all] of this.#latest) {
      if (this.#chars.latest <= MAX_CHARS.latest) break
      this.#latest.delete(oldest)
      for (const dropped of all) this.#chars.latest -= sizeOf(dropped)
    }
    return earlier
  }

  /** Allowed differences have room of their own, so that they cannot crowd out a wrong one. */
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
