// Runs a function at a date.

/** How often the clock is checked, because it may be set and the machine may sleep. Node's timers last 24 days at most. */
const POLL_MS = 60_000

/**
 * Calls `act` once at `date`, milliseconds since the epoch, however far away that is. Returns the function that cancels it.
 */
export function alarmAt(date: number, act: () => void): () => void {
  let timer: NodeJS.Timeout
  const wait = (): void => {
    const left = Math.max(0, date - Date.now())
    timer = setTimeout(() => (Date.now() >= date ? act() : wait()), Math.min(left, POLL_MS))
  }
  wait()
  return () => clearTimeout(timer)
}
