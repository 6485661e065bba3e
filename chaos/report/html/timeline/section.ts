// The timeline of a report. The section has the filters and an empty list, which the report's script (web/report) fills
// from the packed rows. Paper and browsers without scripts show an excerpt instead.

import { gzipSync } from 'node:zlib'
import { h } from 'preact'
import type { RunHistory } from '../../../history/history.ts'
import { timePhrasesOf } from '../../../history/wording.ts'
import { Note, onOwnLines, Section } from '../sections/elements.ts'
import { type ReportTimeline, UNCHECKED_GROUPS } from './build.ts'
import { groupOfKind, layOutRow, rowGroups, type TimelineData, type TimelineRow } from './rows.ts'

/** Only the last of the runner's notes are shown. */
const MAX_RUNNER_NOTES = 8

interface TimelineProps {
  readonly history: RunHistory
  readonly timeline: ReportTimeline
}

export function TimelineSection({ history, timeline }: TimelineProps) {
  const { entries, data, excerpt, openingName, hasLogs } = timeline
  const units = `Times are UTC, and seconds from ${timePhrasesOf(history).start}.`
  const omitted = entries.length - data.rows.length
  const runnerNotes = history.record.notes.slice(-MAX_RUNNER_NOTES)
  return h(
    Section,
    { id: 'timeline', title: 'Timeline' },
    h(
      'div',
      { class: 'live' },
      h(Filters, { history, timeline }),
      h('div', { id: 'entries', role: 'log', 'aria-live': 'off', 'aria-label': 'Timeline' }),
      h(
        Note,
        null,
        h('span', { id: 'matches' }),
        ` ${units} Click a row to see all of it, or the chart to move there. `,
        h('a', { href: '#timeline', 'data-row': data.opening }, `Back to ${openingName}`),
      ),
    ),
    h(
      'div',
      { class: 'excerpt' },
      onOwnLines(excerpt.map(row => h(ExcerptRow, { row, zero: data.zero }))),
      h(Note, null, `An excerpt around ${openingName}. ${units} A browser with scripts shows all.`),
    ),
    !hasLogs && h(Note, null, 'This report has no logs of the nodes.'),
    omitted > 0 && h(Note, null, `${omitted} entries far from ${openingName} did not fit in.`),
    runnerNotes.length > 0 && h(Note, null, `Notes of the runner: ${runnerNotes.join('; ')}`),
  )
}

/** Embeds rows for the script. Gzip keeps the file small, and base64 has no character that could end the element. */
export const PackedRows = ({ id, data }: { id: string; data: TimelineData }) =>
  h('script', { type: 'text/plain', id }, gzipSync(JSON.stringify(data), { level: 1 }).toString('base64'))

function ExcerptRow({ row, zero }: { row: TimelineRow; zero: number }) {
  const { className, cells } = layOutRow(row, zero)
  return h(
    'div',
    { class: className },
    cells.map(({ text, className, mark }) =>
      h('span', { class: className }, mark && [h('mark', null, mark), ' '], text),
    ),
  )
}

function Filters({ history, timeline: { entries, openingNode } }: TimelineProps) {
  const nodes = new Set([...history.names, ...entries.map(({ node = '' }) => node)])
  nodes.delete('')
  const presentGroups = new Set(entries.map(({ kind }) => groupOfKind(kind)))
  const groups = Object.keys(rowGroups).filter(group => presentGroups.has(group))
  return h(
    'form',
    { id: 'filters', autocomplete: 'off' },
    h('input', { type: 'search', name: 'text', placeholder: 'Filter by text', 'aria-label': 'text' }),
    h(
      'select',
      { name: 'node', 'aria-label': 'node' },
      h('option', { value: '' }, 'all nodes'),
      [...nodes].map(node => h('option', { value: node, selected: node === openingNode }, node)),
    ),
    h(
      'select',
      { name: 'lines', 'aria-label': 'lines' },
      h('option', { value: '' }, 'all entries'),
      h('option', { value: 'new' }, 'only new kinds of lines'),
      h('option', { value: 'problems' }, 'only warnings and errors'),
    ),
    h(
      'div',
      null,
      groups.map(group => h(GroupCheckbox, { group })),
    ),
  )
}

function GroupCheckbox({ group }: { group: string }) {
  const checked = !UNCHECKED_GROUPS.includes(group)
  return h('label', null, h('input', { type: 'checkbox', name: 'group', value: group, checked }), group)
}
