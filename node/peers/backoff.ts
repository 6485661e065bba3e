// When a peer may be dialled again, and how long a dial may take.
import { exponentialDelayMs } from '../../foundation/async/backoff.ts'
import { type BookEntry, FREE_EARLY_DISCONNECTS, hasTurnedAway } from './address-book.ts'

const BACKOFF_BASE_MS = 250
export const BACKOFF_CAP_MS = 60_000
/** For peers that once worked, while we have too few: a heal must not take longer because the cut was long. */
export const URGENT_CAP_MS = 500

/** Enough for TCP, Noise, Yamux and the gater over an unknown path. */
const DIAL_TIMEOUT_MS = 5_000
/** A lost SYN is repeated only after a second, then two: a fresh dial is sooner through a link that has just healed. */
const REDIAL_TIMEOUT_MIN_MS = 1_000
/** Round trips of a handshake, with room for slow answers. */
const HANDSHAKE_ROUND_TRIPS = 8

/**
 * Milliseconds to wait after the last of `failures` failed dials: exponential, and spread over its upper half by
 * `jitter`.
 */
export function backoffMs(failures: number, jitter: number, urgent: boolean): number {
  const maxMs = urgent ? URGENT_CAP_MS : BACKOFF_CAP_MS
  return exponentialDelayMs({ baseMs: BACKOFF_BASE_MS, maxMs }, failures) * (0.5 + 0.5 * jitter)
}

const EARLY_DISCONNECT_CAP_MS = 5_000

/** True when the entry may be dialled now. */
export function isDue(entry: BookEntry, now: number, urgent: boolean): boolean {
  const { lastAttempt, lastSuccess, failures, jitter, earlyDisconnects = 0 } = entry
  const earlyBackoffMs = Math.min(
    EARLY_DISCONNECT_CAP_MS,
    backoffMs(Math.max(0, earlyDisconnects - FREE_EARLY_DISCONNECTS), jitter, false),
  )
  if (earlyBackoffMs > 0 && lastSuccess !== null && now - lastSuccess < earlyBackoffMs) return false
  return lastAttempt === null || now - lastAttempt >= backoffMs(failures, jitter, urgent)
}

/** False while the node backs off from a full bootstrap node. The wait doubles with each visit. */
export function mayVisit(entry: BookEntry, now: number): boolean {
  if (entry.source !== 'bootstrap' || !hasTurnedAway(entry)) return true
  return now - entry.lastSuccess! >= backoffMs(entry.earlyDisconnects!, 1, false)
}

/** Redials that get the whole time-out: every fourth, for a peer or a machine that has become slow. */
const PATIENT_EVERY = 4

/** Whole milliseconds a dial of this peer may take. */
export function dialTimeoutMs(entry: BookEntry): number {
  if (entry.latencyMs === null || entry.failures % PATIENT_EVERY === PATIENT_EVERY - 1) return DIAL_TIMEOUT_MS
  return Math.min(DIAL_TIMEOUT_MS, REDIAL_TIMEOUT_MIN_MS + Math.ceil(HANDSHAKE_ROUND_TRIPS * entry.latencyMs))
}
