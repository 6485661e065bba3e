// The charts of a report with their titles, keys and notes.

import { trafficCounts, trafficRates, trafficWaits, waitRanks, waitStages } from '../../../api/results/traffic.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import type { RunHistory } from '../../history/history.ts'
import { findLeaks, usageSeries } from '../../history/nodes/leaks.ts'
import { timePhrasesOf } from '../../history/wording.ts'
import { trafficSeriesOf } from '../../history/workload/traffic.ts'
import type { BranchHistory } from '../../model/chain/branch-history.ts'
import { namedMetrics } from '../../model/limits.ts'
import type { TimeAxis } from './axes.ts'
import { delayChart, reorgChart, reorgsByNode } from './bar-charts.ts'
import { delaySpreads } from './delays.ts'
import { chartedCrossings, crashedProcesses, headsChart, MAX_CHART_ROWS } from './heads-chart.ts'
import { branchKey, lineKey } from './key.ts'
import { branchLines, heightsChart, lineChart, peersChart } from './line-charts.ts'
import { element, textElement } from './markup.ts'
import { connectionsAcross, peersPerNode } from './peers.ts'
import { stallsByNode } from './stalls.ts'

export const section = (title: string, ...children: readonly string[]): string =>
  element('section', {}, `${textElement('h2', {}, title)}\n`, children.join('\n'))
/** A chart with its title and key, kept together on paper. */
export const figure = (title: string, ...children: readonly string[]): string =>
  element('figure', {}, `${textElement('h2', {}, title)}\n`, children.join('\n'))
export const note = (text: string): string => textElement('p', { class: 'note' }, text)

/** `badAt`: the first bad moment. */
export function headsSection(
  history: RunHistory,
  branches: BranchHistory,
  axis: TimeAxis,
  badAt?: number,
  isOneOfSeveral = false,
): string {
  const stalls = stallsByNode(history)
  const all = history.names.length
  return figure(
    `Heads by node${isOneOfSeveral ? ` of ${history.record.testnet.name}` : ''}`,
    headsChart(history, branches, axis, { stalls, badAt }),
    branchKey(branches, {
      hasStall: [...stalls.values()].flat().length > 0,
      hasBoundary: chartedCrossings(history).length > 0,
      hasCrash: crashedProcesses(history).length > 0,
    }),
    note(
      `A branch is named by its first block after the fork. Blue is the chain that all nodes share. Times on the charts count from ${timePhrasesOf(history).start}.${all > MAX_CHART_ROWS ? ` ${MAX_CHART_ROWS} of ${all} nodes are shown.` : ''}`,
    ),
  )
}

export const heightsSection = (history: RunHistory, branches: BranchHistory, axis: TimeAxis): string =>
  figure(
    'Heights',
    heightsChart(history, branches, axis),
    lineKey([...branchLines(branches), { name: 'finalized by all that answer', style: 'finalized' }]),
  )

export function peersSection(history: RunHistory, axis: TimeAxis): string {
  const across = connectionsAcross(history)
  return figure(
    'Peers across the cut',
    peersChart(history, across, peersPerNode(history), axis),
    lineKey([
      { name: 'peers per node (median)', style: 'l0' },
      ...(across ? [{ name: 'pairs of nodes connected across the cut', style: 'l1' }] : []),
    ]),
    note(
      across
        ? 'Connections across the cut carry nothing during it, but count until a node closes them.'
        : 'Without a partition, or without connection events across it, only peers per node are shown.',
    ),
  )
}

/** A chart of a figure shows the nodes on which it grew most. */
const MAX_USAGE_LINES = 6

/** Returns a chart for the memory, for each counted figure, and for each metric that has a limit or seems to leak. */
export function usageSections(history: RunHistory, axis: TimeAxis): string[] {
  const leaks = findLeaks(history)
  const named = namedMetrics(history.record.experiment)
  return usageSeries(history.record).flatMap(({ title, kind, points: all }) => {
    const leak = leaks.find(each => each.title === title)
    const shown = all.filter(({ at }) => at >= axis.from && at <= axis.to)
    if (shown.length === 0 || (kind === 'metric' && !leak && !named.includes(title))) return []
    const byNode = Map.groupBy(shown, ({ node }) => node)
    const growth = (node: string): number => byNode.get(node)!.at(-1)!.value - byNode.get(node)![0]!.value
    const lines = [...byNode.keys()]
      .sort((a, b) => growth(b) - growth(a))
      .slice(0, MAX_USAGE_LINES)
      .sort()
      .map((name, index) => ({ name, style: `l${index}`, points: byNode.get(name)!, steps: false }))
    const floor = shown.reduce((lowest, { value }) => Math.min(lowest, value), 0)
    return figure(
      { count: `Number of ${title}`, memory: 'Memory in MiB', metric: `Metric ${title}` }[kind],
      lineChart(`The ${title} of each node`, history, lines, axis, floor),
      lineKey(lines),
      leak ? note(`A ${leak.text}.`) : '',
      byNode.size > lines.length ? note(`Of ${byNode.size} nodes, those with the most growth are shown.`) : '',
    )
  })
}

export function reorgSection(history: RunHistory, limit: number | undefined): string {
  const reorgs = reorgsByNode(history)
  const picture = reorgChart(reorgs, limit)
  return figure(
    'Reorg depth',
    picture ??
      textElement(
        'p',
        {},
        `No node had a reorg since ${history.record.experiment.faults.length > 0 ? 'the faults began' : 'the baseline'}.`,
      ),
    note(limit === undefined ? 'No limit was set.' : `The limit is ${plural(limit, 'block')}.`),
  )
}

/** More would overlap at the width of a chart. */
const MAX_TRAFFIC_INTERVALS = 200

/** Returns the charts of the workload. Their size does not depend on the number of operations. */
export function trafficSections(history: RunHistory, axis: TimeAxis): string[] {
  const series = trafficSeriesOf(history, MAX_TRAFFIC_INTERVALS)
  if (!series) return [section('Transactions', note(history.record.workload?.whyNoSending ?? 'None was sent.'))]
  const chartOf = (title: string, rows: (readonly [string, (number | undefined)[]])[], text: string): string => {
    const timeOf = (index: number): number => history.began + (index + 0.5) * series.intervalMs
    const lines = rows.map(([name, values], row) => ({
      name,
      style: `l${row}`,
      points: values.flatMap((value, index) => (value === undefined ? [] : { at: timeOf(index), value })),
      steps: false,
    }))
    return figure(title, lineChart(title, history, lines, axis, 0), lineKey(lines), note(text))
  }
  const rates = trafficCounts.map(name => [name, trafficRates(series, name)] as const)
  const { skipped = 0, unchecked = 0 } = history.record.workload ?? {}
  const notes = [
    `An error is a refusal or no answer. Each point stands for ${span(series.intervalMs)}.`,
    skipped > 0 ? ` ${skipped} more were due and not sent, because no node, account or request was free.` : '',
    unchecked > 0 ? ` ${unchecked} more are not shown, because the journal had no room for them.` : '',
  ]
  const times = waitStages.flatMap(stage => {
    const ranks = waitRanks.map(rank => ({ rank, waits: trafficWaits(series, stage, rank) }))
    const all = ranks.flatMap(({ waits }) => waits.flatMap(wait => wait ?? []))
    if (all.length === 0) return []
    const [unit, unitMs] = all.some(({ ms }) => ms > 5_000) ? ['seconds', 1_000] : ['milliseconds', 1]
    const open = ' Some never arrived and count until the end of the run, so those points are lower bounds.'
    return chartOf(
      `Time to ${stage}, in ${unit}`,
      ranks.map(({ rank, waits }) => [rank, waits.map(wait => wait && wait.ms / unitMs)]),
      `Transactions are shown at the time when they were sent.${all.some(({ isOpen }) => isOpen) ? open : ''}`,
    )
  })
  return [chartOf('Transactions a second', rates, notes.join('')), ...times]
}

export const delaySection = (history: RunHistory): string =>
  figure(
    'Block delay before, during and after',
    delayChart(delaySpreads(history)) ?? textElement('p', {}, 'No delivery of a block was recorded.'),
    note(
      'Time from the producer’s timestamp to the receipt by each other node. The box contains half of the deliveries, the whiskers nine tenths.',
    ),
  )
