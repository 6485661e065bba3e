// The partition of the fault `twins`: the selected validators are on one side, and their twins on the other.
import { isProducer } from '../../../api/testnet/roles.ts'
import type { Cut } from '../../model/network/grudge.ts'
import { grudgeBetween } from '../../model/network/grudge.ts'
import type { SelectableNode } from '../../model/select.ts'
import { halves } from '../partition/shapes/halves.ts'

/**
 * `chosen`: the nodes on the side of the twins, where the experiment names them. `sides` lists no twins, because they are not
 * judged; the side of the twins is the second.
 */
export function twinsCut(
  selected: readonly SelectableNode[],
  all: readonly SelectableNode[],
  chosen: readonly string[] | undefined,
): Cut {
  const twins = new Map(selected.flatMap(({ name, twin }) => (twin ? [[twin.name, name] as const] : [])))
  const others = all.filter(node => !selected.includes(node))
  const joining = new Set(chosen ?? usualSide(others, selected.length))
  const far = others.map(({ name }) => name).filter(name => joining.has(name))
  const near = all.map(({ name }) => name).filter(name => !far.includes(name))
  return { grudge: grudgeBetween([near, [...far, ...twins.keys()]]), sides: [near, far], twinNodes: twins }
}

/**
 * Half of the other nodes, but so many validators that the side has more than two thirds of them. A side that makes no blocks
 * would not show that its twins sign.
 */
function usualSide(others: readonly SelectableNode[], twins: number): string[] {
  const validators = others.flatMap(({ name, role }) => (isProducer({ role }) ? [name] : []))
  const rest = others.flatMap(({ name, role }) => (isProducer({ role }) ? [] : [name]))
  const quorum = Math.floor((2 * (validators.length + twins)) / 3) + 1
  return [...validators.slice(0, Math.max(Math.ceil(validators.length / 2), quorum - twins)), ...halves(rest)[0]!]
}
