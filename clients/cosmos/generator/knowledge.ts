// What the generator has learned from the answers of the chain. Pure.
import { RecentMap } from '../../../foundation/bounded-map.ts'
import type { Chance } from '../../../foundation/chance.ts'
import { ValuePool } from '../../generator/value-pool.ts'
import type { ChainCall } from './catalog.ts'
import { isFields, type MessageFields } from './codec.ts'
import type { ChainOverview } from './inventions.ts'
import { Odds, type OddsDecision } from './odds.ts'
import type { ProtoSchema } from './schema.ts'
import {
  namesAgree,
  qualifiedName,
  type SlotValue,
  slotValuesOf,
  splitWords,
  type ValueSlot,
  wordsOfName,
} from './slots.ts'
import { type ChainClock, type Deed, type KnownValue, type Subject, Subjects } from './subjects.ts'

const MAX_NAMES_PER_MODULE = 96
const MAX_ALIASES = 10_000
/** A longer value is no id, name or amount. */
const MAX_VALUE_CHARS = 256
const MAX_HINTS_PER_ERROR = 8
const LINKING_WORD = /^(\W*|or|and|an?|the|either|is|are|of|one|in|to|at|least|most|than|between|following|empty)$/

/** How a field was filled. */
export interface Filling extends OddsDecision {
  readonly slot?: ValueSlot | undefined
  /** The name of the list whose length it is. */
  readonly list?: string | undefined
  readonly text?: string | undefined
}

/** A message or a query as it was made. */
export interface Attempt {
  readonly call: ChainCall
  readonly signer: number
  readonly at: ChainClock
  readonly fields: MessageFields
  readonly subject?: Subject | undefined
  readonly fillings: readonly Filling[]
}

/** What the chain made of an attempt that went through. */
interface Effect {
  readonly label: number
  /** The fields of the attempt without placeholders. */
  readonly filled: MessageFields
  /** The values of its response and its events. Their paths are the names under which the draft shows them. */
  readonly shown: readonly SlotValue[]
  readonly undone?: Deed['undone']
}

/** Returns the numbers, denominations and listed words of an error, which often say what would have been right. */
function hintsIn(error: string): string[] {
  const numbers = error.matchAll(/(?<![\w.])(\d+(?:\.\d+)?)([a-z][\w/]{2,})?/g).flatMap(([, ...parts]) => parts)
  const quoted = error.matchAll(/["'`]([\w./-]{1,64})["'`]/g).map(([, word]) => word)
  const [, list = ''] =
    /(?:one of|expected|must be|allowed|supported|want)\b[: ]*([^;]*?)(?:[,;]? got\b|: |$)/.exec(error) ?? []
  const listed = list.split(/[^\w./-]+/).filter(word => !LINKING_WORD.test(word))
  return [...new Set([...numbers, ...quoted, ...listed])]
    .filter(hint => hint !== undefined)
    .slice(0, MAX_HINTS_PER_ERROR)
}

/** Returns whether an error names the field or its value. */
function isBlamed({ slot, list, text = '' }: Filling, error: string): boolean {
  const name = slot?.name ?? list
  if (name === undefined) return false
  if (slot && (text.length > 2 ? error.includes(text) : hintsIn(error).includes(text))) return true
  // This error names neither.
  if (/bech32|empty address/.test(error))
    return /^(text|account)$/.test(slot?.form ?? '') && !/^\{|1[a-z0-9]{38}/.test(text)
  const said = splitWords(error)
  return wordsOfName(name).every(word => said.includes(word))
}

export class Knowledge {
  readonly odds = new Odds()
  readonly subjects = new Subjects()
  /** What errors have suggested, by the question of a filling. */
  readonly hints = new ValuePool()
  /** The messages that went through, by their type. */
  readonly examples = new ValuePool<MessageFields>()
  readonly #schema: ProtoSchema
  readonly #view: ChainOverview
  readonly #values = new ValuePool()
  /** The names under which each module has shown values. */
  readonly #slots = new Map<string, RecentMap<string, ValueSlot>>()
  /** The placeholders of ids, by their module and value, so that an id which a query repeats is still right on a new chain. */
  readonly #aliases = new RecentMap<string, string>(MAX_ALIASES)
  readonly #placeholders: ReadonlyMap<string, string>
  /** The parameters of the modules, by their type. */
  readonly #parameters = new Map<string, MessageFields>()

  constructor(schema: ProtoSchema, view: ChainOverview) {
    this.#schema = schema
    this.#view = view
    const lists = Object.entries(view.lists)
    this.#placeholders = new Map(lists.flatMap(([list, all]) => all.map((each, index) => [each, `{${list}.${index}}`])))
  }

  /** Returns the slots in which the module has shown values, by their qualified names. */
  slotsOf(module: string): Iterable<[string, ValueSlot]> {
    return this.#slots.get(module) ?? []
  }

  pickValue(module: string, name: string, chance: Chance): string | undefined {
    return this.#values.pick(`${module} ${name}`, chance)
  }

  /** Returns the current value of a type that a query of parameters has shown. */
  parametersOf(typeName: string): MessageFields | undefined {
    return this.#parameters.get(typeName)
  }

  /** Returns the values of an attempt as facts. Before it is carried out, their placeholders stand for themselves. */
  givenBy({ call, fields }: Attempt, filled = fields): KnownValue[] {
    const actual = new Map(slotValuesOf(this.#schema, call.input.name, filled).map(({ path, text }) => [path, text]))
    return slotValuesOf(this.#schema, call.input.name, fields)
      .map(each => ({ ...each, actual: actual.get(each.path) ?? each.text }))
      .filter(({ text }) => text.length <= MAX_VALUE_CHARS)
  }

  noteSuccess(attempt: Attempt, effect: Effect): void {
    const { call, signer, at, subject, fields, fillings } = attempt
    const { undone } = effect
    for (const filling of fillings) this.odds.note(filling, 'succeeded')
    const given = this.givenBy(attempt, effect.filled)
    const isEcho = (value: SlotValue) => given.some(fact => fact.actual === value.text && namesAgree(fact, value))
    const shown = effect.shown.flatMap(value => (isEcho(value) ? [] : this.#factOf(call, value, effect)))
    if (undone !== 'asked') this.examples.add(call.name, fields)
    if (undone === undefined)
      this.#keepValues(
        call.module,
        given.filter(({ isKey }) => isKey),
      )
    if (undone === undefined || undone === 'asked') this.#keepValues(call.module, shown)
    this.subjects.noteDeed({ call, signer, at, subject, given, shown, undone })
  }

  noteFailure(attempt: Attempt, error: string): void {
    const { fillings } = attempt
    const blamed = fillings.filter(filling => isBlamed(filling, error))
    for (const filling of fillings) this.odds.note(filling, blamed.includes(filling) ? 'blamed' : 'failed')
    // An error such as "the bid is below 50" names no field.
    const suspects = blamed.length > 0 ? blamed : fillings.filter(({ slot }) => slot?.form === 'amount')
    const hints = hintsIn(error).filter(hint => !fillings.some(({ text }) => text === hint))
    for (const { question } of suspects) for (const hint of hints) this.hints.add(question, hint)
    this.subjects.noteFailure({ ...attempt, subject: attempt.subject, given: this.givenBy(attempt) }, error)
  }

  /** Keeps the messages within the answer to a query of parameters. A proposal changes few of their fields. */
  noteParameters(typeName: string, answer: MessageFields): void {
    this.#parameters.set(typeName, answer)
    for (const field of this.#schema.shapes.get(typeName)?.fields ?? []) {
      const inner = answer[field.name]
      if (field.typeName && isFields(inner)) this.noteParameters(field.typeName, inner)
    }
  }

  #factOf({ module }: ChainCall, value: SlotValue, { label, undone }: Effect): KnownValue[] {
    const { text: actual, form, isKey, path } = value
    // An answer has a zero for each number that is not set.
    if (actual === '0' && !isKey) return []
    const placeholder = this.#placeholders.get(actual)
    if (placeholder) return placeholder === '{account.0}' ? [] : [{ ...value, actual, text: placeholder }]
    // A query may list anybody's address, and only those of the generator may be paid.
    const isForeign = undone === 'asked' && actual.includes(`${this.#view.prefix}1`) && form !== 'denom'
    if (isForeign || actual.length > MAX_VALUE_CHARS) return []
    const alias = `${module} ${actual}`
    if (undone) return [{ ...value, actual, text: (undone === 'asked' && isKey && this.#aliases.get(alias)) || actual }]
    // An amount is written out, so that shrinking can drop the transaction that showed it.
    const text = form === 'amount' || (form === 'denom' && !isKey) ? actual : `{${label}.${path}}`
    if (isKey) this.#aliases.set(alias, text)
    return [{ ...value, actual, text }]
  }

  #keepValues(module: string, facts: readonly KnownValue[]): void {
    const slots = this.#slots.getOrInsertComputed(module, () => new RecentMap(MAX_NAMES_PER_MODULE))
    for (const fact of facts) {
      slots.set(qualifiedName(fact), fact)
      this.#values.add(`${module} ${qualifiedName(fact)}`, fact.text)
    }
  }
}
