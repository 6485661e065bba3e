// Chooses the injector, which is what applies the link rules of a run: the kernel, or the nodes themselves in
// userspace. The choice depends on the net agent and the kernel of each node. Pure.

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
  /** The node's kernel supports these features. This is undefined if there is no agent, or the agent did not answer. */
  readonly primitives: readonly Primitive[] | undefined
  /** This says why `primitives` is undefined. */
  readonly reason?: string
}

export interface InjectorChoice {
  readonly fidelity: 'kernel' | 'userspace'
  /**
   * These are the reasons why the kernel cannot inject the faults, each with its nodes. The list is empty if it can.
   */
  readonly reasons: readonly string[]
}

const MAX_REASONS = 5

/** Returns the link rules that the experiment will need, by node. Their ends are not set. */
export function rowsNeeded(experiment: Experiment, { nodes }: TestnetFacts): Map<string, LinkRow[]> {
  const needed = new Map<string, LinkRow[]>()
  for (const compiled of compile(experiment, nodes))
    for (const [node, row] of rowsOf(compiled, nodes, compiled.fault.name, 0))
      needed.set(node, [...(needed.get(node) ?? []), row])
  return needed
}

/** Returns the kernel features that the rules need and the kernel lacks, each once. */
export function missingForAny(rows: readonly LinkRow[], primitives: readonly Primitive[]): Primitive[] {
  const missing = rows
    .flatMap(({ classes }) => classes)
    .flatMap(({ link, direction }) => missingFor(link, direction, primitives))
  return [...new Map(missing.map(primitive => [primitive.name, primitive])).values()]
}

/**
 * Chooses the kernel if every node that needs rules has an agent whose kernel supports them, and userspace otherwise.
 * `injector: userspace` always gets userspace. `whyUnsupported` says whether the experiment can run with the choice.
 */
export function chooseInjector(
  injector: Experiment['injector'],
  needed: ReadonlyMap<string, readonly LinkRow[]>,
  found: readonly AgentStatus[],
): InjectorChoice {
  if (injector === 'userspace') return { fidelity: 'userspace', reasons: [] }
  // Kills and clock faults need no link rules, so either injector will do.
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

/** Returns why the kernel of a node cannot apply the rules, or undefined if it can. */
function whyNotAt(agent: AgentStatus | undefined, rows: readonly LinkRow[]): string | undefined {
  if (!agent?.primitives) return agent?.reason ?? 'no net agent'
  const missing = missingForAny(rows, agent.primitives)
  const names = missing.map(({ name, reason }) => (reason ? `${name} (${reason})` : name))
  return missing.length === 0 ? undefined : `the kernel lacks ${names.join(', ')}`
}

/** Returns why the chosen injector cannot inject the faults, or undefined if it can. */
export function whyUnsupported(
  { injector, faults }: Pick<Experiment, 'injector' | 'faults'>,
  { fidelity, reasons }: InjectorChoice,
): string | undefined {
  if (injector === 'kernel' && reasons.length > 0) return `\`injector: kernel\` is not possible: ${reasons.join('; ')}`
  const needed = faults.map(({ action }) => whyOnlyKernel(traitsOf(action))).find(why => why !== undefined)
  if (fidelity === 'kernel' || needed === undefined) return undefined
  return `${needed}, but the kernel cannot be used: ${reasons.join('; ') || 'the experiment says `injector: userspace`'}`
}
