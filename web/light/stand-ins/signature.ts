// libsodium as WebAssembly, so that a browser accepts the same signatures as the nodes (ADR 20).
import sodium from 'libsodium-wrappers'

await sodium.ready

export default sodium

/** The light node already has a thread of its own. */
export const signatureThreads = (): never[] => []
