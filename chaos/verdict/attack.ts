// The attack of a run, whether it took effect, and what it cost.
import type { AttackTally } from '../../api/attack.ts'
import type { Finding } from '../../api/verdict.ts'
import { byteText, plural } from '../../foundation/format.ts'
import { listed } from '../../foundation/listed.ts'
import type { AttackAction } from '../faults/table.ts'
import type { FaultEffect } from './effect-seen.ts'
import type { Observations, Window } from './observations.ts'
import { finding } from './wording.ts'

/** Allowed difference between the times of an attacker and those of the runner. */
const REPORT_TOLERANCE_MS = 1_000

export interface AttackWindow extends Window {
  readonly action: AttackAction
  readonly tallies: readonly AttackTally[]
}

const talliesOf = ({ record }: Window): AttackTally[] => (record.attacks ?? []).flatMap(({ identities }) => identities)
const total = (tallies: readonly AttackTally[], field: 'acts' | 'sentBytes' | 'servedBytes'): number =>
  tallies.reduce((sum, tally) => sum + tally[field], 0)

/** Makes a check that applies only to runs with an attack. A run has at most one (chaos/check-attacks.ts). */
export const underAttack =
  (check: (observations: Observations, attack: AttackWindow) => Finding | undefined) =>
  (observations: Observations): Finding | undefined => {
    for (const window of observations.windows) {
      const { action } = window.compiled.fault
      if (action.kind === 'attack') return check(observations, { ...window, action, tallies: talliesOf(window) })
    }
    return undefined
  }

export function attackEffect({ record }: Observations, window: Window): FaultEffect {
  const tallies = talliesOf(window)
  const acts = total(tallies, 'acts')
  const effect = (seen: boolean | null, why: string): FaultEffect => ({
    seen,
    why,
    lines: [],
    figures: { attackActs: acts },
  })
  const complete = (window.record.attacks ?? []).filter(
    ({ from, to }) => from <= window.from + REPORT_TOLERANCE_MS && to >= window.to - REPORT_TOLERANCE_MS,
  )
  const absent = (record.testnet.attackers ?? []).filter(name => !complete.some(({ node }) => node === name))
  if (absent.length > 0) return effect(null, `no report of the whole attack from ${listed(absent)}`)
  const { targets } = window.compiled
  const missed = targets.filter(victim => !tallies.some(({ reached }) => reached.includes(victim)))
  if (missed.length > 0) return effect(false, `no attacker acted against ${listed(missed)}`)
  return effect(true, `attackers acted ${plural(acts, 'time')} against ${listed(targets)}`)
}

/** Has no limit, so it never decides a verdict. */
export const checkAttackCost = underAttack((_, { tallies }) => {
  const { unknown } = finding('attack-cost', 'Cost of the attack')
  if (tallies.length === 0) return unknown('no attacker reported')
  const [sentBytes, servedBytes] = [total(tallies, 'sentBytes'), total(tallies, 'servedBytes')]
  const identities = `${tallies.length} ${tallies.length === 1 ? 'identity' : 'identities'}`
  return unknown(`${identities} sent ${byteText(sentBytes)}, victims served ${byteText(servedBytes)}`, {
    figures: { identities: tallies.length, sentBytes, servedBytes },
  })
})
