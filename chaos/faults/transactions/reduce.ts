// Turns the drafts of a failed run into a written list, and finds the shorter lists that shrinking tries.

import { labelsNeededBy } from '../../../api/draft-placeholders.ts'
import { followDrafts } from '../../history/drafts.ts'
import type { RunRecord } from '../../journal/record.ts'
import { isSent, type TimedDraft } from '../../model/drafts.ts'
import type { WrittenAction } from '../choices.ts'
import type { SimplerFault } from '../fault-type.ts'
import { MAX_WRITTEN_DRAFTS, writtenDrafts } from './action.ts'

/** With its indentation, the file of a find must stay below the limit on an input. */
const MAX_WRITTEN_CHARS = 300_000
/** The cause of a failure is often among so many drafts before it. */
const LAST_DRAFTS = 32
/** The longest pause between two drafts in the form that has no long ones. */
const SHORT_PAUSE_MS = 2_000

const faultWith = (drafts: readonly TimedDraft[]): WrittenAction => ({
  transactions: { drafts: writtenDrafts(drafts) },
})

/** Returns the chosen drafts and all that they refer to, in the order of the list. */
function withNeeded(all: readonly TimedDraft[], isChosen: (each: TimedDraft, index: number) => boolean): TimedDraft[] {
  const byLabel = new Map(all.map(each => [each.draft.label, each]))
  const kept = new Set(all.filter(isChosen))
  // The loop also visits what it adds.
  for (const { draft } of kept)
    for (const needed of labelsNeededBy(draft).flatMap(label => byLabel.get(label) ?? [])) kept.add(needed)
  return all.filter(each => kept.has(each))
}

/**
 * Returns the fault that sends again what this one has sent until a time; undefined if that is nothing. If a file has no
 * room for all of it, the oldest drafts are left out.
 */
export function recordedAsFault(record: RunRecord, name: string, until: number): WrittenAction | undefined {
  const startedAt = record.windows.find(({ fault }) => fault === name)?.injectedAt ?? 0
  const made = followDrafts(record).filter(({ result }) => result !== 'impossible')
  const labels = new Set<number>()
  const all: TimedDraft[] = []
  for (const { fault, at, draft } of made) {
    if (at > until || !labelsNeededBy(draft).every(label => labels.has(label))) continue
    labels.add(draft.label)
    if (fault === name) all.push({ atMs: Math.max(0, Math.round((at - startedAt) / 100) * 100), draft })
  }
  for (let count = all.length; count > 0; count = Math.floor(count * 0.8)) {
    const newest = withNeeded(all, (_, index) => index >= all.length - count)
    if (newest.length <= MAX_WRITTEN_DRAFTS && JSON.stringify(newest).length <= MAX_WRITTEN_CHARS)
      return faultWith(newest)
  }
  return undefined
}

/** Yields the simpler forms of a list, those that save the most runs first. None lacks a draft to which it refers. */
export function* simplerLists(all: readonly TimedDraft[]): Generator<SimplerFault> {
  function* keeping(step: string, isChosen: (each: TimedDraft, index: number) => boolean): Generator<SimplerFault> {
    const kept = withNeeded(all, isChosen)
    if (kept.length > 0 && kept.length < all.length) yield [step, faultWith(kept)]
  }
  if (all.length > 2 * LAST_DRAFTS)
    yield* keeping('only the last drafts', (_, index) => index >= all.length - LAST_DRAFTS)
  yield* keeping('no queries', ({ draft }) => isSent(draft))
  const labels = all.map(({ draft }) => draft.label)
  const needed = new Set(all.flatMap(({ draft }) => labelsNeededBy(draft)))
  // Drafts that stay only because others refer to them would make ranges look worth a try, so at first they do not count.
  for (const { from, to } of [...labelRanges(labels.filter(label => !needed.has(label))), ...labelRanges(labels)])
    yield* keeping(`no drafts from ${from} to ${to - 1}`, ({ draft }) => draft.label < from || draft.label >= to)
  const closer = withShortPauses(all)
  if (closer.at(-1)?.atMs !== all.at(-1)?.atMs) yield ['short pauses', faultWith(closer)]
}

interface LabelRange {
  readonly from: number
  /** The first label behind it. */
  readonly to: number
  readonly labels: readonly number[]
}

/**
 * Returns the halves of the labels, the quarters, and so on down to single ones, those with the most labels first (Zeller
 * and Hildebrandt, "Delta Debugging", 2002). The ranges lie on a fixed grid, so a range that was needed keeps its name, and
 * is not tried again when the list has become shorter. Neither is a half that has all the labels that are left of its whole.
 */
function labelRanges(all: readonly number[]): LabelRange[] {
  const found: LabelRange[] = []
  const ranges: LabelRange[] = [{ from: 0, to: 2 ** Math.ceil(Math.log2(Math.max(0, ...all) + 1)), labels: all }]
  for (const { from, to, labels } of ranges) {
    if (labels.length < 2 || to - from < 2) continue
    const middle = (from + to) / 2
    const halves = [
      { from, to: middle, labels: labels.filter(label => label < middle) },
      { from: middle, to, labels: labels.filter(label => label >= middle) },
    ]
    if (halves.every(half => half.labels.length > 0)) found.push(...halves)
    ranges.push(...halves)
  }
  return found.sort((a, b) => b.labels.length - a.labels.length)
}

function withShortPauses(all: readonly TimedDraft[]): TimedDraft[] {
  let atMs = 0
  return all.map((each, index) => {
    atMs += Math.min(SHORT_PAUSE_MS, each.atMs - (all[index - 1]?.atMs ?? each.atMs))
    return { ...each, atMs }
  })
}
