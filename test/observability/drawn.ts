// Draws dashboards from a test's Prometheus, and says what is wrong with the pages.
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { DashboardSource } from '../../dashboards/source/panel.ts'
import { renderDashboard } from '../../dashboards/source/render.ts'
import { grafanaPackages } from '../../tools/grafana-preview/bundle.ts'
import type { DrawnPanel, GrafanaPreview } from '../../tools/grafana-preview/preview.ts'
import { findChromium } from '../support/chromium.ts'
import type { Span } from './dashboards.ts'
import type { Prometheus } from './prometheus.ts'

/** Longer than that of the tests' Prometheus, so that a rate survives a few missed scrapes. */
const SCRAPE_SECONDS = 2

/** Installs Grafana's packages if necessary. False, with the reason in the log, where dashboards cannot be drawn. */
export async function canDraw(): Promise<boolean> {
  const found = findChromium() ? await grafanaPackages(console.error) : { missing: 'there is no Chromium' }
  if ('missing' in found) console.error(`tests that draw dashboards are skipped: ${found.missing}`)
  return !('missing' in found)
}

export interface Scene {
  readonly prometheus: Prometheus
  readonly namespace: string
  readonly testnet: string
  readonly span: Span
  /** Titles of collapsed rows to open. */
  readonly opened?: readonly string[]
}

/** Returns the visible panels. With TRELLIS_PICTURES=FOLDER it keeps the picture there. */
export async function draw(
  preview: GrafanaPreview,
  source: DashboardSource,
  scene: Scene,
): Promise<readonly DrawnPanel[]> {
  const { prometheus, namespace, testnet, span, opened } = scene
  const to = span[1] / 1_000
  // Whole steps, so that the last point of a graph is at the end of the span.
  const from = to - SCRAPE_SECONDS * Math.ceil((to - span[0] / 1_000) / SCRAPE_SECONDS)
  const view = { prometheus: prometheus.url, namespace, testnet, from, to, scrapeSeconds: SCRAPE_SECONDS }
  const { panels, png } = await preview.draw(renderDashboard(source), view, opened)
  const folder = process.env.TRELLIS_PICTURES
  if (folder) {
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, `${source.uid}-${testnet}-${Math.round(to)}.png`), png)
  }
  return panels
}

/** Returns a line for each flaw. A single value may be empty where it says why. */
export function flawsOf(panels: readonly DrawnPanel[]): string[] {
  return panels.flatMap(({ title, type, isEmpty, texts, ticks, bands }) => {
    const all = [...texts, ...ticks]
    const flaws = {
      'is empty': isEmpty && (type !== 'stat' || texts.includes('No data')),
      'has a time of days or more': all.some(text => /\d (day|week|month|year)/.test(text)),
      'shows no number': all.some(text => /NaN|undefined|∞/.test(text)),
      'repeats a tick': new Set(ticks).size < ticks.length,
      'has a state without a name': Object.values(bands).some(states => states.some(text => /^\d{0,3}$/.test(text))),
    }
    return Object.entries(flaws).flatMap(([flaw, isThere]) => (isThere ? [`${title} ${flaw}: ${all.join(', ')}`] : []))
  })
}

/** Returns the values and states that are green at the end of the span. */
export const greenOf = (panels: readonly DrawnPanel[]): string[] =>
  panels.flatMap(({ title, latest }) =>
    latest.filter(({ color }) => isGreen(color)).map(({ text }) => `${title}: ${text}`),
  )

function isGreen(color: string): boolean {
  const [red = 0, green = 0, blue = 0] = Buffer.from(color.slice(1), 'hex')
  return green > 1.2 * Math.max(red, blue)
}
