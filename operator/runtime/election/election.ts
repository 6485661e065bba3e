// Leader election on a Lease, as a state machine without I/O and without a clock. The scheme is that of client-go: the
// holder renews the lease, and other processes take it when they have seen no renewal for its duration, by their own
// clocks. Clocks of different machines are never compared. Times are monotonic milliseconds of this process.

import { microTime } from '../resource.ts'

export interface ElectionTimes {
  /** How long other processes wait after the last renewal they saw. */
  readonly leaseMs: number
  /**
   * A leader that could not renew for this long stops writing. It is less than `leaseMs`, so that the writes end before
   * another process leads.
   */
  readonly renewMs: number
  /** The time from one request for the lease to the next. */
  readonly retryMs: number
  /** The time between two renewals while this process leads. The default is `retryMs`. */
  readonly renewEveryMs?: number
}
export const electionTimes: ElectionTimes = { leaseMs: 15_000, renewMs: 10_000, retryMs: 2_000, renewEveryMs: 400 }

/** The spec of a Lease; times are RFC 3339 with microseconds. */
export interface LeaseRecord {
  readonly holderIdentity: string
  readonly leaseDurationSeconds: number
  readonly acquireTime: string
  readonly renewTime: string
  readonly leaseTransitions: number
}

export interface SeenLease {
  readonly record: LeaseRecord
  readonly resourceVersion: string
}

export interface Election {
  readonly identity: string
  readonly times: ElectionTimes
  /** The lease as last read, undefined when there is none. */
  readonly seen: SeenLease | undefined
  /** When this version of the lease was first read. */
  readonly seenAt: number
  /** When this process sent its last successful renewal; undefined while it does not hold the lease. */
  readonly heldSince: number | undefined
}

export const newElection = (identity: string, times: ElectionTimes = electionTimes): Election => ({
  identity,
  times,
  seen: undefined,
  seenAt: Number.NEGATIVE_INFINITY,
  heldSince: undefined,
})

/** Returns the state after the lease was read. */
export function observed(state: Election, seen: SeenLease | undefined, now: number): Election {
  if (seen?.resourceVersion === state.seen?.resourceVersion) return state
  const held = seen?.record.holderIdentity === state.identity ? state.heldSince : undefined
  return { ...state, seen, seenAt: now, heldSince: held }
}

/** Returns the state after a successful write. The lease counts from `sentAt`, when the request was sent. */
export const afterWrite = (state: Election, seen: SeenLease, sentAt: number, now: number): Election => ({
  ...state,
  seen,
  seenAt: now,
  heldSince: seen.record.holderIdentity === state.identity ? sentAt : undefined,
})

/** Returns until when this process may write; in the past or -Infinity when it may not. */
export const mayWriteUntil = ({ heldSince, times }: Election): number =>
  heldSince === undefined ? Number.NEGATIVE_INFINITY : heldSince + times.renewMs

export const mayWrite = (state: Election, now: number): boolean => now < mayWriteUntil(state)

export type ElectionStep =
  /** Write this record, but only if the lease is unchanged (or still absent). */
  { readonly kind: 'write'; readonly record: LeaseRecord } | { readonly kind: 'wait'; readonly holder: string }

/** Returns the next step after the lease was read. `wallClock` is only for people who read the lease. */
export function decide(state: Election, now: number, wallClock: Date): ElectionStep {
  const { identity, seen, seenAt, times } = state
  const at = microTime(wallClock)
  const leaseDurationSeconds = Math.round(times.leaseMs / 1_000)
  const ours = { holderIdentity: identity, leaseDurationSeconds, renewTime: at }
  if (!seen) return { kind: 'write', record: { ...ours, acquireTime: at, leaseTransitions: 0 } }
  const { holderIdentity, acquireTime, leaseTransitions } = seen.record
  // After a pause or a restart under the same name this process is the holder, but may not write any more.
  if (holderIdentity === identity && mayWrite(state, now))
    return { kind: 'write', record: { ...ours, acquireTime, leaseTransitions } }
  const free =
    holderIdentity === '' || now >= seenAt + Math.max(times.leaseMs, seen.record.leaseDurationSeconds * 1_000)
  if (!free && holderIdentity !== identity) return { kind: 'wait', holder: holderIdentity }
  return { kind: 'write', record: { ...ours, acquireTime: at, leaseTransitions: leaseTransitions + 1 } }
}

/**
 * Returns the record that lets another process lead immediately, or undefined if this process does not hold the lease.
 */
export function released(state: Election, wallClock: Date): LeaseRecord | undefined {
  if (state.heldSince === undefined || state.seen?.record.holderIdentity !== state.identity) return undefined
  const at = microTime(wallClock)
  const { leaseTransitions } = state.seen.record
  return { holderIdentity: '', leaseDurationSeconds: 1, acquireTime: at, renewTime: at, leaseTransitions }
}
