// Draws dashboards in Chromium, and reads from the page what each panel shows.
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Dashboard } from '@grafana/grafana-foundation-sdk/dashboard'
import { requireChromium, startChromium } from '../../test/support/chromium.ts'
import { bundlePreviewPage, grafanaPackages } from './bundle.ts'
import { type DashboardView, queryDashboard } from './queries.ts'

const WIDTH = 1_600
const html =
  '<!doctype html><meta charset="utf-8"><link rel="stylesheet" href="page.css"><div id="root"></div>' +
  '<script src="input.js"></script><script src="page.js"></script>'

export interface DrawnPanel {
  readonly title: string
  /** The title of its row. */
  readonly row: string
  /** Grafana's name, such as `stat`. */
  readonly type: string
  /** No query returned a number. */
  readonly isEmpty: boolean
  /** Values, labels and legends. */
  readonly texts: readonly string[]
  /** The labels of a graph's vertical axis. */
  readonly ticks: readonly string[]
  /** The values of a stat, and the last state of each band of a timeline; `color` is `#rrggbb`. */
  readonly latest: readonly { readonly name: string; readonly text: string; readonly color: string }[]
  /** The states of each band of a timeline, in order. */
  readonly bands: Readonly<Record<string, readonly string[]>>
}

interface DrawnDashboard {
  readonly panels: readonly DrawnPanel[]
  readonly png: Buffer
}

export interface GrafanaPreview {
  /** `opened`: the titles of collapsed rows to open. Throws when a query or a panel fails. One call at a time. */
  draw(dashboard: Dashboard, view: DashboardView, opened?: readonly string[]): Promise<DrawnDashboard>
  close(): Promise<void>
}

/** Starts Chromium with Grafana's packages. Calls `log` before it installs them. Throws when either is not available. */
export async function startGrafanaPreview(log: (line: string) => void): Promise<GrafanaPreview> {
  const program = requireChromium()
  const packages = await grafanaPackages(log)
  if ('missing' in packages) throw new Error(packages.missing)
  const folder = await mkdtemp(join(tmpdir(), 'trellis-grafana-preview-'))
  const remove = () => rm(folder, { recursive: true, force: true })
  try {
    await bundlePreviewPage(packages.folder, folder)
    await writeFile(join(folder, 'index.html'), html)
    const chromium = await startChromium(program)
    return {
      draw: async (dashboard, view, opened = []) => {
        const input = { ...(await queryDashboard(dashboard, view)), opened, width: WIDTH }
        await writeFile(join(folder, 'input.js'), `window.input = ${JSON.stringify(input)}`)
        const page = await chromium.open(pathToFileURL(join(folder, 'index.html')).href)
        try {
          await page.look({ width: WIDTH, dark: true })
          return { panels: await page.evaluate<DrawnPanel[]>('draw(input)'), png: await page.screenshot() }
        } catch (cause) {
          throw new Error(`${dashboard.title} was not drawn: ${page.complaints.join('\n')}`, { cause })
        } finally {
          await page.close()
        }
      },
      close: () => chromium.close().finally(remove),
    }
  } catch (error) {
    await remove()
    throw error
  }
}
