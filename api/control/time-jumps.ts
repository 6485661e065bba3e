// A *jump* sets the clocks of all nodes ahead at the same moment, for example to let days pass (ADR 19). After one, the
// chain's time is ahead of the true time for good. Everything that Trellis observes, records and shows is in true time,
// and these functions convert between the two. The code is pure.

import { z } from 'zod'

/** The number of jumps is limited, because each status of a node lists them all. */
export const MAX_TIME_JUMPS = 256
/**
 * The time may be at most a hundred years ahead. Times in nanoseconds, as Go and the kernel have them, end in the year
 * 2262.
 */
export const MAX_AHEAD_MS = 36_500 * 86_400_000

export const timeJumpsSchema = z
  .array(
    z.object({
      /** The true time at which all clocks jump, in milliseconds since the epoch. It identifies the jump. */
      at: z.int().positive(),
      byMs: z.int().positive().max(MAX_AHEAD_MS),
    }),
  )
  .max(MAX_TIME_JUMPS)

export type TimeJump = Readonly<z.infer<typeof timeJumpsSchema>[number]>
/** A list of jumps, the earliest first. A testnet whose time has never jumped may have no list. */
export type TimeJumps = readonly TimeJump[] | undefined

/** Returns each jump of these lists once, the earliest first. */
export function mergeJumps(...lists: readonly TimeJumps[]): TimeJump[] {
  const byTime = new Map(lists.flatMap(jumps => jumps ?? []).map(jump => [jump.at, jump]))
  return [...byTime.values()].sort((a, b) => a.at - b.at).slice(0, MAX_TIME_JUMPS)
}

/** Returns by how many milliseconds the chain's time is ahead at this true time. */
export const aheadMsAt = (jumps: TimeJumps, at: number): number =>
  (jumps ?? []).reduce((sum, jump) => (jump.at <= at ? sum + jump.byMs : sum), 0)

/**
 * Returns the true time at which the chain's clocks showed this time. A time that a jump has skipped comes from
 * rounding or from a skewed clock, and counts for the nearer end of that jump.
 */
export function trueTimeOf(jumps: TimeJumps, chainTime: number): number {
  return (jumps ?? []).reduce((time, { at, byMs }) => (time > at + byMs / 2 ? time - byMs : time), chainTime)
}

/** The time of the chain at one node. */
export interface ChainTime {
  /** All jumps that the node knows of. The last one may still be in the future. */
  readonly jumps: readonly TimeJump[]
  /** How far all processes of the node are known to be ahead. */
  readonly confirmedMs: number
  /** Called at the moment of each jump. */
  onJump: () => void
  /** Resolves when each process that starts has the chain's time. Rejects with the reason why it would not. */
  start(): Promise<void>
  stop(): void
}
