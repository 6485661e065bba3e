// Gives the faults of an experiment their targets, their cut links and their traits.

import { isHonest } from '../api/attack.ts'
import { openLink, whyKernelOnly } from '../api/link.ts'
import { isTwin } from '../api/roles.ts'
import { seededRng } from '../foundation/random.ts'
import type { Experiment, ExperimentFault, Select } from './experiment/values.ts'
import { faultTypeOf, traitsOf } from './faults/table.ts'
import type { CompiledFault } from './link-rules.ts'
import type { FaultStart } from './record.ts'
import type { SelectableNode } from './select.ts'
import { selectNodes } from './select.ts'
/**
 * Makes the random choices of every fault from the experiment's seed and the fault's name, so that adding a fault changes no other.
 * `starts`: of a run, with the nodes that it has picked.
 */
export function compile(
  experiment: Pick<Experiment, 'seed' | 'faults'>,
  nodes: readonly SelectableNode[],
  starts: readonly Pick<FaultStart, 'fault' | 'picked'>[] = [],
): CompiledFault[] {
  const honest = nodes.filter(node => isHonest(node) && !isTwin(node))
  return experiment.faults.map(fault => {
    const names = starts.find(start => start.fault === fault.name)?.picked?.nodes
    const compiled = compileFault(fault, names ? { names } : fault.select, honest, experiment.seed)
    return fault.select.pick && !names ? { ...compiled, isTentative: true } : compiled
  })
}

function compileFault(
  fault: ExperimentFault,
  select: Select,
  nodes: readonly SelectableNode[],
  seed: string,
): CompiledFault {
  const own = fault.select.seed ?? (fault.repetition?.hasSameTargets ? fault.repetition.of : fault.name)
  const rng = seededRng(`${seed}/${own}`)
  const { traits: describe, canSelect, cut } = faultTypeOf(fault.action)
  const chosen = selectNodes(canSelect ? nodes.filter(canSelect) : nodes, select, rng)
  const traits = describe(fault.action)
  const compiled = { fault, traits, link: traits.link ?? openLink, selected: new Set(chosen.map(({ name }) => name)) }
  if (!cut) return { ...compiled, targets: [...compiled.selected], grudge: new Map() }
  const { grudge, ...sides } = cut(fault.action, chosen, nodes, rng)
  const unheard = new Set([...grudge.values()].flatMap(set => [...set]))
  const targets = nodes.map(({ name }) => name).filter(name => unheard.has(name) || (grudge.get(name)?.size ?? 0) > 0)
  return { ...compiled, targets, grudge, ...sides }
}

/** Returns why only the kernel can make the fault; undefined when nodes can make it themselves. */
export const whyOnlyKernel = ({ action }: ExperimentFault): string | undefined =>
  whyKernelOnly(traitsOf(action).link ?? openLink)
