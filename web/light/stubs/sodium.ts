// Replaces libsodium in the browser's light node. The node's code needs it to match its mempool against a filter, and
// a light node has no mempool.
export default undefined
