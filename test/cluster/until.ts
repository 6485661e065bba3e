// Waits for a condition with a deadline.
import { setTimeout as delay } from 'node:timers/promises'

/**
 * Deadlines are written for an idle machine, and a busy machine gets up to this many times as long. That is safe
 * because a deadline only ends the wait for something that never comes. A test that measures a duration asserts it
 * separately.
 */
const PATIENCE = 3

export interface Wait {
  /** This is the deadline on an idle machine. */
  readonly withinMs: number
  readonly everyMs?: number
  /** What to show when the deadline passes: the end of a log, the last state. */
  readonly describe?: () => Promise<string> | string
}

/**
 * Polls the condition, and returns its first value that is neither false, null nor undefined.
 * @throws Error with `what` and the state when the deadline passes. Errors of the condition are passed on.
 */
export async function until<T>(
  what: string,
  { withinMs, everyMs = 50, describe = () => '' }: Wait,
  condition: () => Promise<T> | T,
): Promise<NonNullable<Exclude<T, false>>> {
  const started = performance.now()
  for (;;) {
    const value = await condition()
    if (value !== false && value !== null && value !== undefined) return value as NonNullable<Exclude<T, false>>
    const waited = performance.now() - started
    if (waited > withinMs * PATIENCE)
      throw new Error(`not within ${Math.round(waited)} ms: ${what}\n${await describe()}`.trimEnd())
    await delay(everyMs)
  }
}
