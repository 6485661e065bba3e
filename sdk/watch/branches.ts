// Re-exports the part of chaos/ that the dashboard needs. Below sdk/, the dashboard may import only api/ and
// foundation/.

export { roundText } from '../../chaos/history/chain/consensus-rounds.ts'
export { branchByNode, branchLabel, chainsOf, forkText, TRUNK } from '../../chaos/model/chain/branches.ts'
