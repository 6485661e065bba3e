// Fills the fields of one generated message or query. For each field it lists the possible *sources* of a value, such
// as a made-up word or an id that the chain has shown in a response or an event, and draws one by the odds that were
// learned. Each such decision is a *question*, named by the message type and the field. A *slot* is a field with its
// guessed meaning, and a *subject* is the object on the chain that the message is about, such as an order. README.md
// has more. Pure.
import type { DraftValue, GeneratorOptions } from '../../../api/workload/generator.ts'
import type { Chance } from '../../../foundation/math/chance.ts'
import { configuredValues } from '../../generator/options.ts'
import { type Catalog, type ChainCall, MAX_FIELD_DEPTH, typesOfAny } from './catalog.ts'
import { asItems, isFields, isTyped, type MessageFields, textAt } from './codec.ts'
import {
  anyAccount,
  boundsOf,
  type ChainOverview,
  inventionsFor,
  limitedTo,
  newWord,
  source,
  type ValueSource,
} from './inventions.ts'
import { ANYBODY, type Attempt, type Correction, type Filling, type Knowledge, SIGNER } from './knowledge.ts'
import { ANY, type ProtoField, type ProtoShape } from './schema.ts'
import {
  atTopOf,
  isCoin,
  isMoment,
  isNested,
  isSerial,
  namesSpan,
  type Surroundings,
  slotOf,
  type ValueSlot,
  within,
} from './slots.ts'
import type { ChainClock, KnownValue, Subject } from './subjects.ts'

const MAX_FILLINGS = 300
/**
 * A value of an enum or a flag that was never tried weighs this many times more. The first objects get many later
 * messages, so they should differ from each other.
 */
const UNTRIED_FACTOR = 10
/**
 * These are the probabilities that a field keeps the value that it has in the example. The one for a module's
 * parameters is higher, so that a governance proposal changes only one or two of a dozen.
 */
const KEPT_SHARE = { ofExample: 0.7, ofParameters: 0.85 }
/**
 * These parameters never change. With other values, validators would lose their seats, or votes and transfers would
 * stop.
 */
const PINNED =
  /^(max_validators|bond_denom|(min_)?signed_\w*window|default_send_enabled|\w*voting_period|quorum|\w*threshold|tx_\w+|sig_\w+|max_memo_characters)$/

export interface FillerParts {
  readonly catalog: Catalog
  readonly knowledge: Knowledge
  readonly view: ChainOverview
  readonly options: GeneratorOptions
}

export interface FillRequest {
  readonly at: ChainClock
  readonly call: ChainCall
  readonly subject?: Subject | undefined
  readonly signer?: number | undefined
  /** This is an earlier message of the same type, most of whose fields are kept. */
  readonly example?: MessageFields | undefined
  /** With a correction, only the fields that it names differ from the example. */
  readonly correction?: Correction | undefined
}

/** A position says where the filler is within the message. */
interface Position extends Surroundings {
  /** The path of the enclosing fields, in which each name is followed by a dot. */
  readonly prefix: string
  readonly depth: number
  readonly siblings: number
  readonly isParameter?: boolean
}

/**
 * A model is the value of the same field in an example. It is undefined without an example, and its `value` is
 * undefined if the example lacks the field.
 */
type Model = { readonly value: DraftValue | undefined } | undefined

/**
 * Returns the number plus or minus 1, a fraction of it, or its double. Returns undefined if the text is not a whole
 * number.
 */
function near(text: string, chance: Chance): string | undefined {
  if (!/^\d+$/.test(text)) return undefined
  const value = BigInt(text)
  const below = [value - 1n, value / 2n, value / 10n, (value * 9n) / 10n].filter(each => each > 0n)
  return String(chance.pick([value + 1n, value + 1n, value * 2n, ...below]))
}

/** Returns the number multiplied or divided by a small factor, or undefined if the text is no whole number. */
function multiple(text: string, chance: Chance): string | undefined {
  if (!/^\d+$/.test(text)) return undefined
  const value = BigInt(text)
  const factor = chance.pick([2n, 3n, 4n, 10n, 20n])
  return String(chance.is(0.65) ? value * factor : value / factor)
}

const refersToDraft = (value: DraftValue | undefined): boolean => typeof value === 'string' && /\{\d/.test(value)

/** Sorts coins and removes repeated denominations, as the SDK demands of a list of coins. */
const asCoins = (coins: readonly DraftValue[]): DraftValue[] =>
  [...new Map(coins.map(coin => [textAt(coin, 'denom'), coin]))]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, coin]) => coin)

/**
 * A *hint* is a value that an error has named. It is tried in a field only if it matches the pattern of the field's
 * form.
 */
const HINT_FORMS: Partial<Record<ValueSlot['form'], RegExp>> = {
  amount: /^\d+$/,
  integer: /^\d+$/,
  decimal: /^\d+(\.\d+)?$/,
  denom: /^[a-z]/,
  text: /./,
}

const isChoice = (slot: ValueSlot | undefined): boolean => slot?.form === 'enum' || slot?.form === 'flag'

/** Returns whether the source makes a value that cannot be mistaken for the id of a real object. */
const isNoId = ({ name }: ValueSource): boolean => ['zero', 'huge', 'nothing'].includes(name)

/** Fills the fields of the requested call, and returns them with a list of the decisions that were made. */
export const fillCall = (parts: FillerParts, chance: Chance, request: FillRequest): Attempt =>
  new FieldFiller(parts, chance, request).fill()

class FieldFiller {
  readonly #parts: FillerParts
  readonly #chance: Chance
  readonly #request: FillRequest
  readonly #fillings: Filling[] = []
  /**
   * This maps each question to the source that was chosen. All items of a list use one source, so that the result can
   * be credited to it.
   */
  readonly #decided = new Map<string, string>()
  readonly #signer: number
  #denom: string

  constructor(parts: FillerParts, chance: Chance, request: FillRequest) {
    this.#parts = parts
    this.#chance = chance
    this.#request = request
    this.#denom = parts.view.denom
    this.#signer = request.signer ?? this.#chooseSigner()
  }

  fill(): Attempt {
    const { call, at, subject, example } = this.#request
    const position = { ...atTopOf(call.input.name), prefix: '', depth: 0, siblings: 1 }
    const fields = this.#fillMessage(call.input, position, example)
    return { call, at, subject, signer: this.#signer, fields, fillings: this.#fillings }
  }

  /**
   * Returns the index of the account that signs: any account, the maker of the subject, or one that the subject names.
   */
  #chooseSigner(): number {
    const { call, subject } = this.#request
    const ownField = this.#parts.catalog.messages.get(call.name)?.signers[0]
    const chance = this.#chance
    const named = [...(subject?.facts ?? [])].flatMap(([name, facts]) => {
      const own = facts.flatMap(({ text }) => /^\{(?:account|operator)\.(\d+)\}$/.exec(text)?.[1] ?? [])
      const pick = () => (chance.is(0.75) ? own.at(-1) : chance.pick(own))
      return own.length > 0 ? source(`its ${name}`, name === ownField ? 2 : 0.3, pick) : []
    })
    const ofSubject = ({ owner }: Subject) => [source('its maker', 0.6, () => owner), ...limitedTo(2.6, named)]
    const sources = [
      source(ANYBODY, 0.8, () => anyAccount(chance)),
      // The subjects of other modules weigh less, because they would let a few accounts sign most transactions.
      ...(subject
        ? limitedTo(subject.module === call.module ? Number.POSITIVE_INFINITY : 0.8, ofSubject(subject))
        : []),
    ]
    return Number(this.#decide(SIGNER, sources))
  }

  /** Draws one of the sources for the decision at `place`, records the choice, and returns the source's value. */
  #decide(
    place: string,
    sources: readonly ValueSource[],
    about: Pick<Filling, 'slot' | 'list'> = {},
  ): DraftValue | undefined {
    const { knowledge } = this.#parts
    const question = `${this.#request.call.name} ${place}`
    // Each value of an enum is a source of its own, so an earlier choice is not repeated.
    const earlier = isChoice(about.slot) ? undefined : this.#decided.get(question)
    const chosen =
      sources.find(({ name }) => name === earlier) ?? knowledge.odds.choose(this.#chance, question, sources)
    if (!chosen) return undefined
    const value = this.#withMaker(about.slot, chosen.make())
    this.#decided.set(question, chosen.name)
    this.#fillings.push({
      question,
      name: chosen.name,
      ...about,
      text: value === undefined ? undefined : String(value),
    })
    return value
  }

  /** Replaces an id by a reference to the draft that made its object, and returns any other value as it is. */
  #withMaker(slot: ValueSlot | undefined, value: DraftValue | undefined): DraftValue | undefined {
    if (!slot || typeof value !== 'string') return value
    return this.#parts.knowledge.referenceToMaker(this.#request.call.module, slot, value)
  }

  /** Returns values for the fields of a message, which may be nested in another. */
  #fillMessage(shape: ProtoShape, position: Position, example: MessageFields | undefined): MessageFields {
    const message = this.#parts.catalog.messages.get(shape.name)
    const fields: Record<string, DraftValue> = {}
    for (const field of this.#chooseFields(shape, position, example)) {
      const signerPath = message?.signers.find(path => path.split('.')[0] === field.name)
      const value = this.#fillField(shape, field, position, example && { value: example[field.name] })
      const signed =
        signerPath === undefined ? value : this.#withSigner(shape, signerPath, value, message?.needsProposal)
      if (signed !== undefined) fields[field.name] = signed
    }
    return fields
  }

  /** Returns the fields of a message, with only one member of each `oneof`. */
  #chooseFields(shape: ProtoShape, { prefix }: Position, example: MessageFields | undefined): ProtoField[] {
    const groups = Map.groupBy(shape.fields, ({ oneof, name }) => oneof ?? name)
    return [...groups].flatMap(([group, members]) => {
      if (members.length === 1) return members
      const names = members.map(({ name }) => source(name, example?.[name] === undefined ? 1 : 5, () => name))
      const chosen = this.#decide(`${prefix}choice ${group}`, names)
      return members.filter(({ name }) => name === chosen)
    })
  }

  /** Returns the value for the first field of `path`, with the signer's address written at the end of the path. */
  #withSigner(
    shape: ProtoShape,
    path: string,
    value: DraftValue | undefined,
    isProposed = false,
  ): DraftValue | undefined {
    const [name, ...rest] = path.split('.')
    const field = shape.fields.find(each => each.name === name)
    if (!field) return value
    const inner = this.#parts.catalog.schema.shapes.get(field.typeName ?? '')
    const [first] = asItems(value)
    const others = isFields(first) ? first : {}
    const list = slotOf(shape, field, { context: [] }).form === 'validator' ? 'operator' : 'account'
    const address = (isProposed && this.#parts.view.modules.get('gov')) || `{${list}.${this.#signer}}`
    const [next = ''] = rest
    const signed = inner
      ? { ...others, [next]: this.#withSigner(inner, rest.join('.'), others[next]) ?? null }
      : address
    return field.isRepeated ? [signed] : signed
  }

  /** Returns the value or the list for a field, or undefined to leave the field out. */
  #fillField(shape: ProtoShape, field: ProtoField, position: Position, model: Model): DraftValue | undefined {
    const { catalog, options } = this.#parts
    const path = position.prefix + field.name
    if (catalog.messages.get(shape.name)?.signers.includes(field.name)) return undefined
    const fileValues = configuredValues(options, this.#request.call.name, path)
    if (fileValues) return this.#chance.pick(fileValues)
    if (position.isParameter && PINNED.test(field.name)) return model?.value
    // A generated proposal gets no messages of its own, because a chain that demands no quorum might pass it, and
    // execute them. Only the proposals of proposals.ts have messages, and the file must ask for those.
    if (shape.name.startsWith('cosmos.gov.') && field.name === 'messages') return undefined
    if (position.depth >= MAX_FIELD_DEPTH || this.#fillings.length >= MAX_FILLINGS) return undefined
    if (!field.isRepeated) return this.#fillItem(shape, field, position, model)
    const models = asItems(model?.value)
    const length = model && this.#keepsExample(position) ? models.length : this.#chooseLength(field, path)
    const items = Array.from({ length }, (_, index) => {
      const value = models[index]
      return this.#fillItem(
        shape,
        field,
        { ...position, siblings: length },
        value === undefined ? undefined : { value },
      )
    }).filter(item => item !== undefined)
    if (items.length === 0) return undefined
    return isCoin(field.typeName) ? asCoins(items) : items
  }

  /** Draws whether a field keeps the value that it has in the example. */
  #keepsExample({ isParameter }: Position): boolean {
    if (this.#request.correction) return true
    return this.#chance.is(isParameter ? KEPT_SHARE.ofParameters : KEPT_SHARE.ofExample)
  }

  #chooseLength({ name, typeName }: ProtoField, path: string): number {
    const more = isCoin(typeName) ? 0.1 : 1
    const lengths = [
      source('none', 0.03 + 0.05 * more, () => 0),
      source('one', 0.7, () => 1),
      source('two', 0.6 * more, () => 2),
      source('several', 0.8 * more, () => this.#chance.whole(3, 5)),
      source('many', 0.1 * more, () => this.#chance.pick([10, 20])),
    ]
    return Number(this.#decide(`${path} length`, lengths, { list: name }))
  }

  /** Returns the value of a single field, or one item of a list. */
  #fillItem(shape: ProtoShape, field: ProtoField, position: Position, model: Model): DraftValue | undefined {
    if (isNested(field)) return this.#fillNested(field, position, model)
    const slot = slotOf(shape, field, position)
    const path = position.prefix + field.name
    const { call, correction } = this.#request
    const question = `${call.name} ${path}`
    const corrected = correction?.amounts.get(question)
    if (corrected) return this.#decide(path, this.#corrections(corrected), { slot })
    if (correction?.atBound === question) return this.#decide(path, boundsOf(field), { slot })
    if (correction?.newKeys?.includes(question)) return this.#decide(path, [newWord(this.#chance)], { slot })
    // An id in the example, or a reference to one of its drafts, belongs to another subject, so it is chosen anew. An
    // enum or a flag is chosen anew half of the time. A correction and the parameters of a module are exempt from both.
    const isId = slot.isKey || this.#parts.knowledge.hasIdsFor(call.module, slot)
    const isForeign = !correction && !position.isParameter && (isId || refersToDraft(model?.value))
    const isVaried = !correction && !position.isParameter && isChoice(slot) && this.#chance.is(0.5)
    const isKept = model && !isForeign && !isVaried && this.#keepsExample(position)
    const value = isKept
      ? this.#withMaker(slot, model.value)
      : this.#decide(path, this.#sources(field, slot, position), { slot })
    if (slot.form === 'denom' && typeof value === 'string') this.#denom = value
    return value
  }

  /**
   * Returns the sources for an amount whose limits an error has named, such as all that is left. Modules tend to get
   * amounts at and near a limit wrong.
   */
  #corrections(limits: readonly string[]): ValueSource[] {
    const chance = this.#chance
    return [
      source('the limit', 1, () => chance.pick(limits)),
      source('near the limit', 1, () => near(chance.pick(limits), chance)),
    ]
  }

  /** Returns a nested message, or undefined to leave it out. In a proposal, it starts from the current parameters. */
  #fillNested(field: ProtoField, position: Position, model: Model): DraftValue | undefined {
    const { catalog, knowledge } = this.#parts
    const path = position.prefix + field.name
    const { typeName = '' } = field
    const isProposed = catalog.messages.get(this.#request.call.name)?.needsProposal
    const parameters = isProposed && position.depth === 0 ? knowledge.parametersOf(typeName) : undefined
    const example = parameters ?? model?.value
    const declaredType = isFields(example) ? typeName : undefined
    const keptType = isTyped(example) ? example['@type'] : declaredType
    const isKept = parameters !== undefined || (model !== undefined && this.#keepsExample(position))
    const type = isKept ? keptType : this.#chooseType(field, path)
    const shape = catalog.schema.shapes.get(String(type))
    if (!shape) return undefined
    const inner = {
      ...within(position, field),
      prefix: `${path}.`,
      depth: position.depth + 1,
      siblings: position.siblings,
      isParameter: position.isParameter === true || parameters !== undefined,
    }
    const fields = this.#fillMessage(shape, inner, type === keptType && isFields(example) ? example : undefined)
    return typeName === ANY ? { '@type': shape.name, ...fields } : fields
  }

  /** Returns the type of a nested message, or undefined to leave it out. */
  #chooseType(field: ProtoField, path: string): DraftValue | undefined {
    const { typeName = '', isRequired, isRepeated, isDeprecated } = field
    const types = typeName === ANY ? typesOfAny(this.#parts.catalog, field) : [typeName]
    const isSeldomGiven = isDeprecated || typeName.endsWith('.PageRequest')
    const usualAbsence = isRequired || isRepeated ? 0 : 0.1
    const absence = isSeldomGiven ? 8 : usualAbsence
    const sources = types.map(type => source(type, 1 / types.length, () => type))
    return this.#decide(`${path} type`, [...sources, source('nothing', absence, () => undefined)])
  }

  /**
   * Returns all sources for a simple field: made-up values, known values, hints, and earlier fields of this message.
   */
  #sources(field: ProtoField, slot: ValueSlot, { siblings, prefix }: Position): ValueSource[] {
    const { catalog, view, knowledge } = this.#parts
    const chance = this.#chance
    const enumNames = [...(catalog.schema.enums.get(field.typeName ?? '')?.keys() ?? [])]
    const occasion = { chance, view, slot, field, siblings, enumNames, signer: this.#signer, denom: this.#denom }
    const { name, module } = this.#request.call
    const question = `${name} ${prefix}${field.name}`
    // An enum takes no known values, because the names of one enum mean nothing in another.
    if (isChoice(slot))
      return inventionsFor(occasion).map(each => {
        const isUntried = knowledge.odds.triesOf({ question, name: each.name }) === 0
        return isUntried ? { ...each, weight: UNTRIED_FACTOR * each.weight } : each
      })
    const known = this.#knownSources(slot)
    if (knowledge.hasIdsFor(module, slot)) return [...known, ...inventionsFor(occasion).filter(isNoId)]
    // A height or a time that an error has named would be different when the drafts are replayed on a new chain. So
    // such a field takes hints only if its name suggests a span.
    const takesHints = !isMoment(slot) || namesSpan(slot.name)
    const hints = knowledge.hints.values(question).filter(hint => takesHints && HINT_FORMS[slot.form]?.test(hint))
    const earlier = this.#fillings.filter(each => each.slot?.form === slot.form && each.question !== question)
    const repeatWeight = slot.isKey ? 0.1 : 0.3
    return [
      ...inventionsFor(occasion),
      ...known,
      source('a hint', hints.length > 0 ? 1 : 0, () => chance.pick(hints)),
      source('near a hint', hints.length > 0 && slot.form === 'amount' ? 0.3 : 0, () =>
        near(chance.pick(hints), chance),
      ),
      source('as before', earlier.length > 0 ? repeatWeight : 0, () => earlier.at(-1)?.text),
      // Two amounts of one message are often checked against each other.
      source('a multiple of the one before', earlier.length > 0 && slot.form === 'amount' ? 1.5 : 0, () =>
        multiple(earlier.at(-1)?.text ?? '', chance),
      ),
    ]
  }

  /** Returns a source for each name under which the subject or the module has shown a value that suits the slot. */
  #knownSources(slot: ValueSlot): ValueSource[] {
    const { knowledge } = this.#parts
    const { call, subject } = this.#request
    const chance = this.#chance
    const ofSubject = [...(subject?.facts ?? [])].flatMap(([name, facts]) => {
      const newest = facts.at(-1)
      const fit = newest ? knowledge.fitOf(call.module, slot, newest) : 0
      if (!newest || fit === 0) return []
      const pick = () => this.#pickFact(facts, newest)
      // Two keys of one message, such as a source and a destination, seldom name the same object.
      const isUsed = slot.isKey && this.#fillings.some(({ text }) => text === newest.text)
      // The weights are heuristic. The exponent makes a well-fitting key far more likely than a loosely fitting one.
      const weightAsKey = (isUsed ? 1 : 20) * fit ** 2.5
      const weightAsValue = fit * (slot.form === 'amount' ? 2 : 0.7)
      const weight = slot.isKey ? weightAsKey : weightAsValue
      const isNumber = /^\d+$/.test(newest.actual) && /amount|integer/.test(slot.form)
      // An amount or a count is also tried with a nearby value. That makes no sense for an id, a height or a time.
      const isCounted = isNumber && !isSerial(slot) && !isSerial(newest) && !isMoment(newest)
      return [
        source(`its ${name}`, weight, () => pick().text),
        source(`near its ${name}`, isCounted ? fit * (slot.form === 'amount' ? 2 : 0.15) : 0, () =>
          near(pick().actual, chance),
        ),
      ]
    })
    const ofModule = [...knowledge.slotsOf(call.module)].flatMap(([name, seen]) => {
      const fit = knowledge.fitOf(call.module, slot, seen)
      const pick = () => knowledge.pickValue(call.module, name, chance)
      return fit > 0 ? source(`any ${name}`, slot.isKey ? fit ** 2.5 : fit * 0.25, pick) : []
    })
    return [...limitedTo(slot.isKey ? 24 : 5, ofSubject), ...limitedTo(slot.isKey ? 1.5 : 0.6, ofModule)]
  }

  /**
   * Picks one of the known values. It prefers the newest value of the same signer, who may now take out what it has put
   * in.
   */
  #pickFact(facts: readonly KnownValue[], newest: KnownValue): KnownValue {
    const chance = this.#chance
    const own = facts.findLast(({ signer }) => signer === this.#signer)
    if (own && chance.is(0.7)) return own
    return chance.is(0.6) ? newest : chance.pick(facts)
  }
}
