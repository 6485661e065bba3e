// How long the operator waits before it retries a request to the API server.
import type { Backoff } from '../../foundation/async/backoff.ts'

/**
 * Informers retry like client-go's reflector: soon after the first failure, and with jitter, so that many clients do
 * not retry together.
 */
export const informerBackoff: Backoff = { baseMs: 500, maxMs: 30_000 }
/**
 * Reconciliations retry as in controller-runtime, except that its maximum of 1,000 s is too long a wait after a fix.
 */
export const reconcileBackoff: Backoff = { baseMs: 5, maxMs: 120_000 }
/** A Retry-After header can cause at most this pause, so that a wrong header does not stop the operator. */
export const MAX_RETRY_AFTER_MS = 60_000

/**
 * Returns the pause that a Retry-After header requests, in seconds or as a date (RFC 9110, 10.2.3). Returns undefined
 * without a valid header.
 */
export function retryAfterMs(header: string | undefined, now: number): number | undefined {
  if (header === undefined) return undefined
  const asked = /^\s*\d+\s*$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - now
  return Number.isFinite(asked) ? Math.min(MAX_RETRY_AFTER_MS, Math.max(0, asked)) : undefined
}
