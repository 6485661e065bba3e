import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { catalogues } from '../../api/metrics/catalogue.ts'
import { clientMetrics } from '../../clients/families/dashboards.ts'
import type { MetricDefinition } from '../../foundation/metrics/metric-definition.ts'
import { expressions } from '../../test/fixtures/dashboards/expressions.ts'
import { panelsOf } from '../../test/fixtures/dashboards/panels.ts'
import { dashboardFiles, dashboards } from './dashboards.ts'
import { faultWindows, renderDashboard } from './render.ts'
import { scrapeMetrics } from './series.ts'

const catalogue = new Map<string, MetricDefinition>(
  [...catalogues, { metrics: { ...scrapeMetrics, ...clientMetrics } }].flatMap(({ metrics }) =>
    Object.entries(metrics),
  ),
)
/** Default metrics of prom-client, which are not in the catalogue. */
const ofProcess = /^(process|nodejs)_/
/** Labels that a scrape adds. */
const ofScrape = ['namespace', 'testnet', 'group', 'node', 'instance', 'le']

/** Metrics of an expression, without the suffixes of histograms. */
function metricsOf(expression: string): string[] {
  const names = [...expression.matchAll(/([a-z][a-z0-9_]+)\{/g)].map(([, name]) => name ?? '')
  return names.map(name => (catalogue.has(name) ? name : name.replace(/_(bucket|sum|count)$/, '')))
}

const targets = dashboards.flatMap(({ title, rows }) =>
  rows.flatMap(({ panels }) => panels.flatMap(panel => panel.targets.map(target => ({ title, panel, ...target })))),
)
const panels = dashboards.flatMap(({ title, rows }) =>
  rows.flatMap(row => row.panels.map((panel): [string, typeof panel] => [`${title} > ${panel.title}`, panel])),
)

describe('the catalogue', () => {
  const shown = new Set([...targets.map(({ expression }) => expression), faultWindows].flatMap(metricsOf))

  test('every metric is on a dashboard', () => {
    expect([...catalogue.keys()].filter(name => !shown.has(name))).toEqual([])
  })
  test('every shown metric is in the catalogue or from prom-client', () => {
    expect([...shown].filter(name => !catalogue.has(name) && !ofProcess.test(name))).toEqual([])
  })
})

describe('expressions', () => {
  test.each(targets)('$title > $panel.title > $legend: its labels exist', ({ expression, legend }) => {
    const grouped = [...expression.matchAll(/ by \(([^)]*)\)/g)].flatMap(([, labels]) => labels!.split(/, */))
    const made = [...expression.matchAll(/label_replace\(.*?, "(\w+)"/g)].map(([, label]) => label!)
    const written = [...legend.matchAll(/\{\{(\w+)\}\}/g)].map(([, label]) => label!)
    const known = metricsOf(expression).flatMap(name => catalogue.get(name)?.labels ?? [])
    for (const label of [...grouped, ...written, ...made]) expect([...ofScrape, ...known, ...made]).toContain(label)
    // Labels of the legend must survive the aggregation.
    if (grouped.length > 0) for (const label of written) expect([...grouped, ...made]).toContain(label)
  })

  test('every variable is replaced', () => {
    const filled = expressions({ namespace: 'local', testnet: 'a', rateInterval: '4s' })
    expect(filled.length).toBe(targets.length + 1)
    for (const { expression } of filled) expect(expression).not.toContain('$')
  })
})

describe('panels', () => {
  test.each(panels)('%s', (_, panel) => {
    expect(panel.description).toMatch(/^[A-Z].{8,}\.$/s)
    expect(panel.title).toMatch(/^[A-Z]/)
    expect(panel.targets.length).toBeGreaterThan(0)
    if (panel.shows !== 'healthy') expect(Object.values(panel.shows).join().length).toBeGreaterThan(10)
    // Coloured panels have meanings, which do not overlap and differ in more than colour.
    if (panel.kind === 'states') expect(panel.meanings?.length).toBeGreaterThan(1)
    const meanings = panel.meanings ?? []
    meanings.forEach(({ to }, at) => {
      const next = meanings[at + 1]
      if (next) expect(next.from).toBeGreaterThan(to!)
    })
    const texts = meanings.flatMap(({ text }) => text ?? [])
    expect(new Set(texts).size).toBe(texts.length)
  })

  test('titles are unique within a row', () => {
    for (const { rows } of dashboards) {
      for (const row of rows) expect(new Set(row.panels.map(({ title }) => title)).size).toBe(row.panels.length)
    }
  })
})

describe('the JSON', () => {
  test('has the uids that links and bookmarks depend on', () => {
    expect(dashboards.map(({ uid }) => uid)).toEqual([
      'trellis-testnet',
      'trellis-gossip',
      'trellis-chain',
      'trellis-node',
      'trellis-clients',
      'trellis-chaos',
      'trellis-operator',
    ])
    const links = Object.values(dashboardFiles()).flatMap(json => [...json.matchAll(/"\/d\/([\w-]+)/g)].map(m => m[1]))
    expect(links.length).toBeGreaterThan(0)
    expect(links.filter(uid => !dashboards.some(dashboard => dashboard.uid === uid))).toEqual([])
  })

  test.each(dashboards)('$title: panels have unique ids', source => {
    const rendered = renderDashboard(source)
    const all = new Set([...(rendered.panels ?? []), ...panelsOf(rendered)])
    expect(new Set([...all].map(({ id }) => id)).size).toBe(all.size)
  })

  test.each(Object.entries(dashboardFiles()))('%s is current', (file, content) => {
    expect(readFileSync(join(import.meta.dirname, '../..', file), 'utf8')).toBe(content)
  })
})
