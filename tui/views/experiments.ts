// The views of a testnet's experiments (progress, findings, timeline) and of the library.

import { utcTimeText } from '../../foundation/text/format.ts'
import { glyphs } from '../../foundation/text/theme.ts'
import { wrapped } from '../../foundation/text/width.ts'
import type { TimelineEntry, WatchedExperiment } from '../../sdk/watch/picture.ts'
import { type VerdictSection, verdictSections } from '../../sdk/watch/verdict-sections.ts'
import { experimentListing, libraryListing } from '../model/lists.ts'
import { cursorIndex } from '../model/rows.ts'
import { type DashboardState, topOf } from '../model/state.ts'
import { type BodyArea, filterText } from './bodies.ts'
import { line, rule, type ScreenLine } from './line.ts'
import { faultLines } from './partition.ts'
import { countOf, tableLines } from './table.ts'
import { trafficLines } from './traffic.ts'

const MIN_TABLE = 2
/** Rows that the timeline keeps beside the figures of the workload. */
const MIN_TIMELINE = 8

export function experimentsBody(state: DashboardState, { columns, height, now }: BodyArea): ScreenLine[] {
  const listing = experimentListing(state)
  if (state.picture && listing.all === 0)
    return [line(''), line(`  no experiment has run yet${state.readonly ? '' : '; press r to choose one'}`)]
  const chosen = listing.rows[cursorIndex(listing.rows.map(listing.id), topOf(state).list)]
  const details = chosen ? detailLines(chosen, now, columns) : []
  const rows = Math.max(MIN_TABLE, Math.min(listing.rows.length + 1, height - 1 - details.length))
  const above = [
    rule(`experiments ${countOf(listing)}`, columns, filterText(state)),
    ...tableLines(listing, topOf(state).list, columns, rows),
    ...details,
  ]
  above.push(...trafficLines(chosen?.traffic, columns, height - above.length - MIN_TIMELINE))
  // When there is no room for all, the latest entries.
  const timeline = chosen?.timeline.slice(-Math.max(0, height - above.length - 1)) ?? []
  if (timeline.length === 0 || above.length + 2 > height) return above.slice(0, height)
  return [...above, rule('timeline', columns), ...timeline.map(entry => timeLine(entry, now))]
}

function detailLines(experiment: WatchedExperiment, now: number, columns: number): ScreenLine[] {
  const { name, verdict, phase, message, over } = experiment
  // The findings of a run that has not passed replace its message, which repeats them.
  if (verdict.length === 0) {
    const text = over ? message : [phase, message].filter(Boolean).join('; ')
    const faults = faultLines([experiment], now, columns, 10).slice(1)
    return [rule(name, columns), ...wrapped(` ${text}`, columns, ' ').map(part => line(part)), ...faults]
  }
  const sections = verdictSections(verdict)
  const summary = sections[0]?.outcome === 'passed' ? wrapped(` ${message}`, columns, ' ').map(part => line(part)) : []
  return [rule(`findings of ${name}`, columns), ...summary, ...sections.flatMap(each => sectionLines(each, columns))]
}

const marks = { failed: glyphs.bad, unknown: glyphs.warn, passed: glyphs.good, remark: '-' }

/** Returns a line for each finding that needs attention. The others of the group share one line with its title. */
function sectionLines({ title: group, lines }: VerdictSection, columns: number): ScreenLine[] {
  const held = lines.flatMap(({ outcome, title }) => (outcome === 'passed' ? title : []))
  const shown = (text: string, tone?: 'bad'): ScreenLine[] =>
    wrapped(text, columns, '     ').map(part => line([tone, part]))
  return [
    ...shown(held.length > 0 ? ` ${group}: ${marks.passed} ${held.join(', ')}` : ` ${group}`),
    ...lines.flatMap(({ outcome, title, value }) =>
      outcome === 'passed'
        ? []
        : shown(`   ${marks[outcome]} ${title}${value && `: ${value}`}`, outcome === 'failed' ? 'bad' : undefined),
    ),
  ]
}

function timeLine({ at, text }: TimelineEntry, now: number): ScreenLine {
  const due = Math.ceil((at - now) / 1_000)
  if (due > 0) return line(['dim', ` ${utcTimeText(at)} ${text}, in ${due} s`])
  return line(['dim', ` ${utcTimeText(at)} `], text)
}

export function libraryBody(state: DashboardState, { columns, height }: BodyArea): ScreenLine[] {
  const listing = libraryListing(state)
  if (state.library === undefined) return [line(['dim', '  reading the library'])]
  if (listing.all === 0)
    return [line(''), line('  no experiment of the library fits this testnet; `:run FILE` runs your own')]
  const chosen = listing.rows[cursorIndex(listing.rows.map(listing.id), topOf(state).list)]
  // The full text of the selected one, which the table may cut.
  const about = chosen
    ? [rule(chosen.name, columns), ...wrapped(` ${chosen.summary}`, columns, ' ').map(text => line(text))]
    : []
  return [
    rule(`library ${countOf(listing)}`, columns, filterText(state)),
    ...tableLines(listing, topOf(state).list, columns, height - 1 - about.length),
    ...about,
  ]
}
