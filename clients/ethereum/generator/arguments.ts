// Chooses the arguments for generated calls of the user's own contracts. It prefers values that earlier *drafts*
// (generated transactions or simulations) have shown in their events or results, and writes those as placeholders such
// as `{12.orderId}`, where 12 is the draft's label. Pure.

import type { DraftValue, GeneratorOptions } from '../../../api/workload/generator.ts'
import type { Chance } from '../../../foundation/math/chance.ts'
import { configuredValues } from '../../generator/options.ts'
import { ValuePool } from '../../generator/value-pool.ts'
import { hexOf } from './assembly.ts'
import { type AbiParameter, type AbiValue, arrayOf, type OwnFunction } from './own-contracts.ts'
import { edgeNumber, randomHex, several, sizeBetween } from './random-values.ts'

/** There are few words on purpose, so that one call often uses what another has registered. */
const WORDS = ['alpha', 'beta', 'gamma', 'delta']
const TIME = /deadline|expir|until|timestamp|time$/i
/** An address parameter with such a name must usually be the caller's. */
const CALLER = /^_?from$|owner_?$|admin_?$|sender_?$/i
const MAX_FIXED_ITEMS = 256

export interface ShownDraft {
  readonly label: number
  readonly values: readonly AbiValue[]
}

/**
 * The context in which arguments are chosen. An address argument is one of these addresses, the zero address, or one
 * that an earlier draft has shown, unless the Testnet gives the values.
 */
export interface ArgumentStage {
  readonly chance: Chance
  /** The draft whose values are preferred. */
  readonly precedent?: ShownDraft | undefined
  readonly sender: string
  readonly accounts: readonly string[]
  readonly contracts: readonly string[]
}

/** Returns the last word of a name, because `orderId`, `_order_id` and `id` name the same thing. */
const lastWordOf = (name = ''): string => (name.match(/[A-Z]?[a-z]+|[A-Z]+/g)?.at(-1) ?? '').toLowerCase()

const isTime = ({ name = '', type }: AbiParameter): boolean => TIME.test(name) && /^uint(?!(8|16|24)$)/.test(type)

/** Returns the keys under which shown values are stored, from the most specific: by name, by last word, and by type. */
const keysOf = ({ name = '', type }: AbiParameter): string[] => [
  `${type} ${name.replaceAll('_', '').toLowerCase()}`,
  `${type} *${lastWordOf(name)}`,
  type,
]

export class ArgumentChoice {
  readonly #options: GeneratorOptions
  readonly #shown = new ValuePool()

  constructor(options: GeneratorOptions) {
    this.#options = options
  }

  /** Remembers the values that a draft has shown in its events or its result. */
  learn({ label, values }: ShownDraft): void {
    for (const value of values) for (const key of keysOf(value)) this.#shown.add(key, `{${label}.${value.name}}`)
  }

  argumentsOf(called: OwnFunction, stage: ArgumentStage): DraftValue[] {
    return called.inputs.map(parameter => this.#valueOf(called, parameter, stage))
  }

  /** Returns one of the values that the Testnet gives for the parameter, or else a generated one. */
  #valueOf(called: OwnFunction, parameter: AbiParameter, stage: ArgumentStage): DraftValue {
    const fileValues = configuredValues(this.#options, called.type, parameter.name ?? '')
    return fileValues?.length ? stage.chance.pick(fileValues) : this.#generateValue(called, parameter, stage)
  }

  /** Returns a value that the parameter suggests, one that a draft has shown, or a new random one. */
  #generateValue(called: OwnFunction, parameter: AbiParameter, stage: ArgumentStage): DraftValue {
    const { chance } = stage
    const array = arrayOf(parameter)
    if (array) {
      // Most lists get two items, because a function may demand equal lengths, as of `recipients` and `amounts`.
      const length = Math.min(MAX_FIXED_ITEMS, array.length ?? (chance.is(0.7) ? 2 : chance.whole(0, 4)))
      return Array.from({ length }, () => this.#generateValue(called, array.item, stage))
    }
    if (parameter.type === 'tuple') return (parameter.components ?? []).map(each => this.#valueOf(called, each, stage))
    if (isTime(parameter) && chance.is(0.8)) return chance.pick(['{now+10s}', '{now+1h}', '{now+1h}'])
    const likely = chance.is(0.8) ? likelyValueOf(parameter, stage) : undefined
    if (likely !== undefined) return likely
    const [byName, byWord, byType] = keysOf(parameter).map(key => this.#shown.pick(key, chance))
    const shown = chance.is(0.7) ? (byName ?? byWord) : undefined
    return shown ?? (chance.is(0.3) ? byType : undefined) ?? newValueOf(parameter.type, stage)
  }
}

/** Returns what the declaration of the parameter or the precedent suggests, if anything. */
function likelyValueOf(parameter: AbiParameter, stage: ArgumentStage): DraftValue | undefined {
  const { name = '', type, internalType = '' } = parameter
  const { chance, precedent, sender, contracts } = stage
  if (internalType.startsWith('enum ')) return String(chance.whole(0, 2))
  if (internalType.startsWith('contract ')) return chance.pick(contracts)
  if (type === 'address') return CALLER.test(name) ? sender : undefined
  const shown = keysOf(parameter)
    .map(key => precedent?.values.find(value => keysOf(value).includes(key)))
    .find(Boolean)
  return shown && `{${precedent?.label}.${shown.name}}`
}

/** Returns a random value of a simple ABI type. */
function newValueOf(type: string, { chance, sender, accounts, contracts }: ArgumentStage): DraftValue {
  const [, kind, size] = /^([a-z]+)(\d*)/.exec(type) ?? []
  const bits = Number(size || 256)
  switch (kind) {
    case 'address':
      if (chance.is(0.05)) return `0x${hexOf(0, 20)}`
      return chance.is(0.3) ? sender : chance.pick([...accounts, ...contracts])
    case 'bool':
      return chance.is(0.5)
    case 'string':
      return chance.is(0.8) ? chance.pick(WORDS) : 'é'.repeat(chance.pick([0, 16, 100]))
    case 'uint':
    case 'int': {
      const usual = BigInt(chance.is(0.5) ? chance.whole(0, 3) : sizeBetween(chance, 1, 2 ** Math.min(bits - 2, 24)))
      const value = chance.is(0.1) ? edgeNumber(chance, bits) : usual
      return String(kind === 'uint' ? value : BigInt.asIntN(bits, chance.is(0.3) ? -value : value))
    }
    default: {
      // The type `function` has an address and a selector.
      const bytes = kind === 'function' ? 24 : Number(size)
      if (bytes > 0) return `0x${chance.is(0.7) ? hexOf(chance.whole(0, 3), bytes) : randomHex(chance, bytes)}`
      return `0x${several(chance, 0, 2, () => randomHex(chance, chance.pick([4, 32]))).join('')}`
    }
  }
}
