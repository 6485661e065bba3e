// The validators of a chain over the run, as its nodes reported them.

import type { RunRecord } from '../journal/record.ts'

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

/** Returns the sets that nodes reported, by height; one if all are equal. Empty when the chain promises fixed validators, and no report contradicts that. */
export function validatorEras({ testnet, samples }: RunRecord): ValidatorEra[] {
  const names = new Map(testnet.nodes.map(({ name, validator }) => [validator, name]))
  const [eras, current] = [new Map<string, ValidatorEra>(), new Map<string, ValidatorEra>()]
  // The nodes of a large testnet share their lists, so each list is read once.
  const known = new Map<unknown, Weights>()
  const [numbers, texts] = [new Map<Weights, number>(), new Map<string, number>()]
  const numberOf = (weights: Weights): number =>
    numbers.getOrInsertComputed(weights, () => texts.getOrInsert(`${[...weights].sort()}`, texts.size))
  for (const { node, at, status } of samples) {
    if (status?.validators) {
      const { fromHeight, members } = status.validators
      const weights = known.getOrInsertComputed(
        members,
        () => new Map(members.map(({ key, weight }) => [names.get(key) ?? key, weight])),
      )
      const id = `${fromHeight} ${numberOf(weights)}`
      current.set(node, eras.getOrInsert(id, { fromHeight, toHeight: fromHeight, at, weights }))
    }
    const era = current.get(node)
    if (era && status) era.toHeight = Math.max(era.toHeight, status.head.height)
  }
  const all = [...eras.values()].sort((a, b) => a.fromHeight - b.fromHeight)
  if (new Set(all.map(({ weights }) => numberOf(weights))).size > 1) return all
  const toHeight = Math.max(...all.map(era => era.toHeight))
  return testnet.validators === 'fixed' || !all[0] ? [] : [{ ...all[0], toHeight }]
}
