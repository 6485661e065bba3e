// Rules of testnets with attackers. protocol.ts and execution.ts refuse the role for clients of other projects.

import { isHonest, MAX_ATTACKED_NODES } from '../../control/attack.ts'
import type { Path, RuleViolation } from '../../parsing/errors.ts'
import { isProducer } from '../../testnet/roles.ts'
import { protocolOf, type Testnet } from '../../testnet/testnet.ts'

/** Refuses the fields of attackers on other roles, and the settings that do not work beside attackers. */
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
