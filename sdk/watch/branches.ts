// The part of chaos/ that the dashboard needs. It imports nothing below sdk/ but api/ and foundation/.
export { branchByNode, branchLabel, chainsOf, forkText, TRUNK } from '../../chaos/branches.ts'
export { roundText } from '../../chaos/consensus-rounds.ts'
