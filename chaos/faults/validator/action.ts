// The values of the fault `validator`, and what follows from them.

import type { ValidatorChange } from '../../../api/experiment/validator-changes.ts'
import { median } from '../../../foundation/math/statistics.ts'
import { calendarLengthMs } from '../../model/calendar/calendar.ts'
import type { Weights } from '../../model/chain/quorum.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import { LONGEST_OBSERVE_MS, usualWaitMs } from '../../model/run-length.ts'
import type { Pace, TestnetFacts } from '../../model/testnet-facts.ts'

export interface ValidatorAction {
  readonly kind: 'validator'
  readonly change: ValidatorChange
  readonly weight?: number | undefined
  readonly withinMs?: number
}

/** Returns the weight that the node is to have after the change, in the units of the Testnet. */
export function askedWeight(
  { change, weight }: Pick<ValidatorAction, 'change' | 'weight'>,
  node: string,
  { nodes }: TestnetFacts,
): number {
  if (change === 'leave') return 0
  const written = nodes.find(({ name }) => name === node)?.weight
  const usual = median(nodes.flatMap(each => each.weight || [])) ?? 1
  return weight ?? (written || Math.round(usual))
}

/**
 * Returns the weight of every node after the changes that these faults ask for, in the order of the list. It ignores
 * `unjail`, because a plan cannot know who is jailed.
 */
export function weightsAfter(testnet: TestnetFacts, faults: readonly CompiledFault[]): Weights {
  const weights = new Map(testnet.nodes.map(({ name, weight }) => [name, weight]))
  for (const { traits, targets } of faults) {
    const asked = traits.changesValidators
    if (!asked || asked.change === 'unjail') continue
    for (const node of targets) weights.set(node, askedWeight(asked, node, testnet))
  }
  return weights
}

/** Many chains take a change at the end of an epoch, and apply it at the end of the next one. */
export const CHANGE_PERIODS = 2

/**
 * Returns how long the calendar's periods may delay a change, in milliseconds. It ignores periods for which a run would
 * not wait, and returns 0 if none is left.
 */
export function takesEffectMs({ calendar = [], blockIntervalMs }: Pace, change: ValidatorChange): number {
  const periods = calendar.map(({ unit, every, lasts = 0 }) => {
    // A period has `every`, and a wait has `lasts`. Waits delay only an `unjail`, because the time in jail is one of
    // them.
    const length = every ?? (change === 'unjail' ? lasts : 0)
    return calendarLengthMs(unit, length, blockIntervalMs)
  })
  return CHANGE_PERIODS * Math.max(0, ...periods.filter(ms => CHANGE_PERIODS * ms <= LONGEST_OBSERVE_MS))
}

/**
 * Returns how long the set may take to show the change, in milliseconds. Other faults, which take `faultsMs`, may stop
 * the chain.
 */
export const changeWithinMs = ({ change, withinMs }: ValidatorAction, pace: Pace, faultsMs: number): number =>
  withinMs ?? usualWaitMs(pace) + faultsMs + takesEffectMs(pace, change)
