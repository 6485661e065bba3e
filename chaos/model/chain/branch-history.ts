// Computes which branch each node followed at each time, and whether each branch won or was abandoned. The charts of
// the report and of the web page show this. Pure.
import type { Branch } from '../../../api/observing/branch.ts'
import { branchLabel, isExcluded, TRUNK } from './branches.ts'

export interface BranchSample {
  /** Milliseconds since the epoch. */
  readonly at: number
  readonly branches: readonly Omit<Branch, 'members'>[]
  /** The name of each node's branch, or undefined for a node that did not answer. */
  readonly nodes: ReadonlyMap<string, string | undefined>
}

export interface BranchFate {
  readonly name: string
  /** A `shared` branch never had a rival. An `open` one has a rival that nodes still follow. */
  readonly fate: 'shared' | 'open' | 'won' | 'abandoned'
  /** The branch's colour, which is 0 for the blocks that all nodes end up with. */
  readonly colour: number
}

/** A time in which a node followed one branch. */
export interface HeadRun {
  readonly from: number
  readonly to: number
  /** The branch, or null while the node did not answer. */
  readonly branch: BranchFate | null
}

export interface BranchHistory {
  readonly samples: readonly BranchSample[]
  /** The branches by name, in the order in which they appeared. */
  readonly fates: ReadonlyMap<string, BranchFate>
  /** The branches that each node followed, in the order of time. */
  readonly runs: ReadonlyMap<string, readonly HeadRun[]>
}

/** Returns the history of the branches. `samples` are in the order of time, and the last one lasts until `end`. */
export function branchHistory(samples: readonly BranchSample[], end = 0): BranchHistory {
  const fates = fatesOf(samples)
  const runs = new Map<string, { from: number; to: number; branch: BranchFate | null }[]>()
  for (const [index, { at, nodes }] of samples.entries()) {
    const to = samples[index + 1]?.at ?? Math.max(at, end)
    for (const [node, name] of nodes) {
      const list = runs.get(node) ?? []
      const branch = fates.get(name ?? '') ?? null
      runs.set(node, list)
      const last = list.at(-1)
      if (last?.branch === branch) last.to = to
      else list.push({ from: at, to, branch })
    }
  }
  return { samples, fates, runs }
}

/** Returns the fate and the colour of each branch in the samples, by name. */
function fatesOf(samples: readonly BranchSample[]): Map<string, BranchFate> {
  const colours = new Map<string, number>()
  const abandoned = new Set<string>()
  /** A node that does not answer may still be on its last branch. */
  const last = new Map<string, string>()
  for (const { branches, nodes } of samples) {
    for (const [node, name] of nodes) if (name !== undefined) last.set(node, name)
    for (const { name, colour } of branches) {
      // A branch that nodes follow again is not abandoned. It keeps its last colour when its rivals are gone.
      colours.set(name, colour || (colours.get(name) ?? 0))
      abandoned.delete(name)
    }
    // A branch is abandoned once no node was last seen on it, and all chains that nodes follow are its rivals.
    const held = new Set(last.values())
    for (const name of branches.flatMap(({ rivals }) => rivals))
      if (!held.has(name) && isExcluded(name, branches)) abandoned.add(name)
  }
  const latest = samples.findLast(({ branches }) => branches.length > 0)?.branches ?? []
  // In the last sample, a branch has a colour only while some node is on a rival of it.
  const contested = new Set(latest.flatMap(({ name, colour, rivals }) => (colour ? [name, ...rivals] : rivals)))
  const winners = new Set(
    samples.flatMap(({ branches }) =>
      branches.flatMap(({ name, rivals }) => (rivals.some(rival => abandoned.has(rival)) ? name : [])),
    ),
  )
  return new Map(
    [...colours].map(([name, colour]): [string, BranchFate] => {
      if (abandoned.has(name)) return [name, { name, fate: 'abandoned', colour: colour || 1 }]
      if (contested.has(name)) return [name, { name, fate: 'open', colour: colour || 1 }]
      return [name, { name, fate: winners.has(name) ? 'won' : 'shared', colour: 0 }]
    }),
  )
}

/** Returns a text such as `branch 3fa2 (won)`. */
export const fateLabel = ({ name, fate }: BranchFate): string =>
  `${branchLabel(name)}${fate === 'won' || fate === 'abandoned' ? ` (${fate})` : ''}`

/** Returns the height of the highest head on these branches; null when no node was on one. */
export function heightOn(names: ReadonlySet<string>, { branches }: BranchSample): number | null {
  const heights = branches.flatMap(({ name, height }) => (names.has(name) ? height : []))
  return heights.length === 0 ? null : Math.max(...heights)
}

/** Returns the branches that nodes followed longest, at most `most`, in the order in which they appeared. */
export function longestBranches({ fates, runs }: BranchHistory, most: number): BranchFate[] {
  const times = new Map<BranchFate | null, number>()
  for (const { from, to, branch } of [...runs.values()].flat()) times.set(branch, (times.get(branch) ?? 0) + to - from)
  const timeOf = (branch: BranchFate): number => (branch.name === TRUNK ? Number.MAX_VALUE : (times.get(branch) ?? 0))
  const longest = [...fates.values()].sort((a, b) => timeOf(b) - timeOf(a)).slice(0, most)
  return [...fates.values()].filter(branch => longest.includes(branch))
}
