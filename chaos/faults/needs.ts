// Derives the abilities that a fault needs from its traits, so that the module of a fault need not know the sites.

import type { Ability } from '../../api/abilities.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'
import { type FaultTraits, whyOnlyKernel } from '../model/traits.ts'
import { isFailpoint } from '../model/values.ts'

/** Returns what a fault with these traits needs. The most specific need comes first, because a refusal names that. */
export function needsOfTraits(traits: FaultTraits): Ability[] {
  const { process, oneProcess, loses, commands, link, splitsNetwork, ends } = traits
  const needs = new Set<Ability>(traits.needs)
  if (oneProcess) needs.add('oneProcess')
  if (commands) needs.add(commands === 'in-nodes' ? 'maintenance' : 'commands')
  if (loses === 'chain') needs.add('wipe')
  if (loses === 'integrity') needs.add('damage')
  if (loses === 'unsynced-writes') needs.add('powerLoss')
  if (loses === 'failed-writes') needs.add('disk')
  if (process && !needs.has('deletePod')) needs.add(process)
  if (whyOnlyKernel(traits)) needs.add('packets')
  if ((link || splitsNetwork) && !needs.has('split')) needs.add('linkRules')
  // These faults work through requests to the node's supervisor: one that leases a host fault, such as a CPU limit, one
  // that ends when it is done, such as a reorg, and one that has no other need and lists none, such as an attack.
  if (traits.leasesHostFault || ends === 'when-done' || (needs.size === 0 && !traits.needs)) needs.add('supervisor')
  return [...needs]
}

/** Returns the abilities that the fault needs with its trigger and its targets, in a testnet of `nodeCount` nodes. */
export function needsOf({ fault, traits, sides = [] }: CompiledFault, nodeCount: number): Ability[] {
  // If the sides cover all nodes and at most one side has several, it is enough to cut single nodes from all others.
  // Some sites can do that, but cannot split the network in any other way.
  const isIsolation = sides.flat().length === nodeCount && sides.filter(side => side.length > 1).length <= 1
  const needs = needsOfTraits(traits).map(need => (need === 'split' && isIsolation ? 'isolate' : need))
  return isFailpoint(fault.when) ? [...needs, 'failpoint'] : needs
}
