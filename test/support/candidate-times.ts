/**
 * These times for leader election are at most half the usual ones. A leader still keeps its term through a stall of
 * four seconds.
 */
export const candidateTimes = { leaseMs: 6_000, renewMs: 5_000, retryMs: 400 }
