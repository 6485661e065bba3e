// What faults of a node's machine excuse: late timers, the end of a process that cannot use its data, and lost writes.

import type { TimeSpan } from '../connectivity.ts'
import { failsWrites, impairsNodes } from '../faults/table.ts'
import type { NodeExit, RunRecord } from '../record.ts'

export interface NodeSpan extends TimeSpan {
  readonly node: string
}

/** A process needs time to end after the call that failed: it may close its files, or write a panic. */
const ENDING_MS = 3_000

/** Returns the faults that began, with their actions. */
const begun = ({ windows, experiment }: RunRecord) =>
  windows.flatMap(window => {
    const action = experiment.faults.find(({ name }) => name === window.fault)?.action
    return action ? [{ ...window, action }] : []
  })

/** From the first request to inject a fault until it was gone from all targets. */
const spansOf = (record: RunRecord, applies: typeof impairsNodes): NodeSpan[] =>
  begun(record).flatMap(({ action, targets, plannedStart, endedAt }) =>
    applies(action) ? targets.map(node => ({ node, from: plannedStart, to: endedAt ?? Number.POSITIVE_INFINITY })) : [],
  )

/** Returns the times in which a node had a fault of its CPU or disk. */
export const impairedSpans = (record: RunRecord): NodeSpan[] => spansOf(record, impairsNodes)

/** Returns when faults damaged the files of nodes, and when these could start again. */
export const damages = (record: RunRecord) =>
  begun(record).flatMap(({ action, hits = [] }) =>
    action.kind === 'kill' && action.loss?.kind === 'damage' ? hits : [],
  )

/** Tells whether a fault may have taken writes from the node that a crash alone would have left. */
export const mayHaveLostWrites = (record: RunRecord, node: string): boolean =>
  begun(record).some(
    ({ action, targets }) =>
      targets.includes(node) && (failsWrites(action) || (action.kind === 'kill' && action.loss !== undefined)),
  )

/**
 * Returns the times in which a node may stop working rather than go on with data that it cannot trust: while its disk fails, and
 * after damage until it is wiped, or else until it answers again.
 */
export function failStopSpans(record: RunRecord): NodeSpan[] {
  const wipes = begun(record).flatMap(({ action, hits = [] }) => (action.kind === 'kill' && action.wipe ? hits : []))
  const afterDamage = damages(record).map(({ node, at }) => {
    const wipe = wipes.find(hit => hit.node === node && hit.at > at)
    const answer = record.samples.find(({ node: name, status }) => name === node && status && status.startedAt > at)
    return { node, from: at, to: wipe?.at ?? answer?.at ?? Number.POSITIVE_INFINITY }
  })
  return [...spansOf(record, failsWrites).map(span => ({ ...span, to: span.to + ENDING_MS })), ...afterDamage]
}

export const isInSpans = (spans: readonly NodeSpan[], node: string, at: number): boolean =>
  spans.some(span => span.node === node && span.from <= at && at <= span.to)

/** Returns the ends of processes in these times. */
export const exitsIn = (spans: readonly NodeSpan[], { exits = [] }: RunRecord): NodeExit[] =>
  exits.filter(({ node, at }) => isInSpans(spans, node, at))
