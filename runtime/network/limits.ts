// The limits on everything that `KernelLinks` and the net agent store or read.

/**
 * The limit on experiments with link rules at one time. A runner may use a separate name for each fault, so this allows
 * 4 experiments of 64 faults.
 */
export const MAX_EXPERIMENTS = 256
/** The limit on the link rules of one experiment, which has one for each of its faults. */
export const MAX_AGENT_ROWS = 64
/** The limit on the peers that all link rules together name. */
export const MAX_MEMBERS = 65_536
/**
 * The limit on traffic classes. There is one for each different link that delays, and one for each node whose link has
 * a rate. Twice as many exist while they are replaced, and their numbers must stay below `INNER_HANDLES` (tc-names.ts).
 */
export const MAX_CLASSES = 4_096
/** This many ended link rules and ended experiments are kept. The oldest are removed first. */
export const MAX_ENDED = 1_024
/** A link rule of 10,000 peers takes about 1.5 MiB. */
export const MAX_AGENT_REQUEST_BYTES = 8 * 1024 * 1024
/** The longest lease, unless another limit is configured. */
export const DEFAULT_MAX_LEASE_MS = 60_000
/** Largest output of the kernel's tools: the counters of 65,536 members that lose packets take about 18 MiB. */
export const MAX_OUTPUT_BYTES = 32 * 1024 * 1024
/** Time limit for commands of the kernel's tools. */
export const COMMAND_TIMEOUT_MS = 10_000
/**
 * A timeout that rounds to zero ticks of the kernel's clock (10 ms at 100 Hz) makes a member that never expires:
 * members with less time left than this are not added.
 */
export const MIN_TIMEOUT_MS = 20
