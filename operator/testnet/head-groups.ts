// Groups the nodes of a testnet by the chain they follow, as the verdict does, and adds the depth of each fork. Pure.
import type { NodeStatus } from '../../api/observation.ts'
import { forkDepth, type HeadGroup as Group, headGroups as group, type NodeChain } from '../../chaos/convergence.ts'

export interface ForkedHeadGroup extends Group {
  /**
   * Blocks since the fork from the first group's chain, below the lower head; 0 for the first group, null when the fork is
   * older than the reported blocks.
   */
  readonly forkDepth: number | null
}

export type HeadStatus = Pick<NodeStatus, 'name' | 'head' | 'recent' | 'storeFailure'>

/** The nodes whose heads count. One that cannot store data still reports its last head, which would look like a fork. */
export const followers = <T extends Pick<HeadStatus, 'storeFailure'>>(statuses: readonly T[]): T[] =>
  statuses.filter(({ storeFailure }) => storeFailure === undefined)

export const chainView = ({ name, head, recent }: HeadStatus): NodeChain => ({
  name,
  height: head.height,
  recent: recent[0]?.hash === head.hash ? recent.map(({ hash }) => hash) : [head.hash],
})

/**
 * The chains of the `followers`, the highest head first. Nodes that differ only at the tip are one group, because that is
 * normal in healthy networks.
 */
export function forkedHeadGroups(statuses: readonly HeadStatus[]): ForkedHeadGroup[] {
  // Chains are compared once for each head, because thousands of nodes may share one.
  const byHead = Map.groupBy(followers(statuses), ({ head }) => head.hash)
  const views = [...byHead.values()].map(([first]) => chainView(first!))
  const nodesOf = new Map(views.map(view => [view.name, byHead.get(view.recent[0] ?? '') ?? []]))
  const groups = group(views)
  const viewOf = (of: Group | undefined): NodeChain | undefined => views.find(view => view.recent[0] === of?.hash)
  const main = viewOf(groups[0])
  return groups.map((each, index) => {
    const view = viewOf(each)
    return {
      ...each,
      members: each.members.flatMap(name => nodesOf.get(name)?.map(node => node.name) ?? []),
      forkDepth: index === 0 || !view || !main ? 0 : (forkDepth(main, view) ?? null),
    }
  })
}
