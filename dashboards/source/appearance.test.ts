// Rules for how the dashboards look, checked on their JSON.
import type { Dashboard, Panel, RowPanel } from '@grafana/grafana-foundation-sdk/dashboard'
import { expect, test } from 'vitest'
import { panelsOf } from '../../test/fixtures/dashboards/panels.ts'
import { dashboards } from './dashboards.ts'
import { renderDashboard } from './render.ts'

const rendered = dashboards.map(renderDashboard)
const expressionsOf = ({ targets = [] }: Panel): string[] =>
  (targets as unknown as { expr: string }[]).map(({ expr }) => expr)
const defaultsOf = ({ fieldConfig }: Panel) => fieldConfig!.defaults
const hasOnly = (panel: Panel, pattern: RegExp): boolean => expressionsOf(panel).every(text => pattern.test(text))
const hasAny = (panel: Panel, pattern: RegExp): boolean => expressionsOf(panel).some(text => pattern.test(text))

/** Each rule is true of a panel that breaks it. */
const broken: Record<string, (panel: Panel) => boolean> = {
  'timelines and single values take no colours from thresholds, which hide texts and are green by default': panel =>
    ['state-timeline', 'stat'].includes(panel.type) && defaultsOf(panel).color?.mode !== 'fixed',
  'only a panel that knows about splits has green': panel =>
    JSON.stringify(panel.fieldConfig).includes('green') && !hasAny(panel, /trellis_testnet_head_groups/),
  'the age of a head leaves out the genesis block': panel =>
    expressionsOf(panel).some(text => text.includes('head_age_seconds') && !/head_height\{[^}]*\} > 0/.test(text)),
  'rates are per second, and do not read "c/s"': panel =>
    panel.type === 'timeseries' &&
    hasOnly(panel, /^\(?sum[^/]*rate\((?!process_cpu)[^/]*$/) &&
    !/\/s$|^Bps$/.test(defaultsOf(panel).unit ?? ''),
  'counts have no decimals': panel =>
    hasOnly(panel, /_height\{|node_peers\{| offset /) &&
    defaultsOf(panel).unit !== 's' &&
    defaultsOf(panel).decimals !== 0,
  'heatmaps count exactly, because extrapolated buckets differ where nothing happened': panel =>
    panel.type === 'heatmap' && hasAny(panel, /(rate|increase)\(/),
  'a graph of zeros is not scaled to 100': panel =>
    panel.type === 'timeseries' && !(defaultsOf(panel).custom.axisSoftMax <= 10),
  'experiments are too few for percentiles': panel => hasAny(panel, /histogram_quantile.*trellis_experiment/),
  'a timeline of one band is low': panel =>
    panel.type === 'state-timeline' && !JSON.stringify(panel.targets).includes('{{') && panel.gridPos!.h > 4,
}

test.each(Object.entries(broken))('%s', (_, isBroken) => {
  const found = rendered.flatMap(dashboard =>
    panelsOf(dashboard)
      .filter(isBroken)
      .map(({ title }) => `${dashboard.title} > ${title}`),
  )
  expect(found).toEqual([])
})

/** The open page, and the inside of each collapsed row. */
const gridsOf = ({ panels = [] }: Dashboard) => [
  panels,
  ...panels.flatMap(panel => ((panel as RowPanel).collapsed ? [(panel as RowPanel).panels] : [])),
]

test.each(rendered)('$title: panels cover the grid, without holes or overlaps', dashboard => {
  for (const panels of gridsOf(dashboard)) {
    const places = panels.map(({ gridPos }) => gridPos!)
    const top = Math.min(...places.map(({ y }) => y))
    const cells = places.flatMap(({ x, y, w, h }) =>
      Array.from({ length: w * h }, (_, at) => (y - top + Math.floor(at / w)) * 24 + x + (at % w)),
    )
    expect(places.filter(({ x, w }) => x + w > 24)).toEqual([])
    expect(cells.length % 24).toBe(0)
    expect(cells.sort((a, b) => a - b).findIndex((cell, at) => cell !== at)).toBe(-1)
  }
})

test('the open rows of a testnet’s dashboards need no cluster, attack or certain client', () => {
  const open = dashboards
    .filter(({ variables }) => variables.includes('testnet'))
    .flatMap(({ rows }) => rows.flatMap(({ collapsed, panels }) => (collapsed ? [] : panels)))
  expect(open.filter(({ shows }) => shows !== 'healthy' && !('faults' in shows)).map(({ title }) => title)).toEqual([])
})
