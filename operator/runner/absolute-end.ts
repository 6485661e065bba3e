// Limits all faults to the absolute end of the run. Without this a runner that started late would still give the
// remaining faults their full time.
import type { FaultStore, Lifecycle } from '../../chaos/target/target.ts'

/** The same store; its faults end at `notAfter`, milliseconds since the epoch, at the latest. */
export const heldUntil = <Item extends { readonly id: string; readonly endsAt: number }, Status>(
  holder: FaultStore<Item, Status>,
  notAfter: number,
): FaultStore<Item, Status> => ({
  put: (node, item, options) => holder.put(node, { ...item, endsAt: Math.min(item.endsAt, notAfter) }, options),
  end: (node, id, options) => holder.end(node, id, options),
  inForce: (node, options) => holder.inForce(node, options),
})

/** The same lifecycle; its kills, pauses and other builds end at `notAfter` at the latest, and are refused from then on. */
export function doneUntil(lifecycle: Lifecycle, notAfter: number, now: () => number): Lifecycle {
  const inTime = (): void => {
    if (now() >= notAfter) throw new Error(`the run passed its deadline, ${new Date(notAfter).toISOString()}`)
  }
  return {
    kill: async (node, options) => {
      inTime()
      return await lifecycle.kill(node, { ...options, until: Math.min(options.until, notAfter) })
    },
    pause: async (node, until, signal) => {
      inTime()
      return await lifecycle.pause(node, Math.min(until, notAfter), signal)
    },
    restart: async (node, signal, build) => {
      // The own build may come back at any time.
      if (build !== null) inTime()
      return await lifecycle.restart(node, signal, build && { ...build, until: Math.min(build.until, notAfter) })
    },
    revive: (node, signal) => lifecycle.revive(node, signal),
    resume: (node, signal) => lifecycle.resume(node, signal),
  }
}
