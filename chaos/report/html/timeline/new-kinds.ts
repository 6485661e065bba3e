// The section with the kinds of log lines that no client had written before the first fault. Each links to its row in
// the timeline.

import { h } from 'preact'
import { plural, utcTimeText } from '../../../../foundation/text/format.ts'
import { listed } from '../../../../foundation/text/listed.ts'
import type { RunHistory } from '../../../history/history.ts'
import { timePhrasesOf } from '../../../history/wording.ts'
import { Folded, Note, Section } from '../sections/elements.ts'
import { NEW_KINDS, type ReportTimeline } from './build.ts'

export function NewKindsSection({ history, timeline }: { history: RunHistory; timeline: ReportTimeline }) {
  const { injecting, record } = history
  const { newKinds, newKindCount } = timeline
  const title = Number.isFinite(injecting)
    ? `Kinds of log lines that are new since ${timePhrasesOf({ record }).start}`
    : 'Kinds of log lines'
  if (newKindCount === 0) return h(Section, { title }, h(Note, null, 'There is none. The timeline has all lines.'))
  const links = newKinds.map(kind => h(KindLink, { kind }))
  const rest = links.slice(NEW_KINDS.shown)
  const limitation = newKindCount > links.length ? `, of which ${rest.length} are listed` : ''
  const summary = `${plural(newKindCount - NEW_KINDS.shown, 'more kind')}${limitation}`
  return h(
    Section,
    { title },
    links.slice(0, NEW_KINDS.shown),
    rest.length > 0 && h(Folded, { class: 'more', summary }, rest),
  )
}

function KindLink({ kind }: { kind: ReportTimeline['newKinds'][number] }) {
  const { at, node, level, count, nodes, text, row } = kind
  return h(
    'a',
    { class: `entry is-${level}`, href: '#timeline', 'data-row': row },
    h('span', null, utcTimeText(at)),
    h('span', { class: 'since' }, plural(count, 'time')),
    h('span', { title: listed(nodes) }, nodes.length > 1 ? `${node} +${nodes.length - 1}` : node),
    h('span', { class: 'kind' }, level),
    h('span', { class: 'text' }, text),
  )
}
