// Formats the countdown of a fault, in the same words for every screen.
import type { FaultProgress } from '../../chaos/progress/progress.ts'

type Countdown = Pick<FaultProgress, 'until' | 'mayEndEarly'>

/**
 * Returns a text such as `12 s left` for a fault that lasts its whole time. It is empty after the end, and for a fault
 * that may end early. Such a fault seldom reaches its time limit, so a countdown would mislead. For the same reason,
 * phases have no countdown.
 */
export function timeLeftText({ until, mayEndEarly }: Countdown, now: number): string {
  const seconds = Math.ceil(((until ?? now) - now) / 1_000)
  return seconds > 0 && !mayEndEarly ? `${seconds} s left` : ''
}

/** Returns the text, and after a comma the countdown if the fault has one. */
export const withTimeLeft = (text: string, fault: Countdown, now: number): string =>
  [text, timeLeftText(fault, now)].filter(Boolean).join(', ')
