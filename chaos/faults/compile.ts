// Gives the faults of an experiment their targets, their cut links and their traits.

import { isHonest } from '../../api/control/attack.ts'
import { openLink } from '../../api/control/link.ts'
import { isTwin, SERVICE_ROLE } from '../../api/testnet/roles.ts'
import { type Rng, seededRng } from '../../foundation/math/random.ts'
import type { FaultStart } from '../journal/record.ts'
import { drops } from '../model/network/grudge.ts'
import type { CompiledFault } from '../model/network/link-rules.ts'
import type { Select, SelectableNode } from '../model/select.ts'
import { selectNodes, servicesOf } from '../model/select.ts'
import { type FaultTraits, keepsNodesDown } from '../model/traits.ts'
import type { Experiment, ExperimentFault } from '../model/values.ts'
import { faultTypeOf } from './table.ts'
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

/** A run is not meant to test what Trellis has added to it, so such a fault can fail the run but leaves no gap. */
const describe = ({ action, when, isImplied }: ExperimentFault, selected?: readonly SelectableNode[]): FaultTraits => ({
  ...faultTypeOf(action).traits(action, when, selected),
  ...(isImplied && { tests: [] }),
})

function compileFault(
  fault: ExperimentFault,
  select: Select,
  nodes: readonly SelectableNode[],
  seed: string,
): CompiledFault {
  const own = fault.select.seed ?? (fault.repetition?.hasSameTargets ? fault.repetition.of : fault.name)
  const rng = seededRng(`${seed}/${own}`)
  const { canSelect, cut } = faultTypeOf(fault.action)
  if (servicesNamedBy(fault, nodes).length > 0) return compileOnServices(fault, nodes, rng)
  const chosen = selectNodes(canSelect ? nodes.filter(node => canSelect(node, fault.action)) : nodes, select, rng)
  const traits = describe(fault, chosen)
  const compiled = { fault, traits, link: traits.link ?? openLink, selected: new Set(chosen.map(({ name }) => name)) }
  if (!cut) return { ...compiled, targets: [...compiled.selected], grudge: new Map() }
  const { grudge, ...sides } = cut(fault.action, chosen, nodes, rng)
  const unheard = new Set([...grudge.values()].flatMap(set => [...set]))
  const targets = nodes.map(({ name }) => name).filter(name => unheard.has(name) || (grudge.get(name)?.size ?? 0) > 0)
  return { ...compiled, targets, grudge, ...sides }
}

/** Returns the services that a fault names, in `select.names` or in its own fields. */
export function servicesNamedBy({ select, action }: ExperimentFault, nodes: readonly SelectableNode[]): string[] {
  const names = [...(select.names ?? []), ...(faultTypeOf(action).nodeNames?.(action) ?? []).map(([, name]) => name)]
  return servicesOf(nodes).flatMap(({ name }) => (names.includes(name) ? name : []))
}

/** Of the links that its shape would cut, such a fault keeps those between a service and a node that it uses. */
function compileOnServices(fault: ExperimentFault, nodes: readonly SelectableNode[], rng: Rng): CompiledFault {
  const { cut } = faultTypeOf(fault.action)
  const named = servicesNamedBy(fault, nodes)
  const services = servicesOf(nodes)
    .filter(({ name }) => named.includes(name))
    .map(service => ({ ...service, group: service.name, role: SERVICE_ROLE, region: '' }))
  const chosen = selectNodes(services, fault.select, rng)
  const selected = new Set(chosen.map(({ name }) => name))
  const traits = describe(fault)
  const isGone =
    keepsNodesDown(traits) || traits.splitsNetwork || traits.loses === 'failed-writes' || traits.link?.loss === 1
  const outage: CompiledFault['outage'] = isGone ? 'throughout' : traits.process && 'brief'
  const compiled = { fault, traits, link: traits.link ?? openLink, selected, isOnServices: true, outage }
  if (!cut) return { ...compiled, targets: [...selected], grudge: new Map() }
  const uses = (service: string, node: string): boolean =>
    chosen.some(each => each.name === service && each.uses.includes(node))
  const grudge = new Map(
    [...cut(fault.action, chosen, [...nodes, ...services], rng).grudge].map(([deaf, unheard]) => [
      deaf,
      new Set([...unheard].filter(other => uses(deaf, other) || uses(other, deaf))),
    ]),
  )
  const isCut = ({ name, uses }: (typeof chosen)[number]): boolean =>
    uses.some(node => drops(grudge, name, node) || drops(grudge, node, name))
  return { ...compiled, targets: chosen.filter(isCut).map(({ name }) => name), grudge }
}
