// Decides whether an informer lists or watches next, and after which pause. An *informer* keeps a local copy (its
// *store*) of the API server's objects, as in client-go. Pure.
import { retryDelayMs } from '../../../foundation/async/backoff.ts'
import type { Rng } from '../../../foundation/math/random.ts'
import { informerBackoff } from '../backoff.ts'

export type StreamResult =
  | { readonly kind: 'listed' }
  /** The list is older than the store: an API server lags behind, or etcd was restored from a backup. */
  | { readonly kind: 'stale list' }
  /** The server ended the stream at the requested time. */
  | { readonly kind: 'ended'; readonly lastedMs: number }
  /** An event was older than the one before it: a proxy reorders or repeats events, or serves old ones. */
  | { readonly kind: 'disordered' }
  | {
      readonly kind: 'failed'
      /** HTTP status, or 0 when no answer came. */
      readonly status: number
      readonly reason: string
      readonly retryAfterMs?: number | undefined
      /** Whether an event or a bookmark had arrived, or the stream had lasted for SHORT_WATCH_MS. */
      readonly progressed: boolean
    }

export interface RetryState {
  /** The number of failures since the last successful list or watch. */
  readonly failures: number
  readonly staleLists: number
}
export const initialStanding: RetryState = { failures: 0, staleLists: 0 }

export interface InformerStep {
  readonly standing: RetryState
  readonly action: 'list' | 'watch'
  readonly delayMs: number
  /** True when the next list is accepted even if it is older than the store. */
  readonly acceptOlder: boolean
}

/** A stream that ends sooner counts as failed, so that there is a pause before the next one. */
export const SHORT_WATCH_MS = 1_000
/**
 * After this many outdated lists in a row, which take 15 s, the next one is accepted, because etcd was probably
 * restored.
 */
export const MAX_STALE_LISTS = 6

/** A watch cannot be resumed after these status codes, because the version or the resource is gone or refused. */
const needsList = new Set([400, 403, 404, 410])

/** Returns the informer's next action, and the pause before it. `watching` says whether the last action was a watch. */
export function planRetry(standing: RetryState, outcome: StreamResult, watching: boolean, rng: Rng): InformerStep {
  const failures = standing.failures + 1
  const failed = { failures, staleLists: 0 }
  const pause = retryDelayMs(informerBackoff, failures, rng)
  switch (outcome.kind) {
    case 'listed':
      return { standing: initialStanding, action: 'watch', delayMs: 0, acceptOlder: false }
    case 'stale list': {
      const staleLists = standing.staleLists + 1
      const acceptOlder = staleLists >= MAX_STALE_LISTS
      return { standing: { failures, staleLists }, action: 'list', delayMs: pause, acceptOlder }
    }
    case 'ended':
      return outcome.lastedMs >= SHORT_WATCH_MS
        ? { standing: initialStanding, action: 'watch', delayMs: 0, acceptOlder: false }
        : { standing: failed, action: 'watch', delayMs: pause, acceptOlder: false }
    case 'disordered':
      return { standing: failed, action: 'list', delayMs: pause, acceptOlder: false }
    case 'failed': {
      const { status, reason, retryAfterMs = 0, progressed } = outcome
      const expired = status === 410 || reason === 'Expired'
      // Progress resets the count. Expired versions are normal, so there is no pause the first time.
      const base = progressed ? { failures: 1, staleLists: 0 } : failed
      const wait = expired && failures === 1 ? 0 : retryDelayMs(informerBackoff, base.failures, rng)
      const list = !watching || expired || needsList.has(status)
      return {
        standing: base,
        action: list ? 'list' : 'watch',
        delayMs: Math.max(wait, retryAfterMs),
        acceptOlder: false,
      }
    }
  }
}
