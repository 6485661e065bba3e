// The timeline of the report: its filters, the rows for its script, an excerpt for paper, and the links from the new kinds of lines.

import { gzipSync } from 'node:zlib'
import type { LogLine } from '../../../api/observing/log-line.ts'
import type { Finding, Verdict } from '../../../api/results/verdict.ts'
import { plural, utcTimeText } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { truncated } from '../../../foundation/text/truncated.ts'
import type { RunHistory } from '../../history/history.ts'
import { timePhrasesOf } from '../../history/wording.ts'
import { logEntriesOf, type NewKind } from '../log-kinds.ts'
import { tellingLines } from '../telling-lines.ts'
import { type RunEntry, runTimelineOf } from '../timeline.ts'
import type { TimeAxis } from './axes.ts'
import { element, escaped, textElement, voidElement } from './markup.ts'
import { note, section } from './sections.ts'
import { groupOfKind, rowGroups, rowHtml, type TimelineData, type TimelineRow } from './timeline-rows.ts'
import { TIMELINE_SCRIPT } from './timeline-script.ts'

/** The size of all rows. A row takes its text and ROW_CHARS, so this is enough for 250,000 lines of a usual length. */
const MAX_CHARS = 64_000_000
const ROW_CHARS = 60
/** So many rows on each side of the opening come first, so that the timeline opens before the browser has read all. */
const NEAR_ROWS = 1_000
/** The new kinds of lines that are shown, and those that are listed when the reader unfolds the rest. */
const KINDS = { shown: 4, listed: 200 }
/** The rows on paper and without scripts: the landmarks, and of the others mostly those before the opening, as a cause is. */
const EXCERPT = { landmarks: 40, before: 20, after: 10 }
const MAX_SHORT_TEXT_CHARS = 600

const LANDMARKS = ['faults', 'findings', 'processes']
/** These mostly repeat what other rows say. */
const UNCHECKED = ['logs of Trellis', 'other events']

interface TimelineParts {
  readonly newKinds: string
  readonly timeline: string
  /** They belong at the end of the page, so that the browser can show the rest first. */
  readonly scripts: string
}

/** `lead` is the finding that decided. The timeline opens at its moment, or else at the first fault, and with its first node. */
export function timelineParts(
  history: RunHistory,
  verdict: Verdict,
  lead: Finding | undefined,
  logs: readonly LogLine[],
  { from, to, zero }: TimeAxis,
  others: readonly RunHistory[],
): TimelineParts {
  const log = logEntriesOf(logs)
  const all = runTimelineOf(history, verdict, log, others)
  const at = lead?.at ?? history.faults?.from ?? history.ended
  const entries = nearest(all, at, MAX_CHARS, ({ text }) => text.length + ROW_CHARS)
  const rowAt = (time: number, isIt: (entry: RunEntry) => boolean): number => {
    const first = indexAt(entries, time)
    for (let index = first; entries[index]?.at === time; index++) if (isIt(entries[index]!)) return index
    return Math.min(first, entries.length - 1)
  }
  const opening = rowAt(at, ({ kind }) => kind === (lead?.at === undefined ? 'fault' : 'finding'))
  const data: TimelineData = { from, to, zero, opening, first: 0, rows: entries.map(rowOf) }
  const first = Math.max(0, opening - NEAR_ROWS)
  const kinds = tellingLines(log, history.record, KINDS.shown, lead)
  const rowOfKind = ({ at, node, text }: NewKind): number =>
    rowAt(at, entry => entry.node === node && text.startsWith(entry.text.split('\n', 1)[0]!))
  const { start } = timePhrasesOf(history)
  const moment = lead?.at !== undefined ? 'the first bad moment' : history.faults ? start : 'the end'
  const notes = [
    logs.length === 0 && 'This report has no logs of the nodes.',
    entries.length < all.length && `${all.length - entries.length} entries far from ${moment} did not fit in.`,
    history.record.notes.length > 0 && `Notes of the runner: ${history.record.notes.slice(-8).join('; ')}`,
  ]
  return {
    newKinds: logs.length === 0 ? '' : newKindsSection(history, kinds, rowOfKind),
    timeline: element(
      'section',
      { id: 'timeline' },
      '<h2>Timeline</h2>\n',
      element(
        'div',
        { class: 'live' },
        filters(history, all, lead?.nodes?.[0]),
        element('div', { id: 'entries', role: 'log', 'aria-live': 'off', 'aria-label': 'Timeline' }),
        element(
          'p',
          { class: 'note' },
          `<span id="matches"></span> Times are UTC, and seconds from ${start}. Click a row to see all of it, or the chart to move there. `,
          link(opening, `Back to ${moment}`),
        ),
      ),
      element(
        'div',
        { class: 'excerpt' },
        ...excerptOf(entries, at).map(entry => `\n${rowHtml(rowOf(entry), zero)}`),
        note(
          `An excerpt around ${moment}. Times are UTC, and seconds from ${start}. A browser with scripts shows all.`,
        ),
      ),
      ...notes.flatMap(text => (text ? note(text) : [])),
    ),
    scripts: [
      packed('near-rows', { ...data, first, rows: data.rows.slice(first, opening + NEAR_ROWS) }),
      element('script', { type: 'module', async: '' }, TIMELINE_SCRIPT),
      packed('all-rows', data),
    ].join('\n'),
  }
}

/** Packing keeps the file small, and no text of a log can end the element. */
const packed = (id: string, data: TimelineData): string =>
  element('script', { type: 'text/plain', id }, gzipSync(JSON.stringify(data), { level: 1 }).toString('base64'))

const rowOf = ({ at, node = '', kind, level = 'info', isNew, text }: RunEntry): TimelineRow => [
  Math.floor(at),
  node,
  kind,
  level,
  isNew ? 1 : 0,
  text,
]

const link = (row: number, text: string): string => textElement('a', { href: '#timeline', 'data-row': row }, text)

/** Returns the index of the first entry that is not before that time. */
function indexAt(entries: readonly RunEntry[], at: number): number {
  let low = 0
  let high = entries.length
  while (low < high) {
    const middle = (low + high) >> 1
    if (entries[middle]!.at < at) low = middle + 1
    else high = middle
  }
  return low
}

/** Returns the entries around that time whose sizes add up to at most `room`. */
function nearest(entries: readonly RunEntry[], at: number, room: number, sizeOf = (_: RunEntry) => 1): RunEntry[] {
  let from = indexAt(entries, at)
  let to = from
  while (from > 0 || to < entries.length) {
    const before = entries[from - 1]
    const after = entries[to]
    const isBefore = !after || (before !== undefined && at - before.at < after.at - at)
    room -= sizeOf(isBefore ? before! : after)
    if (room < 0) break
    if (isBefore) from--
    else to++
  }
  return entries.slice(from, to)
}

function excerptOf(entries: readonly RunEntry[], at: number): RunEntry[] {
  const checked = entries.filter(({ kind }) => !UNCHECKED.includes(groupOfKind(kind)))
  const { landmarks = [], others = [] } = Object.groupBy(checked, ({ kind }) =>
    LANDMARKS.includes(groupOfKind(kind)) ? 'landmarks' : 'others',
  )
  const middle = indexAt(others, at)
  const around = others.slice(Math.max(0, middle - EXCERPT.before), middle + EXCERPT.after)
  const kept = new Set([...nearest(landmarks, at, EXCERPT.landmarks), ...around])
  return checked
    .filter(entry => kept.has(entry))
    .map(entry => ({ ...entry, text: truncated(entry.text, MAX_SHORT_TEXT_CHARS) }))
}

function filters({ names }: RunHistory, entries: readonly RunEntry[], node: string | undefined): string {
  const select = (
    name: string,
    options: readonly (readonly [value: string, text: string])[],
    chosen?: string,
  ): string =>
    element(
      'select',
      { name, 'aria-label': name },
      ...options.map(([value, text]) =>
        textElement('option', { value, selected: value === chosen ? '' : undefined }, text),
      ),
    )
  const nodes = new Set([...names, ...entries.map(({ node = '' }) => node)])
  nodes.delete('')
  const groups = new Set(entries.map(({ kind }) => groupOfKind(kind)))
  const checkbox = (value: string): string => {
    const checked = UNCHECKED.includes(value) ? undefined : ''
    return element(
      'label',
      {},
      voidElement('input', { type: 'checkbox', name: 'group', value, checked }),
      escaped(value),
    )
  }
  return element(
    'form',
    { id: 'filters', autocomplete: 'off' },
    voidElement('input', { type: 'search', name: 'text', placeholder: 'Filter by text', 'aria-label': 'text' }),
    select('node', [['', 'all nodes'], ...[...nodes].map(name => [name, name] as const)], node),
    select('lines', [
      ['', 'all entries'],
      ['new', 'only new kinds of lines'],
      ['problems', 'only warnings and errors'],
    ]),
    element(
      'div',
      {},
      ...Object.keys(rowGroups)
        .filter(group => groups.has(group))
        .map(checkbox),
    ),
  )
}

function newKindsSection(
  { injecting, record }: RunHistory,
  kinds: readonly NewKind[],
  rowOfKind: (kind: NewKind) => number,
): string {
  const title = Number.isFinite(injecting)
    ? `Kinds of log lines that are new since ${timePhrasesOf({ record }).start}`
    : 'Kinds of log lines'
  if (kinds.length === 0) return section(title, note('There is none. The timeline has all lines.'))
  const items = kinds.slice(0, KINDS.listed).map(kind => {
    const { at, node, level, count, nodes, text } = kind
    return element(
      'a',
      { class: `entry is-${level}`, href: '#timeline', 'data-row': rowOfKind(kind) },
      textElement('span', {}, utcTimeText(at)),
      textElement('span', { class: 'since' }, plural(count, 'time')),
      textElement('span', { title: listed(nodes) }, nodes.length > 1 ? `${node} +${nodes.length - 1}` : node),
      textElement('span', { class: 'kind' }, level),
      textElement('span', { class: 'text' }, truncated(text, MAX_SHORT_TEXT_CHARS)),
    )
  })
  const rest = items.slice(KINDS.shown)
  const summary = `${plural(kinds.length - KINDS.shown, 'more kind')}${kinds.length > items.length ? `, of which ${rest.length} are listed` : ''}`
  return section(
    title,
    ...items.slice(0, KINDS.shown),
    rest.length > 0 ? element('details', { class: 'more' }, textElement('summary', {}, summary), ...rest) : '',
  )
}
