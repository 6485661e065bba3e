// Rules of testnets with attackers. protocol.ts and execution.ts refuse the role for clients of other projects.

import { isHonest, MAX_ATTACKED_NODES } from '../attack.ts'
import type { Path, RuleViolation } from '../errors.ts'
import { isProducer } from '../roles.ts'
import { protocolOf, type Testnet } from '../testnet.ts'
import { isForeignInCel } from './protocol.ts'
import { isProducerInCel, type Rule } from './rules.ts'

export function checkAttackers({ spec }: Testnet): RuleViolation[] {
  const violations: RuleViolation[] = []
  const refuse = (path: Path, message: string, fix: string): void =>
    void violations.push({ path: ['spec', ...path], message, fix })
  if (spec.network.defences && protocolOf(spec) !== 'trellis')
    refuse(['network', 'defences'], "applies to Trellis' own nodes only", 'remove it')
  for (const [index, group] of spec.groups.entries()) {
    if (isHonest(group) && group.identities !== undefined)
      refuse(['groups', index, 'identities'], 'applies to attackers only', 'remove it or write `role: attacker`')
    if (!isHonest(group) && group.joins)
      refuse(['groups', index, 'joins'], 'does not apply to attackers', 'remove it, and delay the attack with `at`')
  }
  if (spec.groups.every(isHonest)) return violations
  const haveWeight = spec.groups.some(group => !isHonest(group) && (group.weight ?? 0) > 0)
  for (const [index, group] of spec.groups.entries()) {
    if (group.reachable === false)
      refuse(['groups', index, 'reachable'], 'attackers do not punch holes', 'remove it, or the attackers')
    if (haveWeight && isProducer(group) && group.joins)
      refuse(
        ['groups', index, 'joins'],
        'the verdict cannot tell who has the quorum while attackers vote',
        'remove it, or the `weight` of the attackers',
      )
  }
  if (spec.network.topology.shape !== 'discovered')
    refuse(['network', 'topology', 'shape'], 'attackers do not follow a static topology', 'write `discovered`')
  if (spec.groups.reduce((sum, { count }) => sum + count, 0) > MAX_ATTACKED_NODES)
    refuse(['groups'], `a testnet with attackers has at most ${MAX_ATTACKED_NODES} nodes`, 'lower a `count`')
  return violations
}

const ALL_HONEST = "self.groups.all(g, g.role != 'attacker')"

/** The same rules for the API server. */
export const attackerRules: readonly Rule[] = [
  {
    path: 'spec',
    rule: `!(${isForeignInCel}) || !has(self.network.defences)`,
    message: "applies to Trellis' own nodes only: remove it",
    fieldPath: '.network.defences',
  },
  {
    path: 'spec',
    rule: `!(${isForeignInCel} || has(self.chain.execution)) || ${ALL_HONEST}`,
    message: "attackers test Trellis' own nodes only: remove them",
    fieldPath: '.groups',
  },
  {
    path: 'spec.groups[]',
    rule: "self.role == 'attacker' || !has(self.identities)",
    message: 'applies to attackers only',
    fieldPath: '.identities',
  },
  {
    path: 'spec.groups[]',
    rule: "self.role != 'attacker' || !has(self.joins)",
    message: 'does not apply to attackers: delay the attack with at',
    fieldPath: '.joins',
  },
  {
    path: 'spec',
    rule: `${ALL_HONEST} || self.groups.all(g, !has(g.reachable) || g.reachable)`,
    message: 'attackers do not punch holes: remove reachable, or the attackers',
    fieldPath: '.groups',
  },
  {
    path: 'spec',
    rule: `!self.groups.exists(g, g.role == 'attacker' && has(g.weight)) || !self.groups.exists(g, ${isProducerInCel('g')} && has(g.joins))`,
    message: 'no validator can join later while attackers vote: remove joins, or the weight of the attackers',
    fieldPath: '.groups',
  },
  {
    path: 'spec',
    rule: `${ALL_HONEST} || self.network.topology.shape == 'discovered'`,
    message: 'attackers do not follow a static topology: write discovered',
    fieldPath: '.network.topology.shape',
  },
  {
    path: 'spec',
    rule: `${ALL_HONEST} || self.groups.map(g, g.count).sum() <= ${MAX_ATTACKED_NODES}`,
    message: `a testnet with attackers has at most ${MAX_ATTACKED_NODES} nodes`,
    fieldPath: '.groups',
  },
]
