// Chooses what the timeline of an HTML report holds: the entries that fit into the file, an excerpt for paper, and the
// new kinds of log lines that link to it. The *opening* is the row that the timeline shows first. A *landmark* is an
// entry about a fault, a finding or a process. A kind of log line is *new* if no client had written it before the first
// fault.

import type { LogLine } from '../../../../api/observing/log-line.ts'
import type { Verdict } from '../../../../api/results/verdict.ts'
import { truncated } from '../../../../foundation/text/truncated.ts'
import type { RunHistory } from '../../../history/history.ts'
import { timePhrasesOf } from '../../../history/wording.ts'
import type { TimeAxis } from '../../charts/scale.ts'
import { logEntriesOf, type NewKind } from '../../evidence/log-kinds.ts'
import { tellingLines } from '../../evidence/telling-lines.ts'
import { type RunEntry, runTimelineOf } from '../../evidence/timeline.ts'
import { decidingFindingOf } from '../../outcome.ts'
import { groupOfKind, type TimelineData, type TimelineRow } from './rows.ts'

/**
 * This bounds the size of all rows. A row counts as its text plus ROW_CHARS, so 250,000 lines of a usual length fit.
 */
const MAX_CHARS = 64_000_000
const ROW_CHARS = 60
/**
 * The HTML file first has a short copy of the timeline, with this many rows on each side of the opening. The script can
 * show that copy while the browser still reads the full list.
 */
const NEAR_ROWS = 1_000
/** The report shows the first `shown` new kinds of log lines. The reader can unfold up to `listed`. */
export const NEW_KINDS = { shown: 4, listed: 200 }
/**
 * The excerpt has the `landmarks` that are nearest to the opening, and `before` and `after` other rows around it. More
 * of those lie before the opening, because a cause comes before its effect.
 */
const EXCERPT = { landmarks: 40, before: 20, after: 10 }
/** The texts of the excerpt and of the new kinds are cut to this length. */
const MAX_SHORT_TEXT_CHARS = 600

const LANDMARK_GROUPS = ['faults', 'findings', 'processes']
/** These groups are hidden at first, because they mostly repeat what other rows say. */
export const UNCHECKED_GROUPS = ['logs of Trellis', 'other events']

export interface ReportTimeline {
  /** These are all entries of the run, including those that did not fit into `data`. */
  readonly entries: readonly RunEntry[]
  readonly data: TimelineData
  /** This is `data` with only the rows near the opening. */
  readonly nearData: TimelineData
  /** These rows are shown on paper, and in a browser without scripts. */
  readonly excerpt: readonly TimelineRow[]
  /** It says where the timeline opens, such as `the first bad moment`. */
  readonly openingName: string
  /** The timeline is at first filtered by this node. */
  readonly openingNode: string | undefined
  readonly hasLogs: boolean
  /** These are the first new kinds of log lines, each with the index of its row. */
  readonly newKinds: readonly (NewKind & { readonly row: number })[]
  readonly newKindCount: number
}

/**
 * Returns the timeline of a run. It opens at the time and the first node of the deciding finding, or else at the first
 * fault. `others` are the histories of the run's further testnets.
 */
export function buildTimeline(
  history: RunHistory,
  verdict: Verdict,
  logs: readonly LogLine[],
  { from, to, zero }: TimeAxis,
  others: readonly RunHistory[],
): ReportTimeline {
  const deciding = decidingFindingOf(verdict)
  const log = logEntriesOf(logs)
  const entries = runTimelineOf(history, verdict, log, others)
  const hasBadMoment = deciding?.at !== undefined
  const openingAt = deciding?.at ?? history.faults?.from ?? history.ended
  const usualName = history.faults ? timePhrasesOf(history).start : 'the end'
  const kept = entriesAround(entries, openingAt, MAX_CHARS, ({ text }) => text.length + ROW_CHARS)
  const opening = findRow(kept, openingAt, ({ kind }) => kind === (hasBadMoment ? 'finding' : 'fault'))
  const data: TimelineData = { from, to, zero, opening, first: 0, rows: kept.map(rowOf) }
  const firstNear = Math.max(0, opening - NEAR_ROWS)
  const kinds = tellingLines(log, history.record, NEW_KINDS.shown, deciding)
  return {
    entries,
    data,
    nearData: { ...data, first: firstNear, rows: data.rows.slice(firstNear, opening + NEAR_ROWS) },
    excerpt: excerptOf(kept, openingAt).map(withShortText).map(rowOf),
    openingName: hasBadMoment ? 'the first bad moment' : usualName,
    openingNode: deciding?.nodes?.[0],
    hasLogs: logs.length > 0,
    newKinds: kinds.slice(0, NEW_KINDS.listed).map(kind => ({ ...withShortText(kind), row: rowOfKind(kept, kind) })),
    newKindCount: kinds.length,
  }
}

const withShortText = <Item extends { readonly text: string }>(item: Item): Item => ({
  ...item,
  text: truncated(item.text, MAX_SHORT_TEXT_CHARS),
})

const rowOf = ({ at, node = '', kind, level = 'info', isNew, text }: RunEntry): TimelineRow => [
  Math.floor(at),
  node,
  kind,
  level,
  isNew ? 1 : 0,
  text,
]

/** Returns the index of the first entry that is not before the time. */
function indexAt(entries: readonly RunEntry[], at: number): number {
  let low = 0
  let high = entries.length
  while (low < high) {
    const middle = (low + high) >> 1
    const entry = entries[middle]
    if (entry && entry.at < at) low = middle + 1
    else high = middle
  }
  return low
}

/**
 * Returns the index of the first matching entry at exactly this time. Without one, it returns the index of the first
 * entry that is not before the time, or else that of the last entry.
 */
function findRow(entries: readonly RunEntry[], at: number, matches: (entry: RunEntry) => boolean): number {
  const first = indexAt(entries, at)
  for (let index = first; ; index++) {
    const entry = entries[index]
    if (entry?.at !== at) return Math.min(first, entries.length - 1)
    if (matches(entry)) return index
  }
}

/**
 * Returns the index of the log entry that a new kind quotes as its example. An entry may have several lines, such as a
 * stack trace, so only its first line is compared with the quote.
 */
const rowOfKind = (entries: readonly RunEntry[], { at, node, text }: NewKind): number =>
  findRow(entries, at, entry => entry.node === node && text.startsWith(entry.text.replace(/\n.*/s, '')))

/**
 * Returns the entries nearest to the time whose sizes add up to at most `room`. By default each entry has the size 1.
 */
function entriesAround(
  entries: readonly RunEntry[],
  at: number,
  room: number,
  sizeOf = (_: RunEntry) => 1,
): RunEntry[] {
  let from = indexAt(entries, at)
  let to = from
  // The range grows by one entry at a time, on the side whose next entry is nearer to the time.
  for (;;) {
    const before = entries[from - 1]
    const after = entries[to]
    const isBefore = !after || (before !== undefined && at - before.at < after.at - at)
    const next = isBefore ? before : after
    if (!next) break
    room -= sizeOf(next)
    if (room < 0) break
    if (isBefore) from--
    else to++
  }
  return entries.slice(from, to)
}

/** Returns the few entries around this time that a printed report shows. */
function excerptOf(entries: readonly RunEntry[], at: number): RunEntry[] {
  const checked = entries.filter(({ kind }) => !UNCHECKED_GROUPS.includes(groupOfKind(kind)))
  const { landmarks = [], others = [] } = Object.groupBy(checked, ({ kind }) =>
    LANDMARK_GROUPS.includes(groupOfKind(kind)) ? 'landmarks' : 'others',
  )
  const middle = indexAt(others, at)
  const around = others.slice(Math.max(0, middle - EXCERPT.before), middle + EXCERPT.after)
  const kept = new Set([...entriesAround(landmarks, at, EXCERPT.landmarks), ...around])
  return checked.filter(entry => kept.has(entry))
}
