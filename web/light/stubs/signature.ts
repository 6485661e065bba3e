// In the place of node/validation/signature.ts and its threads: the same rule, without libsodium (ADR 20).
export { isValidBatch as areSigned } from '../../../node/validation/zebra/index.ts'

/** The light node already has a thread of its own. */
export const signatureThreads = (): never[] => []
