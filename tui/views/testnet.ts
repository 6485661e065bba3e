// The overview of one testnet: its problems, its chains, the running experiment, its nodes and its recent events.
// On a short screen the sections get room in this order: the first rows of the node table, the branches, the sides of a
// partition, the workload, and the events. Each nested `Area` is the room that the sections above it have left.
import { Fragment, createElement as h } from 'react'
import { glyphs } from '../../foundation/text/theme.ts'
import { condensed } from '../../sdk/watch/event-text.ts'
import { faultsOn, type TestnetPicture, type WatchedBlock } from '../../sdk/watch/picture.ts'
import { SectionHeading } from '../components/heading.ts'
import { Area, Stacked, useArea, useMeasuredBox } from '../components/layout.ts'
import { DataTable, ListSection } from '../components/table.ts'
import { Paragraph, TextLine, Toned } from '../components/text.ts'
import { chainsTitle } from '../model/chain-texts.ts'
import { blockColumns } from '../model/columns/blocks.ts'
import type { NodeLine } from '../model/columns/nodes.ts'
import { nodeListing } from '../model/lists.ts'
import { type DashboardState, topOf } from '../model/state.ts'
import { BranchBars, HeightSpread } from './sections/branches.ts'
import { EventRows } from './sections/events.ts'
import { ExperimentStatusLines } from './sections/faults.ts'
import { LinkedTestnetTables } from './sections/linked.ts'
import { QuorumSections } from './sections/quorum.ts'
import { WorkloadSection } from './sections/workload.ts'
import type { ViewProps } from './view-props.ts'

/** The other sections leave this many rows for the node table, including its heading and its header. */
const MIN_NODE_ROWS = 7
/** A long node table gives up rows for the events only if it still keeps this many. */
const COMFORTABLE_NODE_ROWS = 15
/** Beside a long node table, the events get at most this many rows. */
const EVENT_ROWS = 6
/** The latest blocks need this many rows, including their heading and their header. */
const MIN_BLOCK_ROWS = 4
/** The list of linked testnets leaves this many rows for the experiment and the open testnet. */
const MIN_ROWS_BELOW_LINKED = 10
const MAX_BRANCH_ROWS = 6

interface StateProps {
  readonly state: DashboardState
}

export function OverviewView({ state, now }: ViewProps) {
  const { rows } = useArea()
  const aboveBranches = useMeasuredBox()
  const belowBranches = useMeasuredBox()
  const { picture, branches, spreads } = state
  const linked = h(LinkedTestnetTables, { state, maxRows: rows - MIN_ROWS_BELOW_LINKED })
  if (!picture) return linked

  const { report, experiments, progress } = picture
  const title = chainsTitle(branches, faultsOn(report.name, experiments))
  const problems = h(Problems, { picture })
  const experiment = h(ExperimentStatusLines, { experiments, now })
  // An experiment acts on all linked testnets, so there it stands above the part about the open testnet.
  const isLinked = state.linked.length > 0
  const topSections = isLinked
    ? [linked, experiment, h(SectionHeading, { title: `${report.name}: ${title}` }), problems]
    : [problems, h(SectionHeading, { title })]
  const freeRows = rows - aboveBranches.size.rows - belowBranches.size.rows - MIN_NODE_ROWS
  const traffic = experiments.find(({ over, traffic }) => traffic && !over)?.traffic
  return h(
    Fragment,
    null,
    h(Stacked, { ref: aboveBranches.ref }, ...topSections),
    h(BranchBars, { branches, maxRows: Math.max(1, Math.min(MAX_BRANCH_ROWS, freeRows)) }),
    h(Stacked, { ref: belowBranches.ref }, h(HeightSpread, { spreads }), !isLinked && experiment),
    h(
      Area,
      null,
      progress && h(QuorumSections, { progress, reservedRows: MIN_NODE_ROWS }),
      h(
        Area,
        null,
        traffic && h(WorkloadSection, { traffic, reservedRows: MIN_NODE_ROWS }),
        h(Area, null, h(NodesAndEvents, { state })),
      ),
    ),
  )
}

/** Says what is wrong with the testnet, or with the source of its data. */
function Problems({ picture: { report, progress, note } }: { readonly picture: TestnetPicture }) {
  const halt = progress?.halt
  // During a halt, the condition with the code `HeightStill` would only repeat it.
  const unmet = report.conditions.find(({ holds, code }) => !holds && !(halt && code === 'HeightStill'))
  return h(
    Fragment,
    null,
    halt && h(Paragraph, { tone: 'bad', hangingIndent: 2 }, `${glyphs.bad} ${halt}`),
    unmet &&
      h(TextLine, null, h(Toned, { tone: 'warn' }, `${glyphs.warn} not ${unmet.name.toLowerCase()}: `), unmet.reason),
    note && h(TextLine, { tone: 'warn' }, `${glyphs.warn} ${note}`),
  )
}

function NodesAndEvents({ state }: StateProps) {
  const { rows } = useArea()
  const listing = nodeListing(state)
  const rowsBelowAllNodes = rows - (listing.rows.length + 2)
  const recentRows = Math.max(rowsBelowAllNodes, Math.min(EVENT_ROWS, rows - COMFORTABLE_NODE_ROWS))
  return h(
    Fragment,
    null,
    h(ListSection<NodeLine>, { name: 'nodes', listing, list: topOf(state).list }),
    recentRows >= 2 && h(Area, { flexGrow: 0, flexBasis: recentRows }, h(EventsAndBlocks, { state })),
  )
}

/** Shows the recent events and, if there is room for both, the latest blocks. */
function EventsAndBlocks({ state }: StateProps) {
  const { rows } = useArea()
  const { blocks } = state
  const showsBlocks = blocks.length > 0 && rows >= 2 * MIN_BLOCK_ROWS
  const eventRows = showsBlocks ? Math.max(Math.floor(rows / 2), rows - (blocks.length + 2)) : rows
  return h(
    Fragment,
    null,
    h(SectionHeading, { title: 'events', hint: 'UTC' }),
    h(EventRows, { events: condensed(state.events), maxRows: eventRows - 1 }),
    showsBlocks && h(SectionHeading, { title: 'latest blocks' }),
    showsBlocks && h(Area, null, h(DataTable<WatchedBlock>, { rows: blocks, columns: blockColumns(state) })),
  )
}
