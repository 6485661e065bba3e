// Judges whether the fault `upgrade` took effect. It did if each target halted at the height and got its next release.
// If the upgrade has a *plan*, which is a proposal to the chain's governance, each target must also have applied it.

import { listed } from '../../../foundation/text/listed.ts'
import type { RunHistory, Window } from '../../history/history.ts'
import { haltHeightOf } from '../../history/nodes/halts.ts'
import type { FaultEffect } from '../effect.ts'
import { haltStory } from '../families/builds.ts'
import { processEffect } from '../families/process-effect.ts'
import type { UpgradeAction } from './action.ts'

export function upgradeEffect(history: RunHistory, window: Window<UpgradeAction>): FaultEffect {
  const { compiled, record } = window
  const swap = compiled.traits.process === 'replace' ? processEffect(history, window) : undefined
  if (swap && !swap.holds) return swap
  const effect = (holds: boolean | null, text: string): FaultEffect => ({
    holds,
    text,
    lines: swap?.lines ?? [],
    figures: { upgrades: compiled.targets.length },
  })
  const height = haltHeightOf(compiled, history.record)
  const story = haltStory(history, window) ?? 'no node had halted'
  const hasHalted = (node: string): boolean =>
    history.halts.some(halt => halt.node === node && halt.height === height && halt.fault === record.fault)
  if (!compiled.targets.every(hasHalted)) return effect(false, story)
  const plan = history.record.starts?.find(({ fault }) => fault === record.fault)?.upgrade?.plan
  if (plan === undefined) return effect(true, story)
  const appliedAt = (node: string) => record.applied?.find(each => each.node === node)?.height
  // If the voting period ends exactly at the plan's height, the chain applies the plan one block later.
  const rightHeights: (number | undefined)[] = height === undefined ? [height] : [height, height + 1]
  const without = compiled.targets.filter(node => !rightHeights.includes(appliedAt(node) ?? height))
  if (without.length > 0) return effect(false, `the plan ${plan} was not applied on ${listed(without)}: ${story}`)
  const silent = compiled.targets.filter(node => appliedAt(node) === undefined)
  if (silent.length > 0) return effect(null, `${listed(silent)} did not say whether the plan ${plan} was applied`)
  return effect(true, `${story}, with the plan ${plan} applied`)
}
