// The part of chaos/branches.ts that the dashboard needs. It imports nothing below sdk/ but api/ and foundation/.
export { branchByNode, branchLabel, chainsOf, forkText, TRUNK } from '../../chaos/branches.ts'
