// Finds the branches of the chain in a recorded run, and which node followed which over time. The charts of the HTML
// report draw them, under the same names that the live screens gave them.

import type { RunHistory } from '../../../history/history.ts'
import { type BranchHistory, branchHistory } from '../../../model/chain/branch-history.ts'
import { BranchNames, branchByNode } from '../../../model/chain/branches.ts'

export function branchesOf({ rounds, ended }: RunHistory): BranchHistory {
  const names = new BranchNames(Number.POSITIVE_INFINITY)
  // All forks are learned first, so that a branch has its final name from its first block on.
  for (const { views } of rounds) names.learn(views)
  const samples = rounds.map(({ at, views, silent }) => {
    const branches = names.of(views)
    const answered = [...branchByNode(branches)].map(([node, { name }]) => [node, name] as const)
    return { at, branches, nodes: new Map([...answered, ...silent.map(node => [node, undefined] as const)]) }
  })
  return branchHistory(samples, ended)
}
