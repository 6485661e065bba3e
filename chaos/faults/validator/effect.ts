// Judges whether the fault `validator` took effect. It did if the chain's own validator set showed the change of each
// target. An *era* is a range of heights with the same set.

import { listed } from '../../../foundation/text/listed.ts'
import { eraReader, type ValidatorEra } from '../../history/chain/validator-eras.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import type { CompiledFault } from '../../model/network/link-rules.ts'
import type { TestnetFacts } from '../../model/testnet-facts.ts'
import type { FaultEffect } from '../effect.ts'
import { askedWeight, type ValidatorAction } from './action.ts'
import { changeVerbs } from './refusals.ts'
import { showsChange, weightReader } from './sets.ts'

interface Sampled {
  readonly eras: readonly ValidatorEra[]
  readonly testnet: TestnetFacts
  readonly faults: readonly CompiledFault[]
}

/**
 * `height` is where the first set that shows a node's change begins. `from` and `to` are the node's weights before and
 * in that set, in the units of the Testnet.
 */
interface ShownChange {
  readonly height: number
  readonly from: number
  readonly to: number
}

/** Returns the changes of the fault's targets that the set has shown after this time, by node. */
export function shownChanges(
  since: number,
  { fault: { action }, targets }: CompiledFault<ValidatorAction>,
  { eras, testnet, faults }: Sampled,
): Map<string, ShownChange> {
  const [first] = eras
  // `earlier` is the newest set that was known when the change was asked for. Only the sets after it can show the
  // change, because a node that catches up reports old sets again.
  const index = eras.findLastIndex(({ at }) => at <= since)
  const earlier = eras[index]
  const shown = new Map<string, ShownChange>()
  if (!first || !earlier) return shown
  const weightIn = weightReader(first.weights, testnet, faults)
  for (const node of targets) {
    const terms = { before: weightIn(earlier.weights, node), asked: askedWeight(action, node, testnet) }
    const set = eras
      .slice(index + 1)
      .find(({ weights }) => showsChange(action.change, { ...terms, now: weightIn(weights, node) }))
    if (set) shown.set(node, { height: set.fromHeight, from: terms.before, to: weightIn(set.weights, node) })
  }
  return shown
}

/** Rewards and penalties leave fractions of a unit. */
const weightText = (weight: number): string => String(Number(weight.toFixed(2)))

export function changeEffect(history: RunHistory, { compiled, from, to }: Window<ValidatorAction>): FaultEffect {
  const { change } = compiled.fault.action
  const { testnet } = history.record
  const eras = eraReader(testnet)(history.rounds.filter(({ at }) => at <= to))
  const shown = shownChanges(from, compiled, { eras, testnet, faults: [...history.compiled.values()] })
  const lines = [...shown].map(([node, { height, from, to }]) => {
    const did = {
      join: `joined the validator set with the weight ${weightText(to)}`,
      leave: 'left the validator set',
      weight: `changed its weight from ${weightText(from)} to ${weightText(to)}`,
      unjail: `returned from jail with the weight ${weightText(to)}`,
    }[change]
    return `${node} ${did} at height ${height}`
  })
  const missing = compiled.targets.filter(node => !shown.has(node))
  const text = missing.length > 0 ? `${listed(missing)} did not ${changeVerbs[change]}` : listed(lines, 3)
  return { holds: missing.length === 0, text, lines, figures: { validatorChanges: shown.size } }
}
