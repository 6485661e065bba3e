// What is wrong with the faults of an experiment, given the attackers of its testnet.

import { isHonest } from '../api/attack.ts'
import type { RuleViolation } from '../api/errors.ts'
import { isProducer } from '../api/roles.ts'
import { nameOfAction } from './faults/table.ts'
import { actsOnLinks, actsOnProcesses, type CompiledFault } from './link-rules.ts'
import type { SelectableNode } from './select.ts'

export function checkAttacks(
  faults: readonly CompiledFault[],
  nodes: readonly SelectableNode[],
  staysApart: boolean,
): RuleViolation[] {
  const hasAttackers = !nodes.every(isHonest)
  const haveWeight = nodes.some(node => !isHonest(node) && (node.weight ?? 0) > 0)
  const first = faults.findIndex(({ fault }) => fault.action.kind === 'attack')
  return faults.flatMap((compiled, index) => {
    const { action } = compiled.fault
    const refuse = (message: string, fix: string): RuleViolation[] => [
      { path: ['spec', 'faults', index, nameOfAction(action)], atKey: true, message, fix },
    ]
    if (hasAttackers && actsOnLinks(compiled))
      return refuse(
        'the attackers of the testnet would relay around this fault',
        'set delay, rate or loss in `spec.network.links` of the testnet, which attackers obey, or remove the attackers',
      )
    if (haveWeight && actsOnProcesses(compiled))
      return refuse(
        'the verdict cannot tell who has the quorum while attackers vote',
        'remove the `weight` of the attackers',
      )
    if (action.kind !== 'attack') return []
    if (staysApart) return refuse('an attack is judged only in a network that should heal', 'remove `expect: apart`')
    if (!hasAttackers) return refuse('the testnet has no attackers', 'add a group with `role: attacker`')
    if (action.strategy === 'withhold' && !haveWeight)
      return refuse('the attackers make no blocks', 'give their group a `weight`')
    if (index > first) return refuse('an experiment has at most one attack', 'move it into another experiment')
    if (
      action.strategy === 'censor' &&
      nodes.some(({ name, role }) => compiled.selected.has(name) && !isProducer({ role }))
    )
      return refuse('only validators have blocks to censor', 'write `select: { roles: [validator], count: 1 }`')
    return []
  })
}
