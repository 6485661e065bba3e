// The experiments of a testnet. Below their list stand the progress or the findings of the selected one, the figures of
// its workload, and its timeline.
import { Fragment, createElement as h } from 'react'
import { utcTimeText } from '../../foundation/text/format.ts'
import { glyphs } from '../../foundation/text/theme.ts'
import type { TimelineEntry, WatchedExperiment } from '../../sdk/watch/picture.ts'
import { type VerdictSection, verdictSections } from '../../sdk/watch/verdict-sections.ts'
import { SectionHeading } from '../components/heading.ts'
import { Area, useArea } from '../components/layout.ts'
import { ListHeading, ListTable } from '../components/table.ts'
import { EmptyNote, Paragraph, TextLine, Toned } from '../components/text.ts'
import { experimentListing, rowAtCursor } from '../model/lists.ts'
import { topOf } from '../model/state.ts'
import { FaultLines } from './sections/faults.ts'
import { WorkloadSection } from './sections/workload.ts'
import type { ViewProps } from './view-props.ts'

/** However long the findings are, the table keeps its header and the selected row. */
const MIN_TABLE_ROWS = 2
/** The figures of the workload leave this many rows for the timeline. */
const MIN_TIMELINE_ROWS = 8
const MAX_FAULT_ROWS = 9

interface ExperimentProps {
  readonly experiment: WatchedExperiment
  readonly now: number
}

export function ExperimentsView({ state, now }: ViewProps) {
  const listing = experimentListing(state)
  if (state.picture && listing.total === 0)
    return h(EmptyNote, null, `no experiment has run yet${state.readonly ? '' : '; press r to choose one'}`)
  const { list } = topOf(state)
  const experiment = rowAtCursor(listing, list)
  return h(
    Fragment,
    null,
    h(ListHeading<WatchedExperiment>, { name: 'experiments', listing, list }),
    h(
      Area,
      // The table is as high as its rows and its header, and shrinks if the details need the room.
      { flexBasis: listing.rows.length + 1, flexGrow: 0, flexShrink: 1, minHeight: MIN_TABLE_ROWS },
      h(ListTable<WatchedExperiment>, { listing, list }),
    ),
    experiment && h(Details, { experiment, now }),
  )
}

const Details = ({ experiment, now }: ExperimentProps) =>
  h(
    Fragment,
    null,
    experiment.verdict.length > 0 ? h(Findings, experiment) : h(Progress, { experiment, now }),
    h(
      Area,
      null,
      experiment.traffic && h(WorkloadSection, { traffic: experiment.traffic, reservedRows: MIN_TIMELINE_ROWS }),
      h(Area, null, h(Timeline, { experiment, now })),
    ),
  )

function Progress({ experiment: { name, phase, message, over, faults }, now }: ExperimentProps) {
  return h(
    Fragment,
    null,
    h(SectionHeading, { title: name }),
    h(Paragraph, null, over ? message : [phase, message].filter(Boolean).join('; ')),
    !over && h(FaultLines, { faults, now, maxRows: MAX_FAULT_ROWS }),
  )
}

function Findings({ name, verdict, message }: WatchedExperiment) {
  const sections = verdictSections(verdict)
  // The message of a run that has not passed only repeats its findings.
  const showsMessage = sections[0]?.outcome === 'passed'
  return h(
    Fragment,
    null,
    h(SectionHeading, { title: `findings of ${name}` }),
    showsMessage && h(Paragraph, null, message),
    ...sections.map(section => h(FindingGroup, section)),
  )
}

const bullets = { failed: glyphs.bad, unknown: glyphs.warn, passed: glyphs.good, remark: '-' }

/** Lists the findings that passed after the title of their group. Each other finding gets a paragraph of its own. */
function FindingGroup({ title: groupTitle, lines: findings }: VerdictSection) {
  const passed = findings.filter(({ outcome }) => outcome === 'passed').map(({ title }) => title)
  const others = findings.filter(({ outcome }) => outcome !== 'passed')
  return h(
    Fragment,
    null,
    passed.length > 0
      ? h(Paragraph, { hangingIndent: 4 }, `${groupTitle}: ${bullets.passed} ${passed.join(', ')}`)
      : h(TextLine, null, groupTitle),
    ...others.map(({ outcome, title, value }) =>
      h(
        Paragraph,
        { indent: 3, hangingIndent: 2, tone: outcome === 'failed' ? 'bad' : undefined },
        `${bullets[outcome]} `,
        value ? `${title}: ${value}` : title,
      ),
    ),
  )
}

/** Shows as many of the latest entries as fit. */
function Timeline({ experiment: { timeline }, now }: ExperimentProps) {
  const entryRows = useArea().rows - 1
  if (timeline.length === 0 || entryRows < 1) return null
  return h(
    Fragment,
    null,
    h(SectionHeading, { title: 'timeline' }),
    ...timeline.slice(-entryRows).map(entry => h(TimelineLine, { ...entry, now })),
  )
}

function TimelineLine({ at, text, now }: TimelineEntry & { readonly now: number }) {
  const secondsAhead = Math.ceil((at - now) / 1_000)
  if (secondsAhead > 0) return h(TextLine, { tone: 'dim' }, `${utcTimeText(at)} ${text}, in ${secondsAhead} s`)
  return h(TextLine, null, h(Toned, { tone: 'dim' }, `${utcTimeText(at)} `), text)
}
