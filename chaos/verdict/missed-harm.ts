// Judges harm that an experiment demands, such as a least depth of a reorg.

import { onlySends } from '../faults/transactions/action.ts'
import type { RunHistory, Window } from '../history/history.ts'
import { isCutOffInFaults } from '../history/history.ts'
import type { TimeSpan } from '../model/network/connectivity.ts'
import { type Answer, doubts, fails } from './answer.ts'
import { effectsOf, unprovenBarriers } from './effects.ts'

/** Whether the faults of these times are known to have done their harm, so that a limit may demand that harm. */
function didHarm(history: RunHistory, spans: readonly TimeSpan[]): boolean {
  // The recovery is the work of all faults.
  const isInside = (window: Window): boolean =>
    spans.some(({ from, to }) => window.from <= to && (from <= window.gone || from >= history.calm.from))
  // That transactions were executed says nothing about the faults beside them.
  const isOnlyLoad = history.compiled.values().every(onlySends)
  const hasEffect = effectsOf(history).some(
    ({ window, holds }) => holds && isInside(window) && (isOnlyLoad || !onlySends(window.compiled)),
  )
  return history.compiled.size === 0 || (hasEffect && !unprovenBarriers(history).some(isInside))
}

/** Returns the answer on harm that the experiment demands and that did not come: a broken promise, if the faults took effect. */
export const missedHarm = (history: RunHistory, spans: readonly TimeSpan[], text: string, isOpen = false): Answer =>
  didHarm(history, spans)
    ? fails('promise', { text, arose: { from: history.began, to: spans.at(-1)!.to }, suspects: [] }, isOpen)
    : isCutOffInFaults(history.record)
      ? doubts('aborted', `${text}, but the journal ends during the faults`)
      : doubts('no-effect', `${text}, but a fault may have had no effect`)
