// Lists the ways to make up a value for a field of a generated message. Each is a *source* with a weight, which says
// how often field-filler.ts tries it before anything was learned. A value may be a placeholder, such as `{account.3}`
// or `{now+5s}`, which is filled in when the message is signed. Pure.
import type { Coin } from '@cosmjs/proto-signing'
import { bech32 } from '@scure/base'
import type { DraftValue } from '../../../api/workload/generator.ts'
import type { Chance } from '../../../foundation/math/chance.ts'
import { isIntegerKind } from './codec.ts'
import type { WeightedOption } from './odds.ts'
import type { ProtoField } from './schema.ts'
import { namesHeight, namesMoment, namesSpan, type ValueForm, type ValueSlot } from './slots.ts'

/** The accounts 1 to this number sign generated messages. Account 0 only keeps them funded. */
export const SIGNING_ACCOUNTS = 10
/** There are few words on purpose, so that names and keys collide. */
const WORDS = ['alpha', 'beta', 'gamma', 'delta', 'omega']

/** This is what the generator knows of the chain without having sent anything. */
export interface ChainOverview {
  readonly prefix: string
  /** This is the denomination that is staked or pays the fees. */
  readonly denom: string
  /** The addresses behind the placeholders: `account`, `operator` and `validator`. */
  readonly lists: Readonly<Record<'account' | 'operator' | 'validator', readonly string[]>>
  /** The addresses of the modules' accounts, by their names. */
  readonly modules: ReadonlyMap<string, string>
  /** The coins that each account had when it was last read. */
  readonly holdings: readonly (readonly Coin[])[]
}

export interface ValueSource extends WeightedOption {
  /** Makes a value, or returns undefined to leave the field out. */
  readonly make: () => DraftValue | undefined
}

/** Describes the field for which a value is needed, and the message around it. */
interface Occasion {
  readonly chance: Chance
  readonly view: ChainOverview
  readonly slot: ValueSlot
  readonly field: ProtoField
  readonly signer: number
  /** The denomination that was last chosen for this message. */
  readonly denom: string
  /** The length of the list that the field is in, or 1. */
  readonly siblings: number
  readonly enumNames: readonly string[]
}

/** Makes a source. Its odds are learned under `name`, and `weight` counts until then. */
export const source = (name: string, weight: number, make: ValueSource['make']): ValueSource => ({ name, weight, make })

/** Draws the index of one of the signing accounts. */
export const anyAccount = (chance: Chance): number => chance.whole(1, SIGNING_ACCOUNTS)

export const randomBytes = (chance: Chance, length: number) => Uint8Array.from({ length }, () => chance.whole(0, 255))

const scaledBy = (factor: number, sources: readonly ValueSource[]): ValueSource[] =>
  sources.map(each => ({ ...each, weight: each.weight * factor }))

/**
 * Scales the sources down so that their weights add up to at most `most`. A module with many names then does not crowd
 * out the other sources.
 */
export function limitedTo(most: number, sources: readonly ValueSource[]): ValueSource[] {
  const total = sources.reduce((sum, { weight }) => sum + weight, 0)
  return scaledBy(total > most ? most / total : 1, sources)
}

/**
 * Returns sources for spans from now, in seconds or blocks. Most end within a run, and many leave time for a few more
 * transactions.
 */
const spans = (chance: Chance, kind: string, write: (span: number) => string): ValueSource[] => [
  source(`brief ${kind}`, 0.2, () => write(chance.whole(1, 4))),
  source(`short ${kind}`, 0.6, () => write(chance.pick([5, 6, 8, 10, 10, 12, 15, 20]))),
  source(`long ${kind}`, 0.3, () => write(chance.pick([60, 100, 300, 3_600]))),
]

const accounts = ({ chance, view, signer }: Occasion): ValueSource[] => [
  source('an account', 1, () => `{account.${anyAccount(chance)}}`),
  source('the signer', 0.15, () => `{account.${signer}}`),
  source('a new address', 0.08, () => bech32.encodeFromBytes(view.prefix, randomBytes(chance, 20))),
  source('a module', 0.08, () => chance.pick([...view.modules.values()])),
]

function validators({ chance, view, signer }: Occasion): ValueSource[] {
  const count = view.lists.validator.length
  return [
    source('a validator', count > 0 ? 1 : 0, () => `{validator.${chance.whole(0, count - 1)}}`),
    source('an operator', 0.4, () => `{operator.${anyAccount(chance)}}`),
    source('its operator', 0.2, () => `{operator.${signer}}`),
  ]
}

/** Returns a source of words with a random number, which are unlikely to be taken. */
export const newWord = (chance: Chance): ValueSource =>
  source('a new word', 0.7, () => `${chance.pick(WORDS)}${chance.whole(1, 9_999)}`)

/** Returns whether the source of this name makes up a word. */
export const makesUpWord = (name: string): boolean => /^a (new |similar )?word$/.test(name)

const words = ({ chance }: Occasion): ValueSource[] => [
  source('a word', 0.7, () => chance.pick(WORDS)),
  newWord(chance),
  source('a similar word', 0.08, () => {
    const word = chance.pick(WORDS)
    return chance.pick([
      word.toUpperCase(),
      word.slice(0, 1),
      word.slice(0, 3),
      `${word}/${word}`,
      `${word} `,
      `${word}é`,
    ])
  }),
  source('a long text', 0.03, () => chance.pick(WORDS).padEnd(chance.pick([64, 255, 256, 2_000]), 'x')),
]

const denoms = (occasion: Occasion): ValueSource[] => {
  const { chance, view, signer, slot } = occasion
  return [
    source('the usual denomination', 0.7, () => view.denom),
    source('a held denomination', 0.7, () => chance.pick(view.holdings[signer] ?? [])?.denom ?? view.denom),
    ...scaledBy(slot.isKey ? 0.4 : 0.01, words(occasion)),
  ]
}

const isUnsigned = ({ kind }: ProtoField): boolean => /^(u|fixed)/.test(kind)

/**
 * Returns the greatest number of the field's type. For each narrower type to which a module may convert it, the list
 * also has the greatest number and the one above. A number that is written as a string may have 256 bits.
 */
function edgesOf(field: ProtoField): bigint[] {
  const width = Number(/\d+/.exec(field.kind)?.[0] ?? 257) - (isUnsigned(field) ? 0 : 1)
  const limits = [31, 32, 63, 64, 128, 255, 256].filter(bits => bits <= width).map(bits => 2n ** BigInt(bits))
  return limits.flatMap((limit, index) => (index < limits.length - 1 ? [limit - 1n, limit] : [limit - 1n]))
}

/**
 * Returns the sources for zero and for the bounds of a field's type. The greatest value is drawn most often, because it
 * overflows only with suitable values in the other fields, while a zero does its harm alone. An amount that is written
 * as a string gets no negative bound, because nearly all modules refuse any negative amount.
 */
export function boundsOf(field: ProtoField): ValueSource[] {
  const greatest = edgesOf(field).at(-1) ?? 0n
  const isSigned = isIntegerKind(field.kind) && !isUnsigned(field)
  return [
    source('zero', 1, () => '0'),
    ...(isSigned ? [source('the least', 1, () => String(-greatest - 1n))] : []),
    source('the greatest', 3, () => String(greatest)),
  ]
}

/** Returns the sources for numbers at which modules tend to fail: zero, huge and negative ones. */
const edges = ({ chance, field }: Occasion): ValueSource[] => [
  source('zero', 0.15, () => '0'),
  source('huge', 0.1, () => String(chance.pick(edgesOf(field)))),
  source('negative', isUnsigned(field) ? 0 : 0.03, () => '-1'),
]

/** Returns sources for equal parts of a whole, which suit a list whose weights must add up. */
const parts = ({ siblings }: Occasion): ValueSource[] =>
  [100, 10_000].map(whole =>
    source(`a part of ${whole}`, siblings > 1 ? 0.2 : 0.03, () => String(Math.floor(whole / siblings))),
  )

function amounts(occasion: Occasion): ValueSource[] {
  const { chance, view, signer, denom } = occasion
  const held = BigInt(view.holdings[signer]?.find(coin => coin.denom === denom)?.amount ?? 0)
  return [
    source('a few', 0.5, () => String(chance.pick([1, 1, 2, 3, 5, 7, 10]))),
    source('round', 0.8, () => String(10 ** chance.whole(2, 4))),
    source('uneven', 0.5, () => String(Math.round(chance.logarithmic(10, 1e6)))),
    source('large', 0.3, () => String(10 ** chance.whole(5, 8))),
    source('a part of the balance', 0.05, () => String(held / BigInt(chance.pick([2, 10, 1_000])))),
    source('the balance', 0.02, () => String(held + BigInt(chance.whole(0, 1)))),
    ...edges(occasion),
    ...parts(occasion),
  ]
}

/**
 * Returns the sources for an integer, which may be a span, a height or a time. Its name says which is likely, and the
 * chain's answers say the rest.
 */
function integers(occasion: Occasion): ValueSource[] {
  const { chance, slot } = occasion
  const isHeight = namesHeight(slot.name)
  const isMoment = namesMoment(slot.name)
  const isSpan = namesSpan(slot.name)
  const isAboutTime = isHeight || isMoment || isSpan
  /** Returns the weight for what the name suggests most. */
  const weightByName = (weights: Record<'height' | 'moment' | 'span' | 'other', number>): number => {
    if (isHeight) return weights.height
    if (isMoment) return weights.moment
    return isSpan ? weights.span : weights.other
  }
  const timeWeight = weightByName({ height: 0.01, moment: 0.6, span: 0.05, other: 0 })
  const heightWeight = weightByName({ height: 1, moment: 0.6, span: 0.1, other: 0.02 })
  const weightUnlessSpan = isAboutTime ? 0.3 : 0
  const spanWeight = isSpan ? 1 : weightUnlessSpan
  const weightUnlessKey = isAboutTime ? 0.6 : 1
  const edgeWeight = slot.isKey ? 0.2 : weightUnlessKey
  const numbers = [
    source('a few', 1, () => String(chance.whole(1, 5))),
    source('some', 0.5, () => String(chance.pick([7, 10, 10, 20, 50, 100]))),
    source('round', 0.25, () => String(chance.pick([500, 1_000, 5_000, 10_000, 1_000_000]))),
  ]
  return [
    ...scaledBy(isAboutTime || slot.isKey ? 0.15 : 1, numbers),
    ...scaledBy(edgeWeight, [...edges(occasion), ...parts(occasion)]),
    ...scaledBy(spanWeight, spans(chance, 'span', String)),
    ...scaledBy(
      heightWeight,
      spans(chance, 'height', span => `{height+${span}}`),
    ),
    source('a past height', isHeight ? 0.15 : 0, () => `{height-${chance.whole(0, 3)}}`),
    ...scaledBy(
      timeWeight,
      spans(chance, 'time', span => `{now+${span}s} in s`),
    ),
    source('a finer time', timeWeight / 4, () => `{now+30s} in ${chance.pick(['ms', 'ns'])}`),
  ]
}

const decimals = ({ chance, siblings }: Occasion): ValueSource[] => [
  source('a fraction', 1, () => chance.pick(['0.01', '0.05', '0.1', '0.25', '0.5', '0.333333333333333333'])),
  source('a part of 1', 0.6, () => String(1 / siblings)),
  source('above 1', 0.3, () => chance.pick(['1.5', '2', '10', '100'])),
  source('zero', 0.15, () => '0'),
  source('extreme', 0.1, () =>
    chance.pick(['0.000000000000000001', '0.999999999999999999', '-1', `1${'0'.repeat(58)}`]),
  ),
]

const times = ({ chance }: Occasion): ValueSource[] => [
  ...spans(chance, 'time', span => `{now+${span}s}`),
  source('the past', 0.08, () => chance.pick(['{now}', '{now-1h}', '1970-01-01T00:00:00Z'])),
  source('the far future', 0.05, () => chance.pick(['{now+365d}', '9999-12-31T23:59:59Z'])),
]

const durations = ({ chance }: Occasion): ValueSource[] => [
  ...spans(chance, 'span', span => `${span}s`),
  source('days', 0.05, () => `${86_400 * chance.pick([1, 7, 14])}s`),
  source('extreme', 0.1, () => chance.pick(['0s', '0.000000001s', '-1s', '9223372036s'])),
]

/** Returns the sources for a string. Many modules declare addresses, numbers and coins as plain strings. */
function texts(occasion: Occasion): ValueSource[] {
  const { chance, view, slot } = occasion
  const isMoney = /amount|price|fee|deposit|coin|token|bid|stake|reward|share|quantity/.test(slot.name) && !slot.isKey
  const isPerson = /(er|or|ee|ent|ant)s?$/.test(slot.name)
  const amount = () => chance.pick([1, 10, 100, 1_000, 1_000_000])
  return [
    ...words(occasion),
    source('an account', isPerson ? 0.7 : 0.04, () => `{account.${anyAccount(chance)}}`),
    source('a number', isMoney ? 1.5 : 0.04, () => String(amount())),
    source('a coin', isMoney ? 1.5 : 0.02, () => `${amount()}${view.denom}`),
    source('a denomination', /asset|token|currency|base|quote/.test(slot.name) ? 0.7 : 0.02, () => view.denom),
    source('a fraction', 0.02, () => '0.5'),
    source('a digest', /hash|digest|commit/.test(slot.name) ? 1 : 0.01, () => randomBytes(chance, 32).toHex()),
    source('an address of the web', /ur[il]/.test(slot.name) ? 0.7 : 0, () => 'https://example.invalid/alpha'),
    source('JSON', 0.01, () => '{}'),
  ]
}

const bytes = (occasion: Occasion): ValueSource[] => [
  ...[20, 32, 33].map(length =>
    source(`${length} bytes`, length === 32 ? 1 : 0.1, () => `0x${randomBytes(occasion.chance, length).toHex()}`),
  ),
  source('one byte', 0.15, () => occasion.chance.pick(['0x00', '0x01', '0xff'])),
  ...scaledBy(0.7, words(occasion)),
]

const enums = ({ enumNames }: Occasion): ValueSource[] => [
  ...enumNames.map(name => source(name, /UNSPECIFIED|UNKNOWN/.test(name) ? 0.1 : 1, () => name)),
  source('an unknown value', 0.05, () => '99'),
]

const flags = (): ValueSource[] => [true, false].map(value => source(String(value), 1, () => value))

const BY_FORM: Record<ValueForm, (occasion: Occasion) => ValueSource[]> = {
  // A string without an annotation only seems to be an address by its name. In a swap, `from` is a denomination.
  account: occasion => [...accounts(occasion), ...(occasion.field.scalar ? [] : scaledBy(0.02, denoms(occasion)))],
  validator: validators,
  denom: denoms,
  amount: amounts,
  integer: integers,
  decimal: decimals,
  time: times,
  duration: durations,
  text: texts,
  bytes,
  enum: enums,
  flag: flags,
}

/** Returns all sources of made-up values for a field, including one that leaves the field out. */
export function inventionsFor(occasion: Occasion): ValueSource[] {
  const { isDeprecated, isRequired, goType } = occasion.field
  // A field with a Go type that is not required is a pointer. Modules often read its absence as "do not change this".
  const usualAbsence = goType && !isRequired ? 0.7 : 0.03
  const absence = isDeprecated ? 20 : usualAbsence
  return [...BY_FORM[occasion.slot.form](occasion), source('nothing', absence, () => undefined)]
}
