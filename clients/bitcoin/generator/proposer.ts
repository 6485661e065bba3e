// Chooses which payments the Bitcoin generator sends next. A *draft* is a payment before it is signed, and its *label*
// is its number in the run. A *sequence* is the series of drafts that exercises one type of payment (sequences.ts).
// Pure.
import type { Draft, GeneratorOptions, ProposalRequest, TransactionType } from '../../../api/workload/generator.ts'
import { Chance } from '../../../foundation/math/chance.ts'
import { selectTypes } from '../../generator/options.ts'
import { TypeChoice } from '../../generator/type-choice.ts'
import { type PaymentSequence, PLAIN_TYPE, plainScripts, sequences } from './sequences.ts'

/** Returns why the chain does not take a type now, or undefined if it does. */
type WhyRefused = (type: string) => string | undefined

export class PaymentProposer {
  readonly #types: readonly TransactionType[]
  readonly #whyRefused: WhyRefused
  readonly #choice: TypeChoice
  /**
   * This is the sequence whose drafts did not all fit into the last proposal. `label` is that of the last draft that
   * did.
   */
  #open: { readonly drafts: PaymentSequence; readonly from: number; label: number } | undefined

  constructor(options: GeneratorOptions, whyRefused: WhyRefused) {
    const known = [PLAIN_TYPE, ...sequences.keys()].map(name => ({ name }))
    this.#types = selectTypes(known, options)
    this.#whyRefused = whyRefused
    this.#choice = new TypeChoice(this.#types)
  }

  /** Returns all types, with the reasons for those that are left out at this moment. */
  get types(): TransactionType[] {
    return this.#types.map(({ name }) => ({ name, whyLeftOut: this.#whyLeftOut(name) }))
  }

  noteSuccess(type: string): void {
    this.#choice.noteSuccess(type)
  }

  /** Returns the next drafts. Each new sequence takes one of the idle accounts, so there may be fewer than `count`. */
  propose({ seed, count, firstLabel }: ProposalRequest, idleAccounts: readonly number[]): Draft[] {
    const chance = new Chance(seed)
    const idle = idleAccounts.filter(account => account !== this.#open?.from)
    const drafts: Draft[] = []
    while (drafts.length < count) {
      this.#open ??= this.#beginSequence(chance, idle.shift())
      if (!this.#open) break
      const next = this.#open.drafts.next(this.#open.label)
      if (next.done) {
        this.#open = undefined
        continue
      }
      this.#open.label = firstLabel + drafts.length
      drafts.push({ label: this.#open.label, from: this.#open.from, ...next.value })
    }
    return drafts
  }

  /** Draws a type, and starts its sequence for the account `from`. Returns undefined without an account or a type. */
  #beginSequence(chance: Chance, from: number | undefined) {
    if (from === undefined) return undefined
    const type = this.#choice.next(chance, name => sequences.has(name) && !this.#whyLeftOut(name))
    const makeSequence = type && sequences.get(type)
    if (!makeSequence) return undefined
    const allowed = plainScripts.filter(name => !this.#whyLeftOut(name))
    const scripts = (least: number, most: number) =>
      Array.from({ length: chance.whole(least, most) }, () => chance.pick(allowed))
    return { drafts: makeSequence({ type, chance, scripts }), from, label: 0 }
  }

  /** Returns why the type cannot be sent now, or undefined if it can. */
  #whyLeftOut(type: string): string | undefined {
    const ownReason = (name: string) =>
      this.#types.find(each => each.name === name)?.whyLeftOut ?? this.#whyRefused(name)
    // Most sequences also need plain payments and a script without a time lock, so all types are left out without
    // those.
    const lacksParts = ownReason(PLAIN_TYPE) || plainScripts.every(ownReason)
    const needs = `it needs \`${PLAIN_TYPE}\` and a type of script without a time lock, which the file excludes`
    return ownReason(type) ?? (lacksParts ? needs : undefined)
  }
}
