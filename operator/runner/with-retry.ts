// Retries requests while the API server cannot be reached or is temporarily unable to answer.
import { exponentialDelayMs } from '../../foundation/async/backoff.ts'
import { pause } from '../../foundation/async/pause.ts'
import { ApiError, ConnectionError } from '../runtime/api-error.ts'

const backoff = { baseMs: 200, maxMs: 3_000 }

/**
 * Retries `work` with backoff, and resolves with its result.
 * @throws Its last error, if a retry cannot help, the time is over or the signal has aborted.
 */
export async function withRetry<T>(withinMs: number, signal: AbortSignal, work: () => Promise<T>): Promise<T> {
  const deadline = performance.now() + withinMs
  for (let failures = 1; ; failures++) {
    try {
      return await work()
    } catch (error) {
      const asked = error instanceof ApiError ? (error.retryAfterMs ?? 0) : 0
      const waitMs = Math.max(exponentialDelayMs(backoff, failures), asked)
      if (!mayPass(error) || signal.aborted || performance.now() + waitMs > deadline) throw error
      await pause(waitMs, signal)
    }
  }
}

const mayPass = (error: unknown): boolean =>
  error instanceof ConnectionError || (error instanceof ApiError && (error.status >= 500 || error.status === 429))
