// The network at evenly spaced moments of the run, with a time slider. The slider is a row of radio buttons, each of which
// shows its moment by CSS, so that it needs no script.

import { plural } from '../../../foundation/text/format.ts'
import type { RunHistory } from '../../history/history.ts'
import type { FaultWindow } from '../../journal/record.ts'
import type { BranchFate, BranchHistory } from '../../model/chain/branch-history.ts'
import { branchLabel, TRUNK } from '../../model/chain/branches.ts'
import type { RunNode } from '../../model/testnet-facts.ts'
import { chart, offset, shortLabel, type TimeAxis, WIDTH } from './axes.ts'
import { rowNames } from './heads-chart.ts'
import { element, textElement, voidElement } from './markup.ts'
import { type NetworkLayout, networkLayout } from './network-layout.ts'
import { figure } from './sections.ts'

const MOMENTS = 48
/** Pixels. */
const HEIGHT = 340
const NAME_RADIUS = 15
const NAME_SPACING = 72

interface Moment {
  readonly at: number
  readonly caption: string
  readonly hasFault: boolean
  /** Names of the nodes that had joined. */
  readonly members: ReadonlyMap<BranchFate | null, readonly string[]>
}

/** Empty for a run without samples. */
export function replayFigure(history: RunHistory, branches: BranchHistory, axis: TimeAxis): string {
  const { rounds, record } = history
  if (rounds.length === 0) return ''
  const shown = new Set(rowNames(history))
  const nodes = record.testnet.nodes.filter(({ name }) => shown.has(name))
  const cuts = history.windows.filter(window => window.record.sides.length > 1).sort((a, b) => a.from - b.from)
  const from = rounds[0]!.at
  const to = rounds.at(-1)!.at
  const moments = Array.from({ length: MOMENTS }, (_, index) =>
    momentAt(from + ((to - from) * index) / (MOMENTS - 1), history, branches, axis),
  )
  // What paper shows: the end of the faults, when their effect is greatest.
  const chosen = moments.findLast(({ hasFault }) => hasFault) ?? moments.at(-1)
  const steps = moments.map(moment => {
    const state = { class: moment.hasFault ? 'during' : undefined, checked: moment === chosen ? '' : undefined }
    const input = voidElement('input', { type: 'radio', name: 'moment', 'aria-label': moment.caption, ...state })
    const cut = cuts.findLast(({ from }) => from <= moment.at) ?? cuts[0]
    const layout = networkLayout(cut ? bySide(nodes, cut.record.sides) : nodes, WIDTH, HEIGHT)
    const picture = chart('The branch of each node', HEIGHT, ...background(layout), ...nodeMarks(moment, layout))
    return `\n${input}${element('div', { class: 'moment' }, picture, textElement('p', {}, moment.caption))}`
  })
  return figure(
    'Replay',
    element(
      'div',
      { class: 'replay' },
      // The moments lie over this empty picture, which gives them their size.
      chart('The replay', HEIGHT),
      element('div', { class: 'slider', role: 'radiogroup', 'aria-label': 'Time' }, ...steps),
    ),
    textElement(
      'p',
      { class: 'note' },
      `Click the slider, or use the arrow keys.${history.windows.length > 0 ? ' Its coloured part is the time of the faults.' : ''} Nodes are placed by ${cuts.length > 0 ? 'their side of the cut' : 'region'}, and have the colours and names of the first chart.`,
    ),
  )
}

/** Returns the nodes with their side in the place of their region. A node on several sides counts for the first. */
function bySide(nodes: readonly RunNode[], sides: FaultWindow['sides']) {
  const sideOf = (name: string): number => sides.findIndex(side => side.includes(name)) + 1
  return nodes
    .map(({ name }) => ({ name, side: sideOf(name) }))
    .sort((a, b) => a.side - b.side)
    .map(({ name, side }) => ({ name, region: side > 0 ? `side ${side}` : 'on no side' }))
}

function momentAt(
  at: number,
  { windows }: RunHistory,
  { runs, samples, fates }: BranchHistory,
  { zero }: TimeAxis,
): Moment {
  const runOf = (name: string) => runs.get(name)?.findLast(({ from, to }) => from <= at && at <= to)
  const members = Map.groupBy([...runs.keys()].filter(runOf), name => runOf(name)!.branch)
  const faults = windows.filter(({ from, to }) => from <= at && at < to).map(({ record }) => record.fault)
  const chains = (samples.findLast(sample => sample.at <= at)?.branches ?? []).flatMap(({ name, height }) => {
    const names = members.get(fates.get(name)!)
    return names ? `${branchLabel(name)}: ${plural(names.length, 'node')} at height ${height}` : []
  })
  const parts = [
    offset(at, zero),
    faults.length > 0 && `${faults.length === 1 ? faults[0] : plural(faults.length, 'fault')} in force`,
    ...chains,
    members.has(null) && `no answer: ${plural(members.get(null)!.length, 'node')}`,
  ]
  return { at, members, hasFault: faults.length > 0, caption: parts.filter(Boolean).join(' · ') }
}

function background({ regions, regionRadius, nodes, nodeRadius, spacing }: NetworkLayout): string[] {
  const label = (name: string, x: number, y: number): string =>
    textElement('text', { class: 'axis', x, y, 'text-anchor': 'middle' }, shortLabel(name))
  return [
    ...regions.map(({ x, y }) =>
      element('ellipse', { class: 'region', cx: x, cy: y, rx: regionRadius.x, ry: regionRadius.y }),
    ),
    ...regions.map(({ name, x, y }) => label(name, x, y - regionRadius.y - 7)),
    ...(spacing < NAME_SPACING ? [] : [...nodes].map(([name, { x, y }]) => label(name, x, y + nodeRadius + 15))),
  ]
}

const nodeMarks = ({ members }: Moment, { nodes, nodeRadius }: NetworkLayout): string[] =>
  [...members].map(([branch, names]) => {
    const spots = names.flatMap(node => nodes.get(node) ?? [])
    const name = nodeRadius >= NAME_RADIUS && branch?.name !== TRUNK && branch?.name
    return element(
      'g',
      { class: branch === null ? 'silent' : `b${branch.colour}`, 'text-anchor': 'middle' },
      ...spots.map(({ x, y }) => element('circle', { cx: x, cy: y, r: nodeRadius })),
      ...(name ? spots.map(({ x, y }) => textElement('text', { class: 'letter', x, y: y + 4 }, name)) : []),
    )
  })
