// The countdown of a phase or a fault, as every screen words it. Pure.
import type { FaultProgress } from '../../chaos/progress/progress.ts'

type Countdown = Pick<FaultProgress, 'until' | 'mayEndEarly'> & { readonly phase?: string }

/**
 * Returns `, 12 s left` for a fault that takes all of its time, and `, at most 12 s left` for any other and for a phase. It is empty
 * without an end, or after it.
 */
export function timeLeftText({ until, phase, mayEndEarly = phase !== undefined }: Countdown, now: number): string {
  const seconds = Math.ceil(((until ?? now) - now) / 1_000)
  return seconds > 0 ? `, ${mayEndEarly ? 'at most ' : ''}${seconds} s left` : ''
}
