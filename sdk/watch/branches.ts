// The part of chaos/ that the dashboard needs. It imports nothing below sdk/ but api/ and foundation/.

export { roundText } from '../../chaos/history/chain/consensus-rounds.ts'
export { branchByNode, branchLabel, chainsOf, forkText, TRUNK } from '../../chaos/model/chain/branches.ts'
