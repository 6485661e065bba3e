// The partition of the fault `twins`: the selected validators are on one side, and their twins on the other.
//
// A *twin* is a second node with a validator's signing key.
import { isProducer } from '../../../api/testnet/roles.ts'
import type { Cut } from '../../model/network/grudge.ts'
import { grudgeBetween } from '../../model/network/grudge.ts'
import type { SelectableNode } from '../../model/select.ts'
import { halves } from '../partition/shapes/halves.ts'

/**
 * Returns the cut between the validators and their twins. `chosen` has the nodes on the side of the twins, if the
 * experiment names them. The side of the twins is the second of `sides`, but the twins themselves are not listed there,
 * because they are not judged.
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
 * Returns the default side of the twins. It has half of the other nodes, and enough validators to have more than two
 * thirds of all validators together with the twins. A side that makes no blocks would not show that its twins sign.
 */
function usualSide(others: readonly SelectableNode[], twins: number): string[] {
  const validators = others.flatMap(({ name, role }) => (isProducer({ role }) ? [name] : []))
  const rest = others.flatMap(({ name, role }) => (isProducer({ role }) ? [] : [name]))
  const quorum = Math.floor((2 * (validators.length + twins)) / 3) + 1
  return [...validators.slice(0, Math.max(Math.ceil(validators.length / 2), quorum - twins)), ...halves(rest)[0]]
}
