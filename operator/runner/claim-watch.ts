// Watches during the whole run whether another runner has replaced this one.
import { pause } from '../../foundation/pause.ts'
import { SupersededError } from './claim.ts'
import type { RunStorage } from './run-storage.ts'

const POLL_MS = 2_000
/** Interval while this runner is terminating and may be replaced at any moment. */
const POLL_WHEN_LEAVING_MS = 500
const ASK_WITHIN_MS = 5_000
/**
 * A runner that cannot reach the API server for so long cannot know whether it was aborted or replaced. It stops renewing
 * its faults, so that their leases expire. Longer than a restart of the API server takes.
 */
export const UNHEARD_MS = 30_000
/**
 * A terminating runner continues for so long, so that no lease expires before its successor is there. Less than its grace
 * period.
 */
export const HAND_OVER_MS = 25_000

/**
 * Resolves with the reason when this runner has to end without lifting its faults. Never resolves after the signal aborts.
 */
export async function reasonToLeave(
  storage: Pick<RunStorage, 'check'>,
  leaving: AbortSignal,
  signal: AbortSignal,
  now: () => number = () => performance.now(),
): Promise<string> {
  let heard = now()
  let left: number | undefined
  while (!signal.aborted) {
    if (leaving.aborted) left ??= now()
    if (left !== undefined && now() - left >= HAND_OVER_MS) return 'another runner has to continue the run'
    const asked = now()
    try {
      await storage.check(AbortSignal.any([signal, AbortSignal.timeout(ASK_WITHIN_MS)]))
      heard = asked
    } catch (error) {
      if (error instanceof SupersededError) return error.message
      const unheardMs = now() - heard
      if (unheardMs >= UNHEARD_MS)
        return `the API server has not answered for ${Math.round(unheardMs / 1_000)} s: ${(error as Error).message}`
    }
    if (leaving.aborted) await pause(POLL_WHEN_LEAVING_MS, signal)
    else await pause(POLL_MS, AbortSignal.any([signal, leaving]))
  }
  return await new Promise<never>(() => {})
}
