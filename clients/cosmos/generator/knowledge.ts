// Stores what the generator has learned from the answers of the chain: known values, examples that worked, hints from
// errors, and the odds of each *source*, which is a way to choose a value. A transaction *shows* the values in its
// response and events, and later drafts refer to them as in `{12.order_id}`. A *slot* is a field with its guessed
// meaning, a *question* names the decision for one field, and a *subject* is an object on the chain, such as an order.
// README.md has more. Pure.
import { RecentMap } from '../../../foundation/bounded-map.ts'
import type { Chance } from '../../../foundation/math/chance.ts'
import { ValuePool } from '../../generator/value-pool.ts'
import type { ChainCall } from './catalog.ts'
import { isFields, type MessageFields } from './codec.ts'
import type { ChainOverview } from './inventions.ts'
import { Odds, type OddsDecision } from './odds.ts'
import type { ProtoSchema } from './schema.ts'
import {
  affinity,
  isMoment,
  isSerial,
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
/** A longer value is not an id, a name or an amount, so it is not kept. */
const MAX_VALUE_CHARS = 256
const MAX_HINTS_PER_ERROR = 8
const MAX_ID_REFERENCES = 10_000
/**
 * Two ids are of one kind if they suit a field about equally well, as `id` and `shop_id` of a new shop do. The worse
 * one must reach this share of the best fit.
 */
const SAME_KIND_SHARE = 0.9
const ABOUT_SIGNER = /unauthori[sz]ed|permission|not (the |an? )?(owner|creator|admin|member)|only the /
const LINKING_WORD = /^(\W*|or|and|an?|the|either|is|are|of|one|in|to|at|least|most|than|between|following|empty)$/

/** The choice of the signer is recorded as if it were a field with this name. */
export const SIGNER = 'the signer'
/** This is the name of the source that picks a signer who has nothing to do with the subject. */
export const ANYBODY = 'anybody'

/** A filling records how one field was filled. */
export interface Filling extends OddsDecision {
  readonly slot?: ValueSlot | undefined
  /** If the filling chose the length of a list, this is the name of that list. */
  readonly list?: string | undefined
  readonly text?: string | undefined
}

/** An attempt is a message or a query whose fields have been filled. */
export interface Attempt {
  readonly call: ChainCall
  readonly signer: number
  readonly at: ChainClock
  readonly fields: MessageFields
  readonly subject?: Subject | undefined
  readonly fillings: readonly Filling[]
}

/** An effect is what the chain made of an attempt that succeeded. */
interface Effect {
  readonly label: number
  /** These are the fields of the attempt after their placeholders were replaced. */
  readonly filled: MessageFields
  /** The values of its response and its events. Their paths are the names under which the draft shows them. */
  readonly shown: readonly SlotValue[]
  readonly undone?: Deed['undone']
}

/** A correction says what to change for a second try of the same message. */
export interface Correction {
  /** The account that the error names, if the signer was wrong. */
  readonly signer?: number | undefined
  /** This maps the question of each amount that may have been wrong to the numbers that the error names. */
  readonly amounts: ReadonlyMap<string, readonly string[]>
  /** This is the question of a number that is to be set to one of its bounds. */
  readonly atBound?: string
  /** These are the questions of the keys that get new words, because the first try has used up the old ones. */
  readonly newKeys?: readonly string[]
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
export function isBlamed({ question, slot, list, text = '' }: Filling, error: string): boolean {
  if (question.endsWith(SIGNER)) return ABOUT_SIGNER.test(error)
  const name = slot?.name ?? list
  if (name === undefined) return false
  // A value of one or two characters is in almost any error by chance, so it must be one of the error's hints.
  if (slot && (text.length > 2 ? error.includes(text) : hintsIn(error).includes(text))) return true
  // An error about a malformed address names neither the field nor its value. It is blamed on each text or account
  // field whose value is neither a placeholder nor a bech32 address.
  if (/bech32|empty address/.test(error))
    return /^(text|account)$/.test(slot?.form ?? '') && !/^\{|1[a-z0-9]{38}/.test(text)
  const said = splitWords(error)
  return wordsOfName(name).every(word => said.includes(word))
}

export class Knowledge {
  readonly odds = new Odds()
  readonly subjects = new Subjects()
  /** These are the values that errors have suggested, by the question of a filling. */
  readonly hints = new ValuePool()
  /** These are the messages that have succeeded, by their type. */
  readonly examples = new ValuePool<MessageFields>()
  readonly #schema: ProtoSchema
  readonly #view: ChainOverview
  readonly #values = new ValuePool()
  /** The names under which each module has shown values. */
  readonly #slots = new Map<string, RecentMap<string, ValueSlot>>()
  /** The names under which the transactions of each module have shown ids. */
  readonly #shownIds = new Map<string, RecentMap<string, ValueSlot>>()
  /** The id that each reference stands for in this run. */
  readonly #referredIds = new RecentMap<string, string>(MAX_ID_REFERENCES)
  /**
   * For each module and number, this has the first id with that number that a transaction has shown under each name.
   */
  readonly #firstIds = new ValuePool<KnownValue>()
  /** The names that the generator has made up for the objects of each module. */
  readonly #chosenKeys = new ValuePool()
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

  /** Draws one of the values that the module has shown under this qualified name. */
  pickValue(module: string, name: string, chance: Chance): string | undefined {
    return this.#values.pick(`${module} ${name}`, chance)
  }

  /** Returns the current value of a type that a query of parameters has shown. */
  parametersOf(typeName: string): MessageFields | undefined {
    return this.#parameters.get(typeName)
  }

  /**
   * Returns the values that an attempt gives to the chain. Before it is carried out, a placeholder counts as its own
   * actual value.
   */
  givenBy({ call, fields, signer }: Attempt, filled = fields): KnownValue[] {
    const actual = new Map(slotValuesOf(this.#schema, call.input.name, filled).map(({ path, text }) => [path, text]))
    return slotValuesOf(this.#schema, call.input.name, fields)
      .map(each => ({ ...each, signer, actual: actual.get(each.path) ?? each.text }))
      .filter(({ text }) => text.length <= MAX_VALUE_CHARS)
  }

  /**
   * Returns whether the slot takes a number, and a transaction has shown an id that suits it. Such a slot gets no
   * guessed ids: a guess such as 3 would name another object when only some of the drafts are replayed.
   */
  hasIdsFor(module: string, slot: ValueSlot): boolean {
    return slot.form === 'integer' && this.#bestIdAffinity(module, slot) >= 0.5
  }

  /**
   * Returns how well a known value suits the slot, from 0 to 1. An id gets 0 in an amount, and wherever another kind of
   * id suits much better. The id of a shop may work by chance as that of an order, but would not in a replay.
   */
  fitOf(module: string, slot: ValueSlot, seen: ValueSlot): number {
    const fit = affinity(slot, seen)
    if (fit === 0 || !isSerial(seen)) return fit
    return slot.form === 'amount' || fit < 0.6 * this.#bestIdAffinity(module, slot) ? 0 : fit
  }

  /**
   * Replaces an id by a reference to the transaction that made its object, such as `{12.order_id}`, and returns any
   * other text as it is. The id may have come from a guess, a simulation, a later step, or an object of another kind
   * with the same number. When `shrink` replays fewer drafts, the object gets another number, and only a reference to
   * its maker still names it.
   */
  referenceToMaker(module: string, slot: ValueSlot, text: string): string {
    if (!this.hasIdsFor(module, slot)) return text
    const id = this.#referredIds.get(text) ?? (slot.isKey ? text : undefined)
    // The text is neither a reference nor in a key, so it may be a count, as in `tickets`.
    if (id === undefined) return text
    const least = SAME_KIND_SHARE * this.#bestIdAffinity(module, slot)
    return this.#firstIds.values(`${module} ${id}`).find(first => affinity(slot, first) >= least)?.text ?? text
  }

  /** Returns how well the best of the ids that the module has shown suits the slot, from 0 to 1. */
  #bestIdAffinity(module: string, slot: ValueSlot): number {
    const shown = [...(this.#shownIds.get(module) ?? [])]
    return Math.max(0, ...shown.map(([, seen]) => affinity(slot, seen)))
  }

  /**
   * Returns whether the message has worked nearly as well for any account as for the accounts that its subject names.
   */
  mayAnybodySend({ name }: ChainCall): boolean {
    return this.odds.factorOf({ question: `${name} ${SIGNER}`, name: ANYBODY }) > 0.6
  }

  /** Learns from a success. Returns the subject that the attempt has made, or else the one that it was about. */
  noteSuccess(attempt: Attempt, effect: Effect): Subject | undefined {
    const { call, signer, at, subject, fields, fillings } = attempt
    const { undone } = effect
    for (const filling of fillings) this.odds.note(filling, 'succeeded')
    const given = this.givenBy(attempt, effect.filled)
    // A response or an event often repeats a field of the message. Such an echo is not a new value.
    const isEcho = (value: SlotValue) => given.some(fact => fact.actual === value.text && namesAgree(fact, value))
    const shown = effect.shown.flatMap(value => (isEcho(value) ? [] : (this.#factOf(attempt, value, effect) ?? [])))
    for (const { text, actual } of shown.filter(isSerial)) this.#referredIds.set(text, actual)
    if (undone !== 'asked') this.examples.add(call.name, fields)
    if (undone === undefined) this.#keepKeys(call.module, given, shown)
    // A height or a time stays with its subject, and is not offered to the whole module. Otherwise a draft about one
    // object would depend on the drafts of another, and `shrink` could not drop those.
    const shared = shown.filter(fact => fact.isKey || !isMoment(fact))
    if (undone === undefined || undone === 'asked') this.#keepValues(call.module, shared)
    return this.subjects.noteDeed({ call, signer, at, subject, given, shown, undone })
  }

  /** Learns from a failure. Returns the correction that the error suggests, if any. */
  noteFailure(attempt: Attempt, error: string): Correction | undefined {
    const { fillings, signer } = attempt
    const blamed = fillings.filter(filling => isBlamed(filling, error))
    for (const filling of fillings) this.odds.note(filling, blamed.includes(filling) ? 'blamed' : 'failed')
    const amounts = (candidates: readonly Filling[]) => candidates.filter(({ slot }) => slot?.form === 'amount')
    // An error such as "the bid is below 50" names no field.
    const suspects = blamed.length > 0 ? blamed : amounts(fillings)
    const hints = hintsIn(error).filter(hint => !fillings.some(({ text }) => text === hint))
    for (const { question } of suspects) for (const hint of hints) this.hints.add(question, hint)
    this.subjects.noteFailure({ ...attempt, subject: attempt.subject, given: this.givenBy(attempt) }, error)

    const wanted = this.#view.lists.account.findIndex((each, index) => index !== signer && error.includes(each))
    if (wanted > 0 && ABOUT_SIGNER.test(error)) return { signer: wanted, amounts: new Map() }
    // Two kinds of errors name no limit of the module: in "pool 7 not found" the number is an id, and "spendable
    // balance 5stake" is about the signer's funds.
    const numbers = /not found|spendable/.test(error) ? [] : hints.filter(hint => /^\d+$/.test(hint))
    const wrong = amounts(suspects)
    if (numbers.length === 0 || wrong.length === 0) return undefined
    return { amounts: new Map(wrong.map(({ question }) => [question, numbers])) }
  }

  /**
   * Keeps the messages within the answer to a query of parameters. A proposal starts from them, and changes a few
   * fields.
   */
  noteParameters(typeName: string, answer: MessageFields): void {
    this.#parameters.set(typeName, answer)
    for (const field of this.#schema.shapes.get(typeName)?.fields ?? []) {
      const inner = answer[field.name]
      if (field.typeName && isFields(inner)) this.noteParameters(field.typeName, inner)
    }
  }

  /** Returns how later drafts write a value that was shown, or undefined if they should not use it. */
  #factOf({ call, signer }: Attempt, value: SlotValue, { label, undone }: Effect): KnownValue | undefined {
    const { text: actual, form, isKey, path } = value
    const literal = { ...value, actual, signer }
    // An answer has a zero for each number that is not set.
    if ((actual === '0' && !isKey) || actual.length > MAX_VALUE_CHARS) return undefined
    const placeholder = this.#placeholders.get(actual)
    if (placeholder) return placeholder === '{account.0}' ? undefined : { ...literal, text: placeholder }
    // A query may list anybody's address, and only those of the generator may be paid.
    if (undone === 'asked' && actual.includes(`${this.#view.prefix}1`) && form !== 'denom') return undefined
    // A literal is better than a reference, because shrinking can then drop the draft that showed the value.
    if (!this.#mayShift(call.module, value)) return literal
    const reference = { ...literal, text: `{${label}.${path}}` }
    if (undone !== 'asked') return reference
    // The value is from a query. If a transaction has made the object that it identifies, that one is referred to.
    const maker = isKey ? this.subjects.identifiedBy(call.module, literal) : undefined
    const made = maker?.ownKeys.find(key => key.actual === actual)
    if (made) return { ...literal, text: made.text }
    if (this.hasIdsFor(call.module, value)) return undefined
    // No message is known to make such objects, so the genesis or the end of a block has made them. A reference into a
    // list, such as `pools.2.id`, is not used, because the list may have another order in a replay.
    const isListed = /\.\d+(\.|$)/.test(path)
    if (isListed) return isMoment(value) ? undefined : literal
    return isSerial(value) || isMoment(value) ? reference : literal
  }

  /** Returns whether the value may be different on a new chain that gets only some of the drafts. */
  #mayShift(module: string, value: SlotValue): boolean {
    const { form, isKey, text } = value
    if (this.#chosenKeys.values(module).includes(text)) return false
    // The denomination of a pool's shares has the number of that pool.
    if (form === 'denom') return /\d/.test(text) && !this.#view.holdings[0]?.some(({ denom }) => denom === text)
    return isKey || isMoment(value) || form === 'account' || form === 'bytes'
  }

  /** Keeps the keys that a message in a block was given, and the kinds of ids that it showed. */
  #keepKeys(module: string, given: readonly KnownValue[], shown: readonly KnownValue[]): void {
    const keys = given.filter(({ isKey }) => isKey)
    this.#keepValues(module, keys)
    for (const key of keys) if (key.text === key.actual && !isSerial(key)) this.#chosenKeys.add(module, key.text)
    const ids = this.#shownIds.getOrInsertComputed(module, () => new RecentMap(MAX_NAMES_PER_MODULE))
    for (const fact of shown.filter(isSerial)) {
      const name = qualifiedName(fact)
      const number = `${module} ${fact.actual}`
      ids.set(name, fact)
      if (!this.#firstIds.values(number).some(first => qualifiedName(first) === name)) this.#firstIds.add(number, fact)
    }
  }

  /** Stores the values, so that any later message of the module can use them. */
  #keepValues(module: string, facts: readonly KnownValue[]): void {
    const slots = this.#slots.getOrInsertComputed(module, () => new RecentMap(MAX_NAMES_PER_MODULE))
    for (const fact of facts) {
      slots.set(qualifiedName(fact), fact)
      this.#values.add(`${module} ${qualifiedName(fact)}`, fact.text)
    }
  }
}
