// Judges a run in which the chain should have suffered, and did not. An experiment can demand such *harm*, for example
// with `atLeast` on the depth of a reorg, or with finality that `stalls`.

import { required } from '../../foundation/required.ts'
import { onlySends } from '../faults/transactions/action.ts'
import type { RunHistory, Window } from '../history/history.ts'
import { isCutOffInFaults } from '../history/history.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import { type Answer, doubts, fails } from './answer.ts'
import { effectsOf, unprovenBarriers } from './effects.ts'

/** Returns whether the faults in these spans are known to have taken effect, so that a limit may demand their harm. */
function didHarm(history: RunHistory, spans: readonly TimeSpan[]): boolean {
  // A fault counts for a span that it overlaps. For a span of the recovery, all earlier faults count.
  const isInside = (window: Window): boolean =>
    spans.some(({ from, to }) => window.from <= to && (from <= window.gone || from >= history.calm.from))
  // A fault that only sends transactions nearly always takes effect, which says nothing about the other faults. So it
  // counts only if there are no others.
  const isOnlyLoad = history.compiled.values().every(onlySends)
  const hasEffect = effectsOf(history).some(
    ({ window, holds }) => holds && isInside(window) && (isOnlyLoad || !onlySends(window.compiled)),
  )
  return history.compiled.size === 0 || (hasEffect && !unprovenBarriers(history).some(isInside))
}

/**
 * Returns the answer on harm that the experiment demands and that did not come: a broken promise, if the faults
 * took effect.
 */
export function missedHarm(history: RunHistory, spans: readonly TimeSpan[], text: string, isOpen = false): Answer {
  if (didHarm(history, spans)) {
    const { to } = required(spans.at(-1), 'the last span of a limit')
    return fails('promise', { text, arose: { from: history.began, to }, suspects: [] }, isOpen)
  }
  if (isCutOffInFaults(history.record)) return doubts('aborted', `${text}, but the journal ends during the faults`)
  return doubts('no-effect', `${text}, but a fault may have had no effect`)
}
