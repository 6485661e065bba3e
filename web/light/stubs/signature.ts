// Replaces node/validation/signature.ts and its threads in the browser. It applies the same rule without libsodium
// (ADR 7).
export { isValidBatch as areSigned } from '../../../node/validation/zebra/index.ts'

/** The light node already has a thread of its own. */
export const signatureThreads = (): never[] => []
