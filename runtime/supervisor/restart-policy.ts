// Decides whether and when a crashed node is restarted. Pure: time and randomness are arguments.
import { retryDelayMs } from '../../foundation/async/backoff.ts'

/** The first delay, which doubles with every crash in the window. */
export const RESTART_BASE_MS = 250
export const RESTART_CAP_MS = 10_000
/** After more crashes within the window the node is not restarted. */
export const MAX_CRASHES = 5
export const CRASH_WINDOW_MS = 60_000
/** A node has this long to end after SIGTERM, in addition to the stop timeout of its client. */
export const STOP_GRACE_MS = 5_000
/** Exit code of a node that cannot run as configured, so that a restart is useless. */
export const EXIT_UNUSABLE = 3

/**
 * The reason of a node that is given up before its testnet is ready. The first crash may be chance, such as a port that
 * was still taken.
 */
export const CRASHED_AT_START = 'crashed twice at its start'

export type RestartDecision =
  { readonly kind: 'restart'; readonly delayMs: number } | { readonly kind: 'give-up'; readonly reason: string }

/**
 * Decides about a crash at the time `now`. `crashes` has the times of the earlier ones, and `isStarting` is true while
 * the testnet is not ready yet. Half of the delay is random, so that nodes that crashed together do not restart
 * together.
 */
export function decideRestart(
  crashes: readonly number[],
  now: number,
  exitCode: number | null,
  random: () => number,
  isStarting = false,
): RestartDecision {
  if (exitCode === EXIT_UNUSABLE) return { kind: 'give-up', reason: 'cannot run as configured (exit code 3)' }
  if (isStarting && crashes.length > 0) return { kind: 'give-up', reason: CRASHED_AT_START }
  const recent = crashes.filter(at => now - at < CRASH_WINDOW_MS).length + 1
  if (recent > MAX_CRASHES) {
    return { kind: 'give-up', reason: `crashed ${recent} times within ${CRASH_WINDOW_MS / 1000} s` }
  }
  const backoff = { baseMs: RESTART_BASE_MS, maxMs: RESTART_CAP_MS }
  return { kind: 'restart', delayMs: retryDelayMs(backoff, recent, random) }
}
