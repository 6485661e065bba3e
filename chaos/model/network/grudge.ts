// A grudge lists, for each node, the nodes whose traffic it drops. The term and the form come from Jepsen. An
// asymmetric grudge is a one-way cut.

export const directions = ['both', 'in', 'out'] as const
export type Direction = (typeof directions)[number]

export type Grudge = ReadonlyMap<string, ReadonlySet<string>>

/** The links that a partition cuts, and the sides that it separates. */
export interface Cut {
  readonly grudge: Grudge
  /** Sides that must not hear each other over any path; absent for shapes in which some nodes hear both sides. */
  readonly sides?: readonly (readonly string[])[]
  /** The validators whose twins run, by the names of these twins. Only `grudge` names the twins too. */
  readonly twinNodes?: ReadonlyMap<string, string>
}

/** Returns whether traffic from one node to the other is dropped. */
export const drops = (grudge: Grudge, from: string, to: string): boolean => grudge.get(to)?.has(from) ?? false

/** Cuts all sides off from each other. With `in` or `out`, only that direction is cut, as seen from the first side. */
export function grudgeBetween(sides: readonly (readonly string[])[], direction: Direction = 'both'): Grudge {
  const grudge = new Map<string, Set<string>>()
  for (const [mine, side] of sides.entries()) {
    // With `in`, the first side hears no other side. With `out`, each other side hears only itself.
    const deaf = direction === 'both' || (direction === 'in') === (mine === 0)
    const others = sides.flatMap((other, index) => (index === mine ? [] : other))
    for (const node of side) grudge.set(node, new Set(deaf ? others : []))
  }
  return grudge
}
