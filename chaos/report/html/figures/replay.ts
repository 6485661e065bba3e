// The figure that shows the network at evenly spaced moments of the run, with a time slider. The slider is a row of
// radio buttons. CSS shows the moment of the checked button, so the slider needs no script.

import { h } from 'preact'
import { plural } from '../../../../foundation/text/format.ts'
import type { RunHistory } from '../../../history/history.ts'
import type { FaultWindow } from '../../../journal/record.ts'
import type { BranchFate, BranchHistory } from '../../../model/chain/branch-history.ts'
import { branchLabel, TRUNK } from '../../../model/chain/branches.ts'
import type { RunNode } from '../../../model/testnet-facts.ts'
import { Chart, shortLabel } from '../../charts/axes.ts'
import { type NetworkLayout, networkLayout } from '../../charts/network-layout.ts'
import { type TimeAxis, timeOffsetText, WIDTH } from '../../charts/scale.ts'
import { svg } from '../../charts/svg.ts'
import { ChartFigure, Note } from '../sections/elements.ts'
import { rowNames } from './heads-chart.ts'

const MOMENT_COUNT = 48
const HEIGHT = 340
/** A node needs this radius in pixels to hold the name of its branch. */
const MIN_RADIUS_FOR_BRANCH = 15
/** Nodes need this many pixels between them for their own names. */
const MIN_SPACING_FOR_NAMES = 72

interface Moment {
  readonly at: number
  readonly caption: string
  readonly hasFault: boolean
  /**
   * These are the nodes on each branch. The nodes under null did not answer, and a node that had not joined yet
   * is missing.
   */
  readonly members: ReadonlyMap<BranchFate | null, readonly string[]>
}

interface ReplayProps {
  readonly history: RunHistory
  readonly branches: BranchHistory
  readonly axis: TimeAxis
}

/** Renders nothing for a run without samples. */
export function ReplayFigure(props: ReplayProps) {
  const { history } = props
  const { rounds, record, windows } = history
  const from = rounds[0]?.at
  const to = rounds.at(-1)?.at
  if (from === undefined || to === undefined) return null
  const shown = new Set(rowNames(history))
  const nodes = record.testnet.nodes.filter(({ name }) => shown.has(name))
  const cuts = windows.filter(window => window.record.sides.length > 1).sort((a, b) => a.from - b.from)
  const moments = Array.from({ length: MOMENT_COUNT }, (_, index) =>
    momentAt(from + ((to - from) * index) / (MOMENT_COUNT - 1), props),
  )
  // A printed report shows only this moment. At the end of the faults, their effect is greatest.
  const chosen = moments.findLast(({ hasFault }) => hasFault) ?? moments.at(-1)
  const steps = moments.map(moment => {
    const cut = cuts.findLast(({ from }) => from <= moment.at) ?? cuts[0]
    const layout = networkLayout(cut ? bySide(nodes, cut.record.sides) : nodes, WIDTH, HEIGHT)
    return h(SliderStep, { moment, layout, isChosen: moment === chosen })
  })
  const colourNote = windows.length > 0 ? ' Its coloured part is the time of the faults.' : ''
  const grouping = cuts.length > 0 ? 'their side of the cut' : 'region'
  const note = `Click the slider, or use the arrow keys.${colourNote} Nodes are placed by ${grouping}, and have the colours and names of the first chart.`
  return h(
    ChartFigure,
    { title: 'Replay' },
    h(
      'div',
      { class: 'replay' },
      // The moments lie over this empty picture, which gives them their size.
      h(Chart, { label: 'The replay', height: HEIGHT }),
      h('div', { class: 'slider', role: 'radiogroup', 'aria-label': 'Time' }, steps),
    ),
    h(Note, null, note),
  )
}

function SliderStep({ moment, layout, isChosen }: { moment: Moment; layout: NetworkLayout; isChosen: boolean }) {
  const { caption, hasFault } = moment
  const button = { type: 'radio', name: 'moment', 'aria-label': caption, class: hasFault ? 'during' : undefined }
  const picture = h(
    Chart,
    { label: 'The branch of each node', height: HEIGHT },
    h(RegionsAndNames, { layout }),
    h(NodeDiscs, { moment, layout }),
  )
  return [
    '\n',
    h('input', { ...button, checked: isChosen }),
    h('div', { class: 'moment' }, picture, h('p', null, caption)),
  ]
}

/** Returns the nodes with their side in the place of their region. A node on several sides counts for the first. */
function bySide(nodes: readonly RunNode[], sides: FaultWindow['sides']) {
  const sideOf = (name: string): number => sides.findIndex(side => side.includes(name)) + 1
  return nodes
    .map(({ name }) => ({ name, side: sideOf(name) }))
    .sort((a, b) => a.side - b.side)
    .map(({ name, side }) => ({ name, region: side > 0 ? `side ${side}` : 'on no side' }))
}

/** Returns which node was on which branch at this time, with the caption for that step of the slider. */
function momentAt(at: number, { history, branches: { runs, samples, fates }, axis }: ReplayProps): Moment {
  const members = new Map<BranchFate | null, string[]>()
  for (const [node, runsOfNode] of runs) {
    const run = runsOfNode.findLast(({ from, to }) => from <= at && at <= to)
    if (run) members.getOrInsert(run.branch, []).push(node)
  }
  const faults = history.windows.filter(({ from, to }) => from <= at && at < to).map(({ record }) => record.fault)
  const parts = [timeOffsetText(at, axis.zero)]
  if (faults.length > 0) parts.push(`${faults.length === 1 ? faults[0] : plural(faults.length, 'fault')} in force`)
  for (const { name, height } of samples.findLast(sample => sample.at <= at)?.branches ?? []) {
    const fate = fates.get(name)
    const nodes = fate && members.get(fate)
    if (nodes) parts.push(`${branchLabel(name)}: ${plural(nodes.length, 'node')} at height ${height}`)
  }
  const silent = members.get(null)
  if (silent) parts.push(`no answer: ${plural(silent.length, 'node')}`)
  return { at, members, hasFault: faults.length > 0, caption: parts.join(' · ') }
}

function RegionsAndNames({ layout: { regions, regionRadius, nodes, nodeRadius, spacing } }: { layout: NetworkLayout }) {
  const label = (name: string, x: number, y: number) =>
    svg('text', { class: 'axis', x, y, 'text-anchor': 'middle' }, shortLabel(name))
  return [
    regions.map(({ x, y }) =>
      svg('ellipse', { class: 'region', cx: x, cy: y, rx: regionRadius.x, ry: regionRadius.y }),
    ),
    regions.map(({ name, x, y }) => label(name, x, y - regionRadius.y - 7)),
    spacing >= MIN_SPACING_FOR_NAMES && [...nodes].map(([name, { x, y }]) => label(name, x, y + nodeRadius + 15)),
  ]
}

/** Draws each node in the colour of its branch. */
const NodeDiscs = ({ moment, layout: { nodes, nodeRadius } }: { moment: Moment; layout: NetworkLayout }) =>
  [...moment.members].map(([branch, names]) => {
    const spots = names.flatMap(node => nodes.get(node) ?? [])
    const isNamed = branch !== null && branch.name !== TRUNK && nodeRadius >= MIN_RADIUS_FOR_BRANCH
    return svg(
      'g',
      { class: branch === null ? 'silent' : `b${branch.colour}`, 'text-anchor': 'middle' },
      spots.map(({ x, y }) => svg('circle', { cx: x, cy: y, r: nodeRadius })),
      isNamed && spots.map(({ x, y }) => svg('text', { class: 'letter', x, y: y + 4 }, branch.name)),
    )
  })
