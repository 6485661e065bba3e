// Decides how long the operator collects the changes of a testnet before it reconciles. Planning takes time in
// proportion to the number of nodes, and every pod that starts changes several times. Without batching, the work would
// grow with the square of the testnet's size.

/** A testnet with fewer nodes is planned immediately. */
const MIN_NODES = 100
/** Each node adds this much to the wait, which is about ten times what it adds to a plan (docs/benchmarks.md). */
const MS_PER_NODE = 0.1
const MAX_BATCH_MS = 500

/** Returns how long changes are collected before a reconciliation. */
export const batchMs = (nodes: number): number => (nodes < MIN_NODES ? 0 : Math.min(nodes * MS_PER_NODE, MAX_BATCH_MS))
