// Decides how the page's drawing of the network shows the *cuts*, which are the active partitions. It goes by the
// faults, and not by the connections that are still open. This file is pure.
import { MAX_SHOWN_SIDES, type WatchedFault } from '../../sdk/watch/picture.ts'

export interface CutInForce {
  /**
   * Returns whether a partition has the two nodes on different sides. Sides may overlap, and need not contain
   * all nodes.
   */
  readonly areSeparated: (a: string, b: string) => boolean
  /**
   * This has the title of each node's side. It is set only for a single partition with few sides that do not overlap.
   */
  readonly sides: ReadonlyMap<string, string> | undefined
}

/** Combines the partitions among the faults. Returns undefined if there is none. */
export function cutInForce(faults: readonly Pick<WatchedFault, 'members'>[]): CutInForce | undefined {
  const partitions = faults.flatMap(({ members = [] }) => (members.length > 1 ? [members.map(it => new Set(it))] : []))
  const [first, second] = partitions
  if (!first) return undefined
  const entries = first.flatMap((side, index) => [...side].map(node => [node, `side ${index + 1}`] as const))
  const sides = new Map(entries)
  const canGroupBySide = !second && sides.size === entries.length && first.length <= MAX_SHOWN_SIDES
  return {
    areSeparated: (a, b) => partitions.some(partition => separates(partition, a, b)),
    sides: canGroupBySide ? sides : undefined,
  }
}

function separates(sides: readonly ReadonlySet<string>[], a: string, b: string): boolean {
  const areBothOnSides = [a, b].every(node => sides.some(side => side.has(node)))
  return areBothOnSides && !sides.some(side => side.has(a) && side.has(b))
}

/** Returns the nodes for `networkLayout`: by side where the cut allows it, otherwise by region. */
export function groupedNodes(
  nodes: readonly { readonly name: string; readonly region: string }[],
  cut: CutInForce | undefined,
): readonly { readonly name: string; readonly region: string }[] {
  const sides = cut?.sides
  if (!sides) return nodes
  return nodes
    .map(({ name }) => ({ name, region: sides.get(name) ?? 'not cut off' }))
    .sort((a, b) => a.region.localeCompare(b.region))
}
