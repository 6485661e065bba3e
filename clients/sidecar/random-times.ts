import { pause } from '../../foundation/pause.ts'

/** Calls `act` at random times, `everyMs` apart on average, as miners find blocks. Resolves when the signal aborts. */
export async function atRandomTimes(everyMs: number, signal: AbortSignal, act: () => Promise<void>): Promise<void> {
  while (!signal.aborted) {
    await pause(-Math.log(1 - Math.random()) * everyMs, signal)
    if (!signal.aborted) await act()
  }
}
