// Replaces libsodium in the browser. The node's code needs it to match a pool against a filter, and a light node has
// no pool.
export default undefined
