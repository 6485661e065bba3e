// Collects the *effect* of each fault, which is the evidence in the record that the fault reached its targets. The
// module of each fault computes it from the fault's own counters. A *window* is a fault with the time in which it was
// in force.

import { required } from '../../foundation/required.ts'
import type { FaultEffect } from '../faults/effect.ts'
import { serviceHistoryOf } from '../faults/history-of.ts'
import { unlessMissed } from '../faults/missed-targets.ts'
import { whyFailpointMissed } from '../faults/starts.ts'
import { faultTypeOf } from '../faults/table.ts'
import { onlySends } from '../faults/transactions/action.ts'
import { ENDING_MS } from '../history/constants.ts'
import type { RunHistory, Window } from '../history/history.ts'
import { isCutOff } from '../history/history.ts'
import { oncePerHistory } from '../history/once.ts'
import { stopsNodes } from '../model/traits.ts'

export type WindowEffect = FaultEffect & { readonly window: Window }

/**
 * Caches the effects that are already proven. The runner judges after every stage, and each effect takes a pass over
 * the whole run.
 */
const proven = new WeakMap<RunHistory['observations'], Map<string, FaultEffect>>()

/** Returns the effect of each fault that was injected, in the order of `history.windows`. */
export const effectsOf = oncePerHistory((history): readonly WindowEffect[] =>
  history.windows.map((window, index) => {
    // The counters of a fault are collected at its end, so a journal that stops before then cannot show its effect.
    if (isCutOff(history.record, window.record, window.compiled))
      return { window, holds: null, text: 'the journal ends before the fault does', lines: [], figures: {} }
    const known = proven.getOrInsertComputed(history.observations, () => new Map())
    const earlier = known.get(window.record.fault)
    if (earlier) return { window, ...earlier }
    const targetHistory = window.compiled.isOnServices ? serviceHistoryOf(history) : history
    const targetWindow = required(targetHistory.windows[index], 'the window of fault', window.record.fault)
    const counted = faultTypeOf(window.compiled.fault.action).effect(targetHistory, targetWindow)
    const late = whyFailpointMissed(history, window)
    const effect = late ? { ...counted, holds: false, text: late } : unlessMissed(targetHistory, targetWindow, counted)
    // The effect is cached only some time after the fault's end, because late reports may still contradict it.
    if (effect.holds && window.gone + ENDING_MS < history.lastRoundAt) known.set(window.record.fault, effect)
    return { window, ...effect }
  }),
)

/**
 * Returns the faults that do something to nodes or links. It leaves out those that only send transactions, because such
 * a fault cannot explain why a chain stood still and then went on.
 */
export const disturbancesOf = ({ windows }: Pick<RunHistory, 'windows'>): Window[] =>
  windows.filter(({ compiled }) => !onlySends(compiled))

/** Returns the partitions that were in force, one-way ones included. */
export const partitionsOf = ({ windows }: Pick<RunHistory, 'windows'>): Window[] =>
  windows.filter(({ compiled }) => compiled.traits.splitsNetwork)

/** Returns the faults that may have let messages pass although they were meant to cut links or stop nodes. */
export const unprovenBarriers = (history: RunHistory): Window[] =>
  effectsOf(history).flatMap(({ window, holds, isIdle }) => {
    const { traits } = window.compiled
    const isBarrier = traits.splitsNetwork || stopsNodes(traits) || (traits.link?.loss ?? 0) >= 1
    const hasLapsed = window.record.failures.length > 0
    return isBarrier && (hasLapsed || (!holds && !isIdle)) ? window : []
  })
