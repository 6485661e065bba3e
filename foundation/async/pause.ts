import { setTimeout as delay } from 'node:timers/promises'

/** Waits `ms` milliseconds. Resolves early, without an error, when the signal aborts. */
export async function pause(ms: number, signal?: AbortSignal): Promise<void> {
  if (ms <= 0 || signal?.aborted) return
  await delay(ms, undefined, signal && { signal }).catch(() => {})
}
