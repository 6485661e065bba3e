// A timer that fires at a given time of the clock, even if that is weeks away or the clock is set meanwhile.

/**
 * How often the clock is checked, because it may be set and the machine may sleep. Node's timers last 24 days at most.
 */
const POLL_MS = 60_000

export interface AlarmOptions {
  /** Reads the clock in milliseconds. The default is `Date.now`. */
  readonly now?: () => number
  /** If true, the pending timer does not keep this process alive. */
  readonly unref?: boolean
}

/** Returns the milliseconds since the machine started. All processes read the same, and nobody can set this clock. */
export const monotonicNow = (): number => Number(process.hrtime.bigint()) / 1e6

/** Calls `act` once at `date`, however far away that is. Returns the function that cancels it. */
export function alarmAt(date: number, act: () => void, options: AlarmOptions = {}): () => void {
  const { now = () => Date.now(), unref } = options
  let timer: NodeJS.Timeout
  const wait = (): void => {
    const left = Math.max(0, date - now())
    timer = setTimeout(() => (now() >= date ? act() : wait()), Math.min(left, POLL_MS))
    if (unref) timer.unref()
  }
  wait()
  return () => clearTimeout(timer)
}
