// Works out which validators a chain may jail under the planned faults. A chain with a *signing window* counts the
// blocks that each validator has missed recently, and removes one that has missed too many. That validator stays out of
// the set in all later stages.

import { downtimeRuleOf } from '../model/calendar/windows.ts'
import { canSpare } from '../model/chain/quorum.ts'
import { type CompiledFault, untilHealOf } from '../model/network/link-rules.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'

/** After a fault, a node misses about this many blocks until it has reconnected and caught up. */
const RECOVERY_BLOCKS = 4

/**
 * Returns the nodes that one of these stages, together with the one before it, may keep away for more blocks than the
 * chain tolerates.
 */
export function mayBeJailed(stages: readonly (readonly CompiledFault[])[], testnet: TestnetFacts): Set<string> {
  const rule = downtimeRuleOf(testnet)
  if (!rule) return new Set()
  // A request to change the validator set keeps no node away, unless it also stops the node's process.
  const blocksAway = (name: string, faults: readonly CompiledFault[]): number =>
    faults
      .filter(({ selected, traits }) => selected.has(name) && (!traits.changesValidators || traits.process))
      .reduce((sum, fault) => sum + untilHealOf(fault) / testnet.blockIntervalMs + RECOVERY_BLOCKS, 0)
  const pairs = stages.map((stage, index) => [...(stages[index - 1] ?? []), ...stage])
  const names = testnet.nodes.map(({ name }) => name)
  return new Set(names.filter(name => pairs.some(faults => blocksAway(name, faults) > rule.tolerated)))
}

/**
 * Returns a node that the last of these stages wants to leave or to change its weight, and that may be in jail by then.
 */
export function findJailedTarget(
  stages: readonly (readonly CompiledFault[])[],
  testnet: TestnetFacts,
): string | undefined {
  const targets = (stages.at(-1) ?? []).flatMap(({ traits: { changesValidators }, targets }) =>
    changesValidators?.change === 'leave' || changesValidators?.change === 'weight' ? targets : [],
  )
  // A fault that takes away the quorum does not count, because the chain then makes no blocks that could be missed.
  const earlier = stages.slice(0, -1).map(stage => stage.filter(({ selected }) => canSpare(selected, testnet)))
  const jailed = mayBeJailed(earlier, testnet)
  return targets.find(name => jailed.has(name))
}
