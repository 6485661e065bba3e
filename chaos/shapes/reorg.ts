// The sides of a reorg.
import { heaviestNodes, type SelectableNode } from '../select.ts'

export const producersAmong = <N extends SelectableNode>(nodes: readonly N[]): N[] =>
  nodes.filter(({ weight = 0 }) => weight > 0)

/** Returns the nodes that give up their blocks: the selected ones, and the second heaviest producer if none of them is one. */
export function losingSide<N extends SelectableNode>(selected: readonly N[], all: readonly N[]): N[] {
  if (producersAmong(selected).length > 0) return [...selected]
  const [first] = heaviestNodes(producersAmong(all))
  const [second] = heaviestNodes(producersAmong(all).filter(node => node !== first))
  return all.filter(node => node === second || selected.includes(node))
}
