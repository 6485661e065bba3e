// What the keep-alives of all stacks have in common. A cut network closes no socket, and TCP's own timers take minutes,
// so every node sends a ping to its peers once a second and closes connections on which nothing arrives any more.

/** One ping a second bounds how late a dead link is noticed. */
export const PING_INTERVAL_MS = 1_000
/**
 * Ticks without a single byte after which a link is dead. They are ticks of this process, so pausing it ends no link.
 */
export const DEAD_AFTER_TICKS = 4

/** Detects that this process did not run between two ticks: what arrived in the meantime has not been read yet. */
export class TickWatch {
  #lastTick = Number.POSITIVE_INFINITY

  /**
   * Tells whether more than two intervals have passed since the last call. Call it every PING_INTERVAL_MS, with the
   * time in milliseconds.
   */
  isLate(now: number): boolean {
    const late = now - this.#lastTick > 2 * PING_INTERVAL_MS
    this.#lastTick = now
    return late
  }
}

/**
 * Gives half the weight to the newest round trip, so that those measured while a connection was set up soon lose
 * their effect.
 */
export const smoothedLatency = (previousMs: number | null, measuredMs: number): number =>
  previousMs === null ? measuredMs : (previousMs + measuredMs) / 2
