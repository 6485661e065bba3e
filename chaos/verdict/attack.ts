// The attack of a run, and what it cost.
import type { AttackTally } from '../../api/attack.ts'
import type { Finding } from '../../api/verdict.ts'
import { byteText } from '../../foundation/format.ts'
import type { AttackAction } from '../faults/attack.ts'
import { tallied, talliesOf } from '../faults/attack.ts'
import type { Observations, Window } from './observations.ts'
import { finding } from './wording.ts'

export interface AttackWindow extends Window {
  readonly action: AttackAction
  readonly tallies: readonly AttackTally[]
}

/** Makes a check that applies only to runs with an attack. A run has at most one. */
export const underAttack =
  (check: (observations: Observations, attack: AttackWindow) => Finding | undefined) =>
  (observations: Observations): Finding | undefined => {
    for (const window of observations.windows) {
      const action = window.compiled.traits.attack
      if (action) return check(observations, { ...window, action, tallies: talliesOf(window) })
    }
    return undefined
  }

/** Has no limit, so it never decides a verdict. */
export const checkAttackCost = underAttack((_, { tallies }) => {
  const { unknown } = finding('attack-cost', 'Cost of the attack')
  if (tallies.length === 0) return unknown('no attacker reported')
  const [sentBytes, servedBytes] = [tallied(tallies, 'sentBytes'), tallied(tallies, 'servedBytes')]
  const identities = `${tallies.length} ${tallies.length === 1 ? 'identity' : 'identities'}`
  return unknown(`${identities} sent ${byteText(sentBytes)}, victims served ${byteText(servedBytes)}`, {
    figures: { identities: tallies.length, sentBytes, servedBytes },
  })
})
