// Decides whether the chain's own validator set shows a change. The runner and the judge both use this, so the runner
// waits for exactly what the judge later needs. Pure.

import type { ValidatorChange } from '../../../api/experiment/validator-changes.ts'
import { median } from '../../../foundation/math/statistics.ts'
import type { Weights } from '../../model/chain/quorum.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'

/**
 * Returns a function that converts a node's weight in a set to the units of the Testnet. For example, if validators
 * with `weight: 1` in the file have 1000 on the chain, the rate is 1000, and a node with 3000 has the weight 3. The
 * rate is the median over the validators that no fault changes, in the same set. So it does not look like a change when
 * all weights grow by rewards, or when all shares of a fixed total shrink. If the set has no such validators, the rate
 * comes from `first`, the run's first set.
 */
export function weightReader(first: Weights, { nodes }: TestnetFacts, faults: readonly CompiledFault[]) {
  const changed = new Set(faults.flatMap(({ traits, targets }) => (traits.changesValidators ? targets : [])))
  const rateIn = (weights: Weights, among: TestnetFacts['nodes']): number | undefined =>
    median(among.flatMap(({ name, weight }) => (weight > 0 && (weights.get(name) ?? 0) / weight) || []))
  const unchanged = nodes.filter(({ name }) => !changed.has(name))
  return (set: Weights, node: string): number =>
    (set.get(node) ?? 0) / (rateIn(set, unchanged) ?? rateIn(first, nodes) ?? 1)
}

/** The weights of one node in the units of the Testnet. */
interface WeightChange {
  readonly before: number
  readonly asked: number
  readonly now: number
}

/**
 * Returns whether the change has happened. A chain may round a weight or add rewards, so after a change of the `weight`
 * it is enough that the node's weight is nearer to the asked one than to the old one.
 */
export function showsChange(change: ValidatorChange, { before, asked, now }: WeightChange): boolean {
  if (change === 'leave') return before > 0 && now === 0
  if (change !== 'weight') return before === 0 && now > 0
  return before > 0 && now > 0 && Math.abs(now - asked) < Math.abs(now - before)
}
