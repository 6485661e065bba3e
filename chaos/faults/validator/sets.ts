// Reads from the samples whether the chain's own set shows a change. The runner waits for what the judge then proves. Pure.

import type { ValidatorChange } from '../../../api/validator-changes.ts'
import { median } from '../../../foundation/statistics.ts'
import type { RunRound } from '../../history/rounds.ts'
import { highestOf } from '../../model/convergence.ts'
import type { CompiledFault } from '../../model/link-rules.ts'
import type { Weights } from '../../model/quorum.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'

export interface ReportedSet {
  readonly fromHeight: number
  /** In the chain's own units. */
  readonly weights: Weights
}

/**
 * Returns the sets that the chain had one after the other, each with the time of its first report. A node counts only while no
 * other has been seen ahead of it, because one that catches up passes through the sets of the past.
 */
export function reportedSets(rounds: readonly RunRound[], { nodes }: TestnetFacts): (ReportedSet & { at: number })[] {
  const names = new Map(nodes.map(({ validator, name }) => [validator, name]))
  const byNode = new Map<string, ReportedSet>()
  const sets: (ReportedSet & { at: number })[] = []
  let highest = 0
  for (const { at, views, digests } of rounds) {
    for (const [node, { validators }] of digests) {
      if (!validators) continue
      const weights = new Map(validators.members.map(({ key, weight }) => [names.get(key) ?? key, weight]))
      byNode.set(node, { fromHeight: validators.fromHeight, weights })
    }
    const ahead = views.filter(({ name, height }) => height >= highest && byNode.has(name))
    if (ahead.length === 0) continue
    const leader = highestOf(ahead)
    highest = leader.height
    const set = byNode.get(leader.name)
    if (set && !isSame(set.weights, sets.at(-1)?.weights)) sets.push({ ...set, at })
  }
  return sets
}

const isSame = (one: Weights, other: Weights | undefined): boolean =>
  one.size === other?.size && one.entries().every(([name, weight]) => other.get(name) === weight)

/**
 * Returns a function for the weight of a node in the units of the Testnet. The validators that no fault changes give the rate, so
 * rewards that all get and shares of a fixed total do not look like a change. Without any, the first set of the run gives it.
 */
export function weightReader(first: ReportedSet, { nodes }: TestnetFacts, faults: readonly CompiledFault[]) {
  const changed = new Set(faults.flatMap(({ traits, targets }) => (traits.changesValidators ? targets : [])))
  const rateIn = ({ weights }: ReportedSet, some: TestnetFacts['nodes']): number | undefined =>
    median(some.flatMap(({ name, weight }) => (weight > 0 && (weights.get(name) ?? 0) / weight) || []))
  const unchanged = nodes.filter(({ name }) => !changed.has(name))
  return (set: ReportedSet, node: string): number =>
    (set.weights.get(node) ?? 0) / (rateIn(set, unchanged) ?? rateIn(first, nodes) ?? 1)
}

/** The weights of one node in the units of the Testnet. */
interface WeightChange {
  readonly before: number
  readonly asked: number
  readonly now: number
}

/** Returns whether the change has happened. A chain may round a weight or add rewards, so it need only be nearer to the new one than to the old. */
export function showsChange(change: ValidatorChange, { before, asked, now }: WeightChange): boolean {
  if (change === 'leave') return before > 0 && now === 0
  if (change !== 'weight') return before === 0 && now > 0
  return before > 0 && now > 0 && Math.abs(now - asked) < Math.abs(now - before)
}
