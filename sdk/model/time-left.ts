// The countdown of a fault, as every screen words it. Pure.
import type { FaultProgress } from '../../chaos/progress/progress.ts'

type Countdown = Pick<FaultProgress, 'until' | 'mayEndEarly'>

/**
 * Returns `12 s left` for a fault that takes all of its time. It is empty for any other fault, and after the end: a time limit is
 * seldom reached, so a countdown to it would mislead. For the same reason no phase has one.
 */
export function timeLeftText({ until, mayEndEarly }: Countdown, now: number): string {
  const seconds = Math.ceil(((until ?? now) - now) / 1_000)
  return seconds > 0 && !mayEndEarly ? `${seconds} s left` : ''
}

/** Returns the text, and after a comma the countdown if the fault has one. */
export const withTimeLeft = (text: string, fault: Countdown, now: number): string =>
  [text, timeLeftText(fault, now)].filter(Boolean).join(', ')
