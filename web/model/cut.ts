// How the picture of the network shows the partitions that are in force, whether links still cross them or not. Pure.
import { MAX_SHOWN_SIDES, type WatchedFault } from '../../sdk/watch/picture.ts'

export interface CutInForce {
  /** Whether a partition has two nodes on different sides. Sides may overlap, and need not contain all nodes. */
  readonly areSeparated: (a: string, b: string) => boolean
  /** The title of each node's side, when the picture can group nodes by it: for one partition whose sides do not overlap. */
  readonly sides: ReadonlyMap<string, string> | undefined
}

/** Undefined without a partition. */
export function cutInForce(faults: readonly Pick<WatchedFault, 'members'>[]): CutInForce | undefined {
  const partitions = faults.flatMap(({ members = [] }) => (members.length > 1 ? [members.map(it => new Set(it))] : []))
  const [first, second] = partitions
  if (!first) return undefined
  const entries = first.flatMap((side, index) => [...side].map(node => [node, `side ${index + 1}`] as const))
  const sides = new Map(entries)
  return {
    areSeparated: (a, b) =>
      partitions.some(
        all => [a, b].every(node => all.some(side => side.has(node))) && !all.some(side => side.has(a) && side.has(b)),
      ),
    sides: !second && sides.size === entries.length && first.length <= MAX_SHOWN_SIDES ? sides : undefined,
  }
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
