// Reads and edits the written lists of transactions in an experiment. All lists are treated as one, because a draft may
// refer to a draft of an earlier stage.
//
// A *list* is a `transactions` fault that names what it sends. A *draft* is one of its transactions or queries, and its
// *label* is its number. A *shape* is a pattern of load that the fault sends as well. The search uses this file to
// shrink a failure.

import { milliseconds } from '../../../api/values/units.ts'
import { tenthsText } from '../../faults/choices.ts'
import type { WrittenDraft } from '../../faults/transactions/action.ts'
import type { DraftLabels } from '../../faults/transactions/references.ts'
import type { LoadShape } from '../../model/shapes.ts'
import { type Candidate, stagesIn, type WrittenFault, withFaults, withStages } from '../candidate.ts'

/** A person can read a list of this many drafts. */
const SHORT_LIST = 8

export const draftsOf = ({ transactions }: WrittenFault): readonly WrittenDraft[] =>
  (transactions as { readonly drafts?: readonly WrittenDraft[] } | undefined)?.drafts ?? []

export const draftsIn = ({ experiment }: Candidate): WrittenDraft[] => experiment.spec.faults.flatMap(draftsOf)

export const hasLongList = (candidate: Candidate): boolean => draftsIn(candidate).length > SHORT_LIST

export const isList = ({ transactions }: WrittenFault): boolean =>
  transactions !== undefined && 'drafts' in transactions

/** Returns the fault's `shape` as a field; undefined for a steady load. */
function shapeField({ transactions }: WrittenFault): { readonly shape: LoadShape } | undefined {
  const { shape = 'steady' } = transactions ?? {}
  return shape === 'steady' ? undefined : { shape }
}

export const withList = (fault: WrittenFault, drafts: readonly WrittenDraft[]): WrittenFault => ({
  ...fault,
  transactions: { ...shapeField(fault), drafts: [...drafts] },
})

/** Returns what is left of a list without its drafts, which is its shape or nothing. */
function withoutDrafts(fault: WrittenFault): WrittenFault[] {
  const shape = shapeField(fault)
  return shape ? [{ ...fault, transactions: { ...shape, rate: 0 } }] : []
}

/**
 * Returns the candidate with only these drafts. A list that has none of them is removed unless it has a shape, and so
 * is a stage that has nothing else.
 */
export function withOnlyDrafts(candidate: Candidate, kept: DraftLabels): Candidate {
  const stages = stagesIn(candidate).map(stage =>
    stage.flatMap(fault => {
      if (!isList(fault)) return fault
      const drafts = draftsOf(fault).filter(({ label }) => kept.has(label))
      return drafts.length > 0 ? withList(fault, drafts) : withoutDrafts(fault)
    }),
  )
  return withStages(
    candidate,
    stages.filter(stage => stage.length > 0),
  )
}

/** Returns the candidate in which these drafts take the place of those with their labels. */
export function withChangedDrafts(candidate: Candidate, changed: readonly WrittenDraft[]): Candidate {
  const byLabel = new Map(changed.map(draft => [draft.label, draft]))
  const faults = candidate.experiment.spec.faults.map(fault =>
    isList(fault)
      ? withList(
          fault,
          draftsOf(fault).map(draft => byLabel.get(draft.label) ?? draft),
        )
      : fault,
  )
  return withFaults(candidate, faults)
}

export const writtenMs = (time = '0s'): number => milliseconds(time)

/** Returns when the last of these drafts is due, in milliseconds after the start of its list; 0 if there is none. */
export const lastDraftMs = (drafts: readonly WrittenDraft[]): number =>
  Math.max(0, ...drafts.map(({ at }) => writtenMs(at)))

/** Returns the item with this time, which a file leaves out if it is 0. */
export function withTime<Item extends { readonly at?: string | undefined }>(item: Item, ms: number): Item {
  const { at: _, ...rest } = item
  return (ms > 0 ? { ...item, at: tenthsText(ms) } : rest) as Item
}

/** Returns the fault with the times of its drafts multiplied. */
export function withScaledDrafts(fault: WrittenFault, scale: number): WrittenFault {
  const drafts = draftsOf(fault).map(draft => withTime(draft, scale * writtenMs(draft.at)))
  return isList(fault) ? withList(fault, drafts) : fault
}

/**
 * Returns the candidate with one stage, in which its lists are joined into a steady one. Of the other faults only those
 * with these names stay.
 */
export function inOneStage(candidate: Candidate, names: readonly string[] = []): Candidate {
  const drafts: WrittenDraft[] = []
  const others: WrittenFault[] = []
  let stageAtMs = 0
  for (const stage of stagesIn(candidate)) {
    for (const { stage: _, ...fault } of stage) {
      const startMs = stageAtMs + writtenMs(fault.at)
      drafts.push(...draftsOf(fault).map(draft => withTime(draft, startMs + writtenMs(draft.at))))
      if (names.includes(fault.name)) others.push(withTime(fault, startMs))
    }
    stageAtMs += Math.max(...stage.map(({ at, duration }) => writtenMs(at) + writtenMs(duration)))
  }
  const first = candidate.experiment.spec.faults.filter(isList).slice(0, 1)
  const joined = first.map(({ name, select }) =>
    withList({ name, duration: tenthsText(stageAtMs), ...(select && { select }) }, drafts),
  )
  return withFaults(candidate, [...joined, ...others])
}

/** Returns the candidate with a pause before each of these drafts, so that no two of them are in one block. */
export function withPausesBefore(candidate: Candidate, labels: DraftLabels, pauseMs: number): Candidate {
  const faults = candidate.experiment.spec.faults.map(fault => {
    if (!isList(fault)) return fault
    let delayMs = 0
    const drafts = draftsOf(fault).map(draft => {
      if (labels.has(draft.label)) delayMs += pauseMs
      return withTime(draft, writtenMs(draft.at) + delayMs)
    })
    return withList({ ...fault, duration: tenthsText(writtenMs(fault.duration) + delayMs) }, drafts)
  })
  return withFaults(candidate, faults)
}

/**
 * Returns the candidate with no pause longer than `pauseMs` between the drafts and the faults of a stage. Their order
 * stays, and so does the time after the very last draft, in which the failure may come. A stage whose faults wait or
 * repeat has no known order, and stays as it is.
 */
export function withShortPauses(candidate: Candidate, pauseMs: number): Candidate {
  const stages = stagesIn(candidate)
  return withStages(
    candidate,
    stages.map((stage, index) =>
      stage.some(isList) && stage.every(({ when, repeat }) => !when && !repeat)
        ? shortenPauses(stage, pauseMs, index === stages.length - 1)
        : stage,
    ),
  )
}

/** Cuts the idle time out of one stage, and moves its faults and drafts forward accordingly. */
function shortenPauses(stage: readonly WrittenFault[], pauseMs: number, isLast: boolean): WrittenFault[] {
  const busy = stage
    .flatMap(fault => {
      const from = writtenMs(fault.at)
      // A shape needs its whole time. The drafts before a fault must be in their blocks when it begins.
      if (!isList(fault) || shapeField(fault)) return { from: from - pauseMs, to: from + writtenMs(fault.duration) }
      return draftsOf(fault).map(({ at }) => ({ from: from + writtenMs(at), to: from + writtenMs(at) }))
    })
    .sort((a, b) => a.from - b.from)
  // Each cut is idle time that is removed. It reaches from one pause after the last activity to the next activity.
  const cuts: { readonly from: number; readonly to: number }[] = []
  let busyUntil = -pauseMs
  for (const { from, to } of busy) {
    cuts.push({ from: busyUntil + pauseMs, to: from })
    busyUntil = Math.max(busyUntil, to)
  }
  // The idle end of a stage goes too, apart from two pauses in which its last drafts may still wait for those that they
  // refer to. The last stage keeps its end, because the failure may come then.
  if (!isLast) cuts.push({ from: busyUntil + 2 * pauseMs, to: Number.POSITIVE_INFINITY })
  // Converts an old time to a new one, by subtracting the parts of the cuts that lie before it.
  const shortened = (ms: number): number =>
    cuts.reduce((left, { from, to }) => left - Math.max(0, Math.min(to, ms) - from), ms)
  return stage.map(fault => {
    const startMs = writtenMs(fault.at)
    const moved = withTime(fault, shortened(startMs))
    if (!isList(fault)) return moved
    const sinceStart = (time: string | undefined): number => shortened(startMs + writtenMs(time)) - shortened(startMs)
    const drafts = draftsOf(fault).map(draft => withTime(draft, sinceStart(draft.at)))
    return withList({ ...moved, duration: tenthsText(sinceStart(fault.duration)) }, drafts)
  })
}
