// A plan takes time in proportion to the nodes of its testnet, and every pod that starts changes several times. Changes
// of a large testnet are therefore collected and planned together; otherwise the work would grow with the square of
// its size.

/** A testnet with fewer nodes is planned immediately. */
const MIN_NODES = 100
/** Each node adds this much to the wait, which is about ten times what it adds to a plan (docs/benchmarks.md). */
const MS_PER_NODE = 0.1
const MAX_BATCH_MS = 500

/** Returns how long changes are collected before a reconciliation. */
export const batchMs = (nodes: number): number => (nodes < MIN_NODES ? 0 : Math.min(nodes * MS_PER_NODE, MAX_BATCH_MS))
