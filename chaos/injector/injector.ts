// Decides whether the kernel or the nodes themselves inject the faults, from what was found at each node. Pure.

import type { LinkRow } from '../../api/control/link.ts'
import { listed } from '../../foundation/text/listed.ts'
import { missingFor, type Primitive } from '../../runtime/network/preflight.ts'
import { compile } from '../faults/compile.ts'
import { traitsOf } from '../faults/table.ts'
import { rowsOf } from '../model/network/link-rules.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { whyOnlyKernel } from '../model/traits.ts'
import type { Experiment } from '../model/values.ts'

export interface AgentStatus {
  readonly node: string
  /** What its kernel supports; undefined when there is no agent, or it did not answer. */
  readonly primitives: readonly Primitive[] | undefined
  /** Why `primitives` is undefined. */
  readonly reason?: string
}

export interface InjectorChoice {
  readonly fidelity: 'kernel' | 'userspace'
  /** Why the kernel cannot inject the faults, each reason once with its nodes; empty when it can. */
  readonly reasons: readonly string[]
}

const MAX_REASONS = 5

/** The rows that the experiment will need, by node. Their ends are not set. */
export function rowsNeeded(experiment: Experiment, { nodes }: TestnetFacts): Map<string, LinkRow[]> {
  const needed = new Map<string, LinkRow[]>()
  for (const compiled of compile(experiment, nodes))
    for (const [node, row] of rowsOf(compiled, nodes, compiled.fault.name, 0))
      needed.set(node, [...(needed.get(node) ?? []), row])
  return needed
}

/** The kernel features that the rows need and the kernel lacks, without repetitions. */
export function missingForAny(rows: readonly LinkRow[], primitives: readonly Primitive[]): Primitive[] {
  const missing = rows
    .flatMap(({ classes }) => classes)
    .flatMap(({ link, direction }) => missingFor(link, direction, primitives))
  return [...new Map(missing.map(primitive => [primitive.name, primitive])).values()]
}

/**
 * The experiment's choice. Without one: the kernel if every node with rows has an agent whose kernel supports them, else
 * the nodes.
 */
export function chooseInjector(
  injector: Experiment['injector'],
  needed: ReadonlyMap<string, readonly LinkRow[]>,
  found: readonly AgentStatus[],
): InjectorChoice {
  if (injector === 'userspace') return { fidelity: 'userspace', reasons: [] }
  // Kills and clock faults need no link rows, so both injectors can make them.
  if (needed.size === 0) return { fidelity: injector === 'kernel' ? 'kernel' : 'userspace', reasons: [] }
  const byNode = new Map(found.map(agent => [agent.node, agent]))
  const nodesByReason = new Map<string, string[]>()
  for (const [node, rows] of needed) {
    const reason = whyNotAt(byNode.get(node), rows)
    if (reason !== undefined) nodesByReason.set(reason, [...(nodesByReason.get(reason) ?? []), node])
  }
  if (nodesByReason.size === 0) return { fidelity: 'kernel', reasons: [] }
  const reasons = [...nodesByReason].map(([reason, nodes]) => `${listed(nodes)}: ${reason}`)
  const rest = reasons.length - MAX_REASONS
  return {
    fidelity: 'userspace',
    reasons: [...reasons.slice(0, MAX_REASONS), ...(rest > 0 ? [`and ${rest} more`] : [])],
  }
}

/** Why the kernel of a node cannot inject the rows; undefined when it can. */
function whyNotAt(agent: AgentStatus | undefined, rows: readonly LinkRow[]): string | undefined {
  if (!agent?.primitives) return agent?.reason ?? 'no net agent'
  const missing = missingForAny(rows, agent.primitives)
  const names = missing.map(({ name, reason }) => (reason ? `${name} (${reason})` : name))
  return missing.length === 0 ? undefined : `the kernel lacks ${names.join(', ')}`
}

/** Why the faults cannot be injected; undefined when they can. */
export function whyUnsupported(
  { injector, faults }: Pick<Experiment, 'injector' | 'faults'>,
  { fidelity, reasons }: InjectorChoice,
): string | undefined {
  if (injector === 'kernel' && reasons.length > 0) return `\`injector: kernel\` is not possible: ${reasons.join('; ')}`
  const needed = faults.map(({ action }) => whyOnlyKernel(traitsOf(action))).find(why => why !== undefined)
  if (fidelity === 'kernel' || needed === undefined) return undefined
  return `${needed}, but the kernel cannot be used: ${reasons.join('; ') || 'the experiment says `injector: userspace`'}`
}
