// What faults of a node's machine excuse: late timers, the end of a process that cannot use its data, and lost writes.

import { crashesOf } from '../../api/node-exit.ts'
import type { TimeSpan } from '../connectivity.ts'
import type { FaultTraits } from '../faults/traits.ts'
import type { FaultWindow, NodeExit, RunRecord } from '../record.ts'
import type { Observations } from './observations.ts'

export interface NodeSpan extends TimeSpan {
  readonly node: string
}

/** A process needs time to end after the call that failed: it may close its files, or write a panic. */
const ENDING_MS = 3_000

type Run = Pick<Observations, 'record' | 'compiled'>

/** Returns the windows of the faults that began and have this trait. */
const begun = ({ record, compiled }: Run, trait: keyof FaultTraits): FaultWindow[] =>
  record.windows.filter(({ fault }) => compiled.get(fault)?.traits[trait])

/** From the first request to inject a fault until it was gone from all targets. */
const spansOf = (run: Run, trait: keyof FaultTraits): NodeSpan[] =>
  begun(run, trait).flatMap(({ targets, plannedStart, endedAt }) =>
    targets.map(node => ({ node, from: plannedStart, to: endedAt ?? Number.POSITIVE_INFINITY })),
  )

/** Returns the times in which a node had a fault of its CPU or disk. */
export const impairedSpans = (run: Run): NodeSpan[] => spansOf(run, 'impairsNodes')

/** Returns when faults damaged the files of nodes, and when these could start again. */
export const damages = (run: Run) => begun(run, 'damagesFiles').flatMap(({ hits = [] }) => hits)

/** Tells whether a fault may have taken writes from the node that a crash alone would have left. */
export const mayHaveLostWrites = (run: Run, node: string): boolean =>
  (['failsWrites', 'dropsUnsyncedWrites', 'damagesFiles'] as const).some(trait =>
    begun(run, trait).some(({ targets }) => targets.includes(node)),
  )

/**
 * Returns the times in which a node may stop working rather than go on with data that it cannot trust: while its disk fails, and
 * after damage until it is wiped, or else until it answers again.
 */
export function failStopSpans(run: Run): NodeSpan[] {
  const wipes = begun(run, 'wipesData').flatMap(({ hits = [] }) => hits)
  const afterDamage = damages(run).map(({ node, at }) => {
    const wipe = wipes.find(hit => hit.node === node && hit.at > at)
    const answer = run.record.samples.find(({ node: name, status }) => name === node && status && status.startedAt > at)
    return { node, from: at, to: wipe?.at ?? answer?.at ?? Number.POSITIVE_INFINITY }
  })
  return [...spansOf(run, 'failsWrites').map(span => ({ ...span, to: span.to + ENDING_MS })), ...afterDamage]
}

export const isInSpans = (spans: readonly NodeSpan[], node: string, at: number): boolean =>
  spans.some(span => span.node === node && span.from <= at && at <= span.to)

/** Returns the crashes in these times. */
export const exitsIn = (spans: readonly NodeSpan[], record: RunRecord): NodeExit[] =>
  crashesOf(record).filter(({ node, at }) => isInSpans(spans, node, at))
