// The validators of a chain over the run, as its nodes reported them.

import { can } from '../../api/abilities.ts'
import type { RunRecord, Sample } from '../journal/record.ts'

/** Weights by the name of the node; a validator that is no node of the testnet has its key as its name. */
export type Weights = ReadonlyMap<string, number>

export interface ValidatorEra {
  /** It is known to have these heights, and may have had others. */
  readonly fromHeight: number
  toHeight: number
  /** When a node first reported it. */
  readonly at: number
  readonly weights: Weights
}

/** Collects the sets that nodes report, as their samples come. */
export class EraLog {
  readonly #isFixed: boolean
  readonly #names: ReadonlyMap<string | undefined, string>
  readonly #eras = new Map<string, ValidatorEra>()
  readonly #current = new Map<string, ValidatorEra>()
  /** The nodes of a large testnet share their lists, so each list is read once. Equal sets get one number. */
  readonly #sets = new Map<unknown, { readonly weights: Weights; readonly number: number }>()
  readonly #numbers = new Map<string, number>()

  constructor({ nodes, validators, ...testnet }: RunRecord['testnet']) {
    // Only the reports show the validators that a testnet of attached nodes does not list.
    this.#isFixed = validators === 'fixed' && can(testnet, 'members')
    this.#names = new Map(nodes.map(({ name, validator }) => [validator, name]))
  }

  add({ node, at, status }: Sample): void {
    if (status?.validators) {
      const { fromHeight, members } = status.validators
      const { weights, number } = this.#sets.getOrInsertComputed(members, () => {
        const weights = new Map(members.map(({ key, weight }) => [this.#names.get(key) ?? key, weight]))
        return { weights, number: this.#numbers.getOrInsert(`${[...weights].sort()}`, this.#numbers.size) }
      })
      const first = { fromHeight, toHeight: fromHeight, at, weights }
      this.#current.set(node, this.#eras.getOrInsert(`${fromHeight} ${number}`, first))
    }
    const era = this.#current.get(node)
    if (era && status) era.toHeight = Math.max(era.toHeight, status.head.height)
  }

  /** Returns the sets by height; one if all are equal, and none if the chain also promises that. */
  list(): ValidatorEra[] {
    const all = [...this.#eras.values()].map(era => ({ ...era })).sort((a, b) => a.fromHeight - b.fromHeight)
    if (this.#numbers.size > 1) return all
    const toHeight = Math.max(...all.map(era => era.toHeight))
    return this.#isFixed || !all[0] ? [] : [{ ...all[0], toHeight }]
  }
}

/** Returns the weights of the validators in the last reported set that a testnet of attached nodes does not list. */
export function unlistedWeights({ nodes, ...testnet }: RunRecord['testnet'], eras: readonly ValidatorEra[]): number[] {
  const all = can(testnet, 'members') ? [] : [...(eras.at(-1)?.weights ?? [])]
  return all.flatMap(([key, weight]) => (nodes.some(({ name }) => name === key) ? [] : weight))
}

/** Returns their sum. */
export const unlistedWeight = (testnet: RunRecord['testnet'], eras: readonly ValidatorEra[]): number =>
  unlistedWeights(testnet, eras).reduce((sum, weight) => sum + weight, 0)
