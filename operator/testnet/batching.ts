// A plan takes time in proportion to the nodes of its testnet, and every pod that starts changes several times. Changes of a
// large testnet are therefore collected and planned together; otherwise the work would grow with the square of its size.

/** Smaller testnets are planned at once. */
const MIN_NODES = 100
/** About ten times what a node adds to a plan (docs/benchmarks.md). */
const MS_PER_NODE = 0.1
const MAX_BATCH_MS = 500

/** How long changes are collected before a reconciliation. */
export const batchMs = (nodes: number): number => (nodes < MIN_NODES ? 0 : Math.min(nodes * MS_PER_NODE, MAX_BATCH_MS))
