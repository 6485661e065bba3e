// Groups the nodes of a testnet by the chain they follow, as the verdict does. Pure.

import type { Branch } from '../../api/observing/branch.ts'
import type { NodeStatus } from '../../api/observing/observation.ts'
import type { BranchNames } from '../../chaos/model/chain/branches.ts'
import { chainInStatus, headGroups as group, type HeadGroup } from '../../chaos/model/chain/convergence.ts'
import { required } from '../../foundation/required.ts'

export type HeadStatus = Pick<NodeStatus, 'name' | 'head' | 'recent' | 'storeFailure'>

/**
 * Returns the nodes whose heads count. A node that cannot store data still reports its last head, which would look like
 * a fork.
 */
export const followers = <T extends Pick<HeadStatus, 'storeFailure'>>(statuses: readonly T[]): T[] =>
  statuses.filter(({ storeFailure }) => storeFailure === undefined)

/**
 * Groups the `followers` by their chain, and returns the group with the highest head first. Nodes that differ only at
 * the tip are one group, because that is normal in healthy networks.
 */
export function statusHeadGroups(statuses: readonly HeadStatus[]): HeadGroup[] {
  // Chains are compared once for each head, because thousands of nodes may share one.
  const byHead = Map.groupBy(followers(statuses), ({ head }) => head.hash)
  const views = [...byHead.values()].map(([first]) => chainInStatus(required(first, 'a node with this head')))
  const nodesOf = new Map(views.map(view => [view.name, byHead.get(view.recent[0] ?? '') ?? []]))
  return group(views).map(each => ({
    ...each,
    members: each.members.flatMap(name => nodesOf.get(name)?.map(node => node.name) ?? []),
  }))
}

/** Returns the branches of the `followers`. `names` remembers them for its next round. */
export const statusBranches = (names: BranchNames, statuses: readonly HeadStatus[]): Branch[] =>
  names.of(followers(statuses).map(chainInStatus))
