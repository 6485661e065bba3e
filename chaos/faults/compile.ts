// Compiles the faults of an experiment: it chooses their targets and the links that they cut, and adds their traits.
// Traits describe what a fault does, and are all that other code knows about it. A `grudge`, a term from Jepsen, maps
// each node to the nodes that it cannot hear.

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
 * Compiles the faults for these nodes. A fault's random choices derive from the experiment's seed and the fault's name,
 * so adding a fault changes no other. `starts` comes from a run, and has the nodes that `select.pick` has picked. Until
 * then such a fault is marked `isTentative`.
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

/**
 * Returns the traits of the fault. A fault that Trellis has added by itself (`isImplied`) is not meant to test any
 * promise. It can still fail the run, but the verdict does not report a promise as untested because of it.
 */
const traitsOfFault = (
  { action, when, isImplied }: ExperimentFault,
  selected?: readonly SelectableNode[],
): FaultTraits => ({
  ...faultTypeOf(action).traits(action, when, selected),
  ...(isImplied && { tests: [] }),
})

/** Chooses the targets of one fault with `select`, and computes its traits and the links that it cuts. */
function compileFault(
  fault: ExperimentFault,
  select: Select,
  nodes: readonly SelectableNode[],
  seed: string,
): CompiledFault {
  const faultSeed = fault.select.seed ?? (fault.repetition?.hasSameTargets ? fault.repetition.of : fault.name)
  const rng = seededRng(`${seed}/${faultSeed}`)
  const { canSelect, cut } = faultTypeOf(fault.action)
  if (servicesNamedBy(fault, nodes).length > 0) return compileOnServices(fault, nodes, rng)
  const chosen = selectNodes(canSelect ? nodes.filter(node => canSelect(node, fault.action)) : nodes, select, rng)
  const traits = traitsOfFault(fault, chosen)
  const compiled = { fault, traits, link: traits.link ?? openLink, selected: new Set(chosen.map(({ name }) => name)) }
  if (!cut) return { ...compiled, targets: [...compiled.selected], grudge: new Map() }
  const { grudge, ...sides } = cut(fault.action, chosen, nodes, rng)
  // The targets of a cut are the nodes at either end of a cut link, whether they were selected or not.
  const unheard = new Set([...grudge.values()].flatMap(set => [...set]))
  const targets = nodes.map(({ name }) => name).filter(name => unheard.has(name) || (grudge.get(name)?.size ?? 0) > 0)
  return { ...compiled, targets, grudge, ...sides }
}

/** Returns the services that a fault names, in `select.names` or in its own fields. */
export function servicesNamedBy({ select, action }: ExperimentFault, nodes: readonly SelectableNode[]): string[] {
  const names = [...(select.names ?? []), ...(faultTypeOf(action).nodeNames?.(action) ?? []).map(([, name]) => name)]
  return servicesOf(nodes).flatMap(({ name }) => (names.includes(name) ? name : []))
}

/**
 * Compiles a fault that names services. Of the links that its shape would cut, it keeps only those between a service
 * and a node that the service uses.
 */
function compileOnServices(fault: ExperimentFault, nodes: readonly SelectableNode[], rng: Rng): CompiledFault {
  const { cut } = faultTypeOf(fault.action)
  const named = servicesNamedBy(fault, nodes)
  const services = servicesOf(nodes)
    .filter(({ name }) => named.includes(name))
    .map(service => ({ ...service, group: service.name, role: SERVICE_ROLE, region: '' }))
  const chosen = selectNodes(services, fault.select, rng)
  const selected = new Set(chosen.map(({ name }) => name))
  const traits = traitsOfFault(fault)
  // `outage` says whether the service is unusable for the whole fault, or only briefly, as in a restart.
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
