// Adds the upgrades that an experiment needs because the releases of its testnet cannot run side by side (ADR
// 21). Pure.
// There are two cases. If the previous release always halts at a height, an experiment without an upgrade gets one as
// its first stage. If a node is wiped after the upgrade, and the next release cannot sync the old blocks, the node goes
// back to the previous release and is upgraded again when it halts.

import type { Testnet } from '../../api/testnet/testnet.ts'
import { LEAST_HEAL_MS } from '../../chaos/experiment/resolve.ts'
import { compile } from '../../chaos/faults/compile.ts'
import { targetsOn } from '../../chaos/faults/families/releases.ts'
import type { CompiledFault } from '../../chaos/model/network/link-rules.ts'
import type { Experiment, ExperimentFault } from '../../chaos/model/values.ts'
import { plannedFacts } from './facts.ts'

/** Returns the experiment with these upgrades, which follow the faults of its file in the list. */
export function withImpliedUpgrades(experiment: Experiment, testnet: Testnet): Experiment {
  const { releases, groups } = testnet.spec
  if (!releases?.halt || groups.every(({ release }) => release === 'next')) return experiment
  const facts = plannedFacts(testnet)
  const hasUpgrade = compile(experiment, facts.nodes).some(({ traits }) => traits.halt)
  const faults = releases.halt.height && !hasUpgrade ? withUpgradeFirst(experiment.faults) : experiment.faults
  if (releases.syncsOldBlocks) return { ...experiment, faults }
  const all = compile({ ...experiment, faults }, facts.nodes)
  const syncsAllBlocks = (node: string): boolean =>
    groups.some(
      ({ name, sync }) => sync !== 'snapshot' && facts.nodes.some(it => it.name === node && it.group === name),
    )
  // The second case applies to a wipe that is not repeated, and whose targets are known before the run. They must all
  // run the next release by then, and sync from the first block.
  const wipes = all.filter(
    wipe =>
      wipe.traits.loses === 'chain' &&
      !wipe.isTentative &&
      !wipe.fault.repetition &&
      wipe.targets.every(syncsAllBlocks) &&
      wipe.targets.length === targetsOn('next', wipe, all, facts).length,
  )
  const backToPrevious = (fault: ExperimentFault): ExperimentFault =>
    wipes.some(wipe => wipe.fault === fault) ? { ...fault, action: { ...fault.action, release: 'previous' } } : fault
  return { ...experiment, faults: [...faults.map(backToPrevious), ...wipes.map(wipe => upgradeAfter(wipe, faults))] }
}

/** Makes the upgrade the first stage, and moves all other faults one stage later. */
function withUpgradeFirst(faults: readonly ExperimentFault[]): ExperimentFault[] {
  const later = faults.map(({ stage = { number: 1, atMs: 0 }, ...fault }) => ({
    ...fault,
    atMs: fault.atMs + LEAST_HEAL_MS,
    stage: { number: stage.number + 1, atMs: stage.atMs + LEAST_HEAL_MS },
  }))
  return [...later, impliedUpgrade('upgrade', faults)]
}

/** Returns the upgrade of the nodes that this fault wipes, which waits until they have synced to the halt. */
function upgradeAfter({ fault, targets }: CompiledFault, others: readonly ExperimentFault[]): ExperimentFault {
  return {
    ...impliedUpgrade(`${fault.name}-upgrade`, others),
    atMs: fault.atMs + (fault.durationMs ?? 0),
    ...(fault.stage && { stage: fault.stage }),
    when: { after: { fault: fault.name }, delayMs: 0, halt: true },
    select: { names: [...targets] },
  }
}

/** Returns a fault that upgrades all nodes at the halt, under a name that none of the `others` has. */
function impliedUpgrade(name: string, others: readonly ExperimentFault[]): ExperimentFault {
  if (others.some(other => other.name === name)) return impliedUpgrade(`${name}-implied`, others)
  return {
    name,
    isImplied: true,
    atMs: 0,
    when: { delayMs: 0, halt: true },
    durationMs: null,
    select: {},
    action: { kind: 'upgrade', release: 'next' },
  }
}
