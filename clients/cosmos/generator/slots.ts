// Guesses what a field means from its type, its options and its name, and how well a known value suits it. Pure.
import type { DraftValue } from '../../../api/workload/generator.ts'
import { asItems, isFields, isIntegerKind, isTyped } from './codec.ts'
import {
  ANY,
  DURATION,
  type ProtoField,
  type ProtoSchema,
  type ProtoShape,
  TIMESTAMP,
  withoutPackage,
} from './schema.ts'

// biome-ignore format: a list of words
/** The form says what kind of value a field takes. */
export type ValueForm =
  | 'account' | 'validator' | 'denom' | 'amount' | 'integer' | 'decimal' | 'time' | 'duration' | 'text' | 'bytes' | 'enum' | 'flag'

/** A slot is a place for a single value in a message. */
export interface ValueSlot {
  readonly name: string
  readonly form: ValueForm
  /** These are the words in the names of the enclosing messages and fields. They say whose `id` it is. */
  readonly context: readonly string[]
  /** Whether the value identifies an object, as an id or a name does. */
  readonly isKey: boolean
}

/** A value at a path such as `order.items.0.price`. */
export interface SlotValue extends ValueSlot {
  readonly path: string
  readonly text: string
}

/**
 * At most this many values are read from one message. An answer may list a hundred objects, and the first ones tell
 * enough.
 */
const MAX_VALUES = 200
const MAX_SPLIT_NAMES = 10_000
const wordList = (words: string): ReadonlySet<string> => new Set(words.split(' '))
const KEY_WORDS = wordList('id name index key number sequence symbol handle code slug hash')
const ACCOUNT_WORDS = wordList(
  'address addr account owner admin authority creator sender signer recipient receiver beneficiary to from payer payee ' +
    'buyer seller bidder delegator delegate delegatee granter grantee member user manager operator spender voter arbiter',
)
const AMOUNT_WORDS = wordList(
  'amount price fee deposit stake share balance supply bid reward quantity value collateral token coin fund budget cap',
)
const FRACTION_WORDS = wordList('rate ratio fraction weight')
const PROSE_WORDS = wordList(
  'title summary description memo metadata detail website contact identity moniker uri url value data content text ' +
    'reason note comment message version',
)
const FILLER_WORDS = wordList('msg query request response event')

/** Splits a text into lowercase words without a plural s. */
export const splitWords = (text: string): string[] =>
  text
    .replace(/([a-z0-9])([A-Z])/g, '$1_$2')
    .toLowerCase()
    .split(/[^a-z0-9]+/)
    .map(word => word.replace(/(?<=ss)es$|(?<=.[^su])s$/, ''))
    .filter(word => word !== '' && !FILLER_WORDS.has(word))

const wordsByName = new Map<string, readonly string[]>()

/** Returns the words of a name. They are cached, because each choice of a value compares hundreds of names. */
export function wordsOfName(name: string): readonly string[] {
  if (wordsByName.size >= MAX_SPLIT_NAMES) wordsByName.clear()
  return wordsByName.getOrInsertComputed(name, splitWords)
}

const lastWord = (name: string): string => wordsOfName(name).at(-1) ?? ''

/** Returns whether a number of this name is likely to be a span of blocks or seconds. */
export const namesSpan = (name: string): boolean =>
  /duration|period|blocks|seconds|ttl|timeout|delay|lock|interval|window|after|life|term/.test(name)

/** Returns whether a number of this name is likely to be a height. */
export const namesHeight = (name: string): boolean => /height|block$/.test(name)

/** Returns whether a number of this name is likely to be a time, or else a height. */
export const namesMoment = (name: string): boolean =>
  /time(?!out)|deadline|expir|until|_at$|^(end|start)|unlock|matur/.test(name)

/** Returns whether the slot has a height or a time, which differs between runs. */
export const isMoment = ({ form, name }: ValueSlot): boolean =>
  form === 'time' || (form === 'integer' && (namesHeight(name) || namesMoment(name)))

/** Returns whether the slot has the number of an object, which shifts when fewer objects are made before it. */
export const isSerial = ({ form, isKey }: ValueSlot): boolean => isKey && form === 'integer'

export const isCoin = (typeName = ''): boolean => /^cosmos\.base\.v1beta1\.(Dec)?Coin$/.test(typeName)

/** Returns whether a field has other fields within it. A draft writes times and durations as texts. */
export const isNested = ({ kind, typeName }: ProtoField): boolean =>
  kind === 'message' && typeName !== DURATION && typeName !== TIMESTAMP

/** Guesses the form of a plain string field from its name. */
function formOfString(name: string): ValueForm {
  const words = wordsOfName(name)
  const last = lastWord(name)
  const isValidator = words.some(word => /^val(idator|oper)?$/.test(word))
  if (isValidator && /^(address|addr|val|validator|valoper)$/.test(last)) return 'validator'
  if (ACCOUNT_WORDS.has(last)) return 'account'
  if (words.includes('denom')) return 'denom'
  return FRACTION_WORDS.has(last) ? 'decimal' : 'text'
}

function formOf({ name, kind, typeName, goType = '', scalar = '' }: ProtoField): ValueForm {
  const declared = `${goType} ${scalar}`
  if (typeName === TIMESTAMP) return 'time'
  if (typeName === DURATION) return 'duration'
  if (kind === 'enum') return 'enum'
  if (kind === 'bool') return 'flag'
  if (isIntegerKind(kind)) return AMOUNT_WORDS.has(lastWord(name)) ? 'amount' : 'integer'
  if (kind === 'double' || kind === 'float' || /Dec\b/.test(declared)) return 'decimal'
  if (/\.(Int|Uint)\b/.test(declared)) return 'amount'
  if (/Val(idator)?Address/.test(declared)) return 'validator'
  // Before SDK 0.50 the addresses of validators had the same annotation as those of accounts.
  if (/AccAddress|\.AddressString/.test(declared)) return formOfString(name) === 'validator' ? 'validator' : 'account'
  return kind === 'bytes' ? 'bytes' : formOfString(name)
}

/** Guesses whether a field identifies an object. */
function isKeyOf(name: string, form: ValueForm, context: readonly string[]): boolean {
  const last = lastWord(name)
  if (form === 'validator' || form === 'denom') return true
  if (form === 'text') return !PROSE_WORDS.has(last) && !AMOUNT_WORDS.has(last)
  if (form === 'bytes') return KEY_WORDS.has(last)
  // The field `auction` of `MsgCloseAuction` is an id.
  return form === 'integer' && (KEY_WORDS.has(last) || context.at(-1) === last)
}

/** Describes where a nested message is within the outer one. */
export interface Surroundings {
  readonly context: readonly string[]
  /** The name of the field that contains the message. */
  readonly holder?: string
}

/** Returns the surroundings of the top-level fields of a message type. */
export const atTopOf = (typeName: string): Surroundings => ({ context: wordsOfName(withoutPackage(typeName)) })

/** Returns the surroundings of the fields that are nested in this field. */
export const within = ({ context }: Surroundings, { name }: ProtoField): Surroundings => ({
  context: [...context, ...wordsOfName(name)],
  holder: name,
})

/**
 * Returns the slot of a field. The parts of a coin are named after the field that contains the coin, so that
 * `min_deposit` suits `initial_deposit`.
 */
export function slotOf(shape: ProtoShape, field: ProtoField, { context, holder = 'coin' }: Surroundings): ValueSlot {
  if (isCoin(shape.name) && field.name === 'denom')
    return { name: `${holder}_denom`, form: 'denom', context, isKey: false }
  const declared = formOf(field)
  if (isCoin(shape.name))
    return { name: holder, form: declared === 'decimal' ? declared : 'amount', context, isKey: false }
  const form = shape.signers.includes(field.name) && declared !== 'validator' ? 'account' : declared
  // The field `tickets` of `MsgBuyTickets` is a count.
  const isCount = form === 'integer' && !field.isRepeated && field.name.endsWith(`${context.at(-1)}s`)
  return { name: field.name, form, context, isKey: !isCount && isKeyOf(field.name, form, context) }
}

/** Returns the slot of a value without a declared type, such as an attribute of an event. */
export function slotOfText(name: string, text: string, context: readonly string[]): ValueSlot {
  const form = formOfText(name, text)
  return { name, form, context, isKey: form !== 'text' ? isKeyOf(name, form, []) : KEY_WORDS.has(lastWord(name)) }
}

function formOfText(name: string, text: string): ValueForm {
  if (/^[a-z]+1[a-z0-9]{38,}$/.test(text)) return text.includes('valoper1') ? 'validator' : 'account'
  if (/^\d+$/.test(text)) return AMOUNT_WORDS.has(lastWord(name)) ? 'amount' : 'integer'
  if (/^\d+\.\d+$/.test(text)) return 'decimal'
  if (/^\d{4}-\d\d-\d\dT/.test(text)) return 'time'
  return lastWord(name) === 'denom' ? 'denom' : 'text'
}

/** Returns the single values of a message, in the order of its fields. */
export function slotValuesOf(schema: ProtoSchema, typeName: string, message: DraftValue): SlotValue[] {
  const found: SlotValue[] = []

  function visit(name: string | undefined, value: DraftValue, prefix: string, around: Surroundings): void {
    const shape = schema.shapes.get(name === ANY && isTyped(value) ? value['@type'] : (name ?? ''))
    if (!shape || !isFields(value)) return
    for (const field of shape.fields)
      for (const [index, item] of asItems(value[field.name]).entries()) {
        if (found.length >= MAX_VALUES) return
        const path = `${prefix}${field.name}${field.isRepeated ? `.${index}` : ''}`
        if (isNested(field)) visit(field.typeName, item, `${path}.`, within(around, field))
        else if (item !== '') found.push({ ...slotOf(shape, field, around), path, text: String(item) })
      }
  }

  visit(typeName, message, '', atTopOf(typeName))
  return found
}

const isNumeric = ({ form }: ValueSlot): boolean => form === 'amount' || form === 'integer'

/** Returns a name that tells the `id` of an order from that of a bid. A `new_owner` is the `owner` from then on. */
export const qualifiedName = ({ name, context }: ValueSlot): string =>
  KEY_WORDS.has(name) ? [...context, name].join('_') : name.replace(/^new_/, '')

/** Returns whether one name says no more than the other, as `id` and `order_id` do. */
export function namesAgree(a: ValueSlot, b: ValueSlot): boolean {
  const words = new Set(wordsOfName(a.name))
  const others = new Set(wordsOfName(b.name))
  return words.isSubsetOf(others) || others.isSubsetOf(words)
}

/** Returns how well a value that was seen in one slot suits another, from 0 to 1. */
export function affinity(wanted: ValueSlot, seen: ValueSlot): number {
  const isSameForm = wanted.form === seen.form || (isNumeric(wanted) && isNumeric(seen))
  // A string without an annotation may hold anything, and an id may be a string in one place and a number in another.
  if (!isSameForm && wanted.form !== 'text' && !(wanted.isKey && isNumeric(wanted) && seen.name === wanted.name))
    return 0
  const words = wordsOfName(wanted.name)
  const seenWords = wordsOfName(seen.name)
  const covered = (own: readonly string[], ...others: (readonly string[])[]): number =>
    own.filter(word => others.some(other => other.includes(word))).length / Math.max(1, own.length)
  // A key fits an id whose name and context have all its words, as `order` fits the `id` of `MsgCreateOrder`.
  const isNamedByKind =
    (wanted.isKey || (wanted.form === 'integer' && isSerial(seen))) &&
    KEY_WORDS.has(seenWords.at(-1) ?? '') &&
    covered(words, seenWords, seen.context) === 1
  // The names fit by the share of each one's words that the other has, in its name or its context.
  const sharesWord = words.some(word => seenWords.includes(word))
  const byName = sharesWord ? covered(words, seenWords, seen.context) * covered(seenWords, words, wanted.context) : 0
  // Values of one form fit a little, whatever their names. But a key needs a key, and other integers need a name.
  const isAlike = wanted.form === seen.form && (wanted.isKey ? seen.isKey : wanted.form !== 'integer')
  const byForm = isAlike ? (FORM_AFFINITY[wanted.form] ?? 0) : 0
  // Two fields that are both called `id` fit only half if they belong to different kinds of objects.
  const isOtherKind =
    KEY_WORDS.has(wanted.name) && isSerial(wanted) && wanted.name === seen.name && !shareNoun(wanted, seen)
  return isOtherKind ? 0.5 : Math.max(byName ** 1.5, isNamedByKind ? 0.7 : 0, byForm)
}

/**
 * Returns whether two slots are about the same kind of object. That kind is most often the last word around a value, as
 * in `MsgCancelOrder`.
 */
const shareNoun = ({ context }: ValueSlot, { context: other }: ValueSlot): boolean =>
  other.includes(context.at(-1) ?? '') || context.includes(other.at(-1) ?? '')

/**
 * Values of one form suit each other this well, whatever their names are. For example, a bid is related to a reserve
 * price.
 */
const FORM_AFFINITY: Partial<Record<ValueForm, number>> = {
  validator: 0.7,
  denom: 0.3,
  amount: 0.2,
  account: 0.1,
  decimal: 0.05,
  integer: 0.03,
  text: 0.03,
}
