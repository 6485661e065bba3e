// How long the operator waits before it retries a request to the API server.
import type { Backoff } from '../../foundation/async/backoff.ts'

/** Like that of client-go's reflector, it is short after the first failure, and has jitter so that many clients do not retry together. */
export const informerBackoff: Backoff = { baseMs: 500, maxMs: 30_000 }
/** As in controller-runtime, but its maximum of 1,000 s is too long to wait after an object was fixed. */
export const reconcileBackoff: Backoff = { baseMs: 5, maxMs: 120_000 }
/** Longest pause that a Retry-After header can cause, so that a wrong header does not stop the operator. */
export const MAX_RETRY_AFTER_MS = 60_000

/** The pause that a Retry-After header requests, as seconds or a date (RFC 9110, 10.2.3); undefined without a valid one. */
export function retryAfterMs(header: string | undefined, now: number): number | undefined {
  if (header === undefined) return undefined
  const asked = /^\s*\d+\s*$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - now
  return Number.isFinite(asked) ? Math.min(MAX_RETRY_AFTER_MS, Math.max(0, asked)) : undefined
}
