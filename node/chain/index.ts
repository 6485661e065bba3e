// The parts of the chain that the rest of the node uses.

export type { CheckedBlock } from './body.ts'
export { transactionJob } from './body.ts'
export {
  proveTransaction,
  verifyTransactionProof,
} from './body-proof.ts'
export * from './bounds.ts'
export * from './chain.ts'
export { sameVote } from './finality.ts'
export { genesisBlock } from './genesis.ts'
export { GenesisError } from './genesis-error.ts'
export { headerJobs } from './header-rules.ts'
export { equalBytes, fromHex, toHex } from './hex.ts'
export * from './orphans.ts'
export * from './pool.ts'
export {
  blockHash,
  bodyRoot,
  headerSigningRoot,
  transactionId,
  transactionRoot,
  voteSigningRoot,
} from './roots.ts'
export {
  DecodeError,
  decodeBlock,
  decodeBody,
  decodeCertificate,
  decodeHeader,
  decodeHeaders,
  decodeTransaction,
  decodeVote,
  encodeBlock,
  encodeBody,
  encodeCertificate,
  encodeHeader,
  encodeHeaders,
  encodeTransaction,
  encodeVote,
  headerOfBlock,
  joinBlock,
} from './ssz.ts'
export { proveAccount, verifyAccountProof } from './state/account-proof.ts'
export type { Account, State } from './state/accounts.ts'
export { selectedParent } from './tree.ts'
export type * from './types.ts'
