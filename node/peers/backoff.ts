// When a peer may be dialled again, and how long a dial may take.
import { exponentialDelayMs } from '../../foundation/async/backoff.ts'
import { type BookEntry, FREE_EARLY_DISCONNECTS, hasTurnedAway } from './address-book.ts'

const BACKOFF_BASE_MS = 250
export const BACKOFF_CAP_MS = 60_000
/**
 * The cap for peers that once worked, while the node has too few. A heal must not take longer because the cut was long.
 */
export const URGENT_CAP_MS = 500

/** This is enough for TCP, Noise, Yamux and the gater over an unknown path. */
const DIAL_TIMEOUT_MS = 5_000
/** TCP repeats a lost SYN only after one second, and then two. A fresh dial gets through a healed link sooner. */
const REDIAL_TIMEOUT_MIN_MS = 1_000
/** The round trips of a handshake, with room for slow answers. */
const HANDSHAKE_ROUND_TRIPS = 8

/**
 * Returns the wait after `failures` failed dials. It grows exponentially, and `jitter` (0 to 1) spreads it over its
 * upper half. `urgent` lowers the cap to `URGENT_CAP_MS`.
 */
export function backoffMs(failures: number, jitter: number, urgent: boolean): number {
  const maxMs = urgent ? URGENT_CAP_MS : BACKOFF_CAP_MS
  return exponentialDelayMs({ baseMs: BACKOFF_BASE_MS, maxMs }, failures) * (0.5 + 0.5 * jitter)
}

/** The longest backoff from a peer that accepts connections and closes them immediately, as a full one does. */
const EARLY_DISCONNECT_CAP_MS = 5_000

/** Returns whether both backoffs are over: the one after failed dials, and the one after early disconnects. */
export function isDue(entry: BookEntry, now: number, urgent: boolean): boolean {
  const { lastAttempt, lastSuccess, failures, jitter, earlyDisconnects = 0 } = entry
  const earlyBackoffMs = Math.min(
    EARLY_DISCONNECT_CAP_MS,
    backoffMs(Math.max(0, earlyDisconnects - FREE_EARLY_DISCONNECTS), jitter, false),
  )
  if (earlyBackoffMs > 0 && lastSuccess !== null && now - lastSuccess < earlyBackoffMs) return false
  return lastAttempt === null || now - lastAttempt >= backoffMs(failures, jitter, urgent)
}

/**
 * Returns false while the node backs off from a bootstrap node that had no free slot. That wait doubles with each
 * refused connection.
 */
export function mayVisit(entry: BookEntry, now: number): boolean {
  const { source, lastSuccess, earlyDisconnects = 0 } = entry
  if (source !== 'bootstrap' || !hasTurnedAway(entry)) return true
  return lastSuccess === null || now - lastSuccess >= backoffMs(earlyDisconnects, 1, false)
}

/** Every fourth redial gets the whole timeout, in case the peer or the machine has become slow. */
const PATIENT_EVERY = 4

/** Returns how long a dial of this peer may take, in whole milliseconds. */
export function dialTimeoutMs(entry: BookEntry): number {
  if (entry.latencyMs === null || entry.failures % PATIENT_EVERY === PATIENT_EVERY - 1) return DIAL_TIMEOUT_MS
  return Math.min(DIAL_TIMEOUT_MS, REDIAL_TIMEOUT_MIN_MS + Math.ceil(HANDSHAKE_ROUND_TRIPS * entry.latencyMs))
}
