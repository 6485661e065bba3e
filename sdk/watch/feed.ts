// The source of the dashboard's data: this machine or a cluster. A feed retries by itself and never throws; it reports errors
// as `lost` events.
import { pause } from '../../foundation/pause.ts'
import type { FeedEvent, Focus } from './picture.ts'

export interface Feed {
  /** Sets what the next events are about; the first one follows at once. */
  setFocus(focus: Focus): void
  close(): void
}

export type OnFeed = (event: FeedEvent) => void

/** Calls `round` until the signal, at most once per `everyMs`, and never twice at a time. */
export async function repeat(
  everyMs: number,
  signal: AbortSignal,
  round: () => Promise<void>,
  onError: (error: Error) => void = () => {},
): Promise<void> {
  while (!signal.aborted) {
    const began = performance.now()
    const before = process.cpuUsage()
    try {
      await round()
    } catch (error) {
      if (!signal.aborted) onError(error as Error)
    }
    const took = performance.now() - began
    const { user, system } = process.cpuUsage(before)
    // Rounds of a thousand nodes are expensive: use at most a tenth of a core.
    await pause(Math.max(everyMs - took, (9 * (user + system)) / 1_000, MIN_PAUSE_MS), signal)
  }
}
const MIN_PAUSE_MS = 50
