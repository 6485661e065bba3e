// The HTML report as a browser shows it: nothing clipped, nothing over anything else, nothing asked for, in light and dark,
// wide and narrow, and on paper. Needs a Chromium; without one the tests are skipped and say so.
// @module-tag full

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { gunzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { LogLine } from '../../api/observing/log-line.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { compare } from '../../chaos/report/comparison.ts'
import { comparisonHtml } from '../../chaos/report/html/comparison-page.ts'
import { verdictHtml } from '../../chaos/report/html/page.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { healthyRun } from '../fixtures/chaos/recorded-runs.ts'
import { type Chromium, findChromium, type Page, startChromium, type View } from '../support/chromium.ts'

const path = findChromium()
if (path === undefined)
  console.log('skipped: the pictures of the report need a Chromium in PATH, or CHROMIUM=/path/to/one')

/** A run with all there is to draw: long names, many faults, silent nodes, branches, every fate. */
function crowdedRun(): RunRecord {
  const run = healthyRun()
  const [fault] = run.experiment.faults
  const [window] = run.windows
  const kinds = ['kill', 'pause', 'latency'] as const
  run.experiment = {
    ...run.experiment,
    name: 'everything-at-once-on-a-testnet-with-a-long-name',
    limits: [{ figure: 'reorgDepth', during: 'recovery', atMost: 3 }],
    faults: [
      fault!,
      ...kinds.map((kind, index) => ({
        ...fault!,
        name: `a-fault-with-a-long-name-${index}`,
        select: { names: ['c'] },
        action: { kind, delayMs: 20, jitterMs: 0, correlation: 0, staggerMs: 2_000 } as never,
      })),
    ],
  }
  run.windows.push(
    ...kinds.map((_, index) => ({
      ...window!,
      fault: `a-fault-with-a-long-name-${index}`,
      injectedAt: 22_000 + index * 3_000,
      liftedAt: 30_000 + index * 3_000,
      targets: ['c'],
      hits: [{ node: 'c', at: 22_000, until: 25_000 }],
    })),
  )
  for (const sample of run.samples)
    if (sample.node === 'c' && sample.at > 22_000 && sample.at < 26_000) sample.status = null
  for (const [index, { event }] of run.events.entries())
    if (event.kind === 'block' && event.from !== 'self')
      Object.assign(event, { delayMs: event.delayMs + (index % 9) * 220 })
  for (const node of ['a', 'b', 'c', 'd']) {
    const index = run.testnet.nodes.findIndex(({ name }) => name === node)
    run.testnet.nodes[index] = { ...run.testnet.nodes[index]!, region: 'reykjavik' }
  }
  run.notes = ['c restarted']
  return run
}

/** A run with short faults from its beginning to its end, which leave no room beside them. */
function flickeringRun(): RunRecord {
  const run = healthyRun()
  const from = run.samples[0]!.at + 1_000
  const to = run.samples.at(-1)!.at - 1_000
  run.windows = [from, (from + to) / 2, to].map(at => ({ ...run.windows[0]!, injectedAt: at, liftedAt: at + 200 }))
  return run
}

const recorded = (path: string): RunRecord =>
  parseRunRecord(gunzipSync(readFileSync(join(import.meta.dirname, '..', `${path}.json.gz`))).toString())

/** A matrix of three fields with long names, of which one run passed. */
function matrixPage(): string {
  const fields = ['faults.a-fault-with-a-long-name.select.percent', 'faults.cut.duration', 'testnet.network.stack']
  const runs = [healthyRun(), crowdedRun(), { ...healthyRun(), steady: false }].map((run, index) => ({
    values: Object.fromEntries(fields.map(field => [field, `${index}-of-a-long-value`])),
    seconds: 60,
    verdict: judge(run),
  }))
  return comparisonHtml(compare({ experiment: 'shares', testnet: 'quick', combinations: 4 }, runs))
}

const CRASH_AT = 45_000

/** A run in which `b` crashes. Its logs have many more lines than the page draws at a time. */
function crashPage(): string {
  const run = healthyRun()
  run.exits = [{ node: 'b', at: CRASH_AT, code: 2, reason: 'ended with exit code 2' }]
  const line = (at: number, node: string, text: string): LogLine => ({ at, node, source: 'client', text })
  const logs = [
    ...Array.from({ length: 5_000 }, (_, index) => line(index * 10, 'abcd'[index % 4]!, `INFO tick ${index}`)),
    line(25_000, 'b', 'ERROR bad parent <img src=x onerror=alert(1)></script>'),
  ].sort((a, b) => a.at - b.at)
  return verdictHtml(run, judge(run), logs)
}

const page = (run: RunRecord): string => verdictHtml(run, judge(run))
const reports = {
  healthy: page(healthyRun()),
  'a digest': verdictHtml(healthyRun(), {
    ...judge(healthyRun()),
    images: [{ image: '/usr/bin/etcd', digest: `sha256:${'a4'.repeat(32)}`, users: ['a'] }],
  }),
  crowded: page(crowdedRun()),
  crash: crashPage(),
  matrix: matrixPage(),
  flickering: page(flickeringRun()),
  'a stall on a new branch': page(recorded('screens/records/three-sides')),
  'a failure during a fault': page(recorded('mutants/records/bystander-hangs.isolate-miner')),
  'delays of many sizes': page(recorded('clients/records/bitcoind-crashes')),
}
const views: readonly (View & { name: string })[] = [
  { name: '1280 px', width: 1_280 },
  { name: '800 px', width: 800 },
  { name: '1280 px, dark', width: 1_280, dark: true },
  // A4 without its margins, at 96 dots an inch.
  { name: 'print', width: 688, print: true },
]

describe.skipIf(path === undefined)('the report in a browser', () => {
  let chromium: Chromium
  const folder = mkdtempSync(join(tmpdir(), 'trellis-report-'))
  const pages = new Map<string, Page>()
  beforeAll(async () => {
    chromium = await startChromium(path!)
    for (const [name, html] of Object.entries(reports)) {
      const file = join(folder, `${name}.html`)
      writeFileSync(file, html)
      pages.set(name, await chromium.open(pathToFileURL(file).href))
    }
  })
  afterAll(async () => {
    await chromium?.close()
    rmSync(folder, { recursive: true, force: true })
  })

  const cases = Object.keys(reports).flatMap(report =>
    views.map(view => ({ report, view, name: `${report}, ${view.name}` })),
  )
  test.each(cases)('$name: whole, legible and quiet', async ({ report, view }) => {
    const page = pages.get(report)!
    await page.look(view)
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(view.width)
    expect(await page.evaluate(clipped), 'cut off').toEqual([])
    expect(await page.evaluate(overlapping), 'one text over another').toEqual([])
    expect(await page.evaluate(covered), 'a mark over a text').toEqual([])
    expect(await page.evaluate(illegible), 'small, or of too little contrast').toEqual([])
    expect(page.requests).toHaveLength(1)
    expect(page.complaints).toEqual([])
  })

  test('a digest is wrapped on a phone', async () => {
    const page = pages.get('a digest')!
    await page.look({ width: 420 })
    expect(await page.evaluate('document.body.innerText')).toContain('sha256:')
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(420)
  })

  test('dark and light are different, and paper is light whatever the reader prefers', async () => {
    const page = pages.get('healthy')!
    const colours: string[] = []
    for (const view of [{ width: 800 }, { width: 800, dark: true }, { width: 800, dark: true, print: true }]) {
      await page.look(view)
      colours.push(await page.evaluate('getComputedStyle(document.body).backgroundColor'))
    }
    expect(colours).toEqual(['rgb(255, 255, 255)', 'rgb(20, 22, 27)', 'rgb(255, 255, 255)'])
  })

  test('the time slider replays the run, by mouse and by keyboard', async () => {
    const page = pages.get('healthy')!
    await page.look({ width: 1_280 })
    const shown = (): Promise<string> => page.evaluate(`document.querySelector('.slider').innerText`)
    expect(await shown()).toMatch(/cut in force.*branch l21: 2 nodes.*branch r21: 2 nodes/)
    await page.click('.slider input:last-of-type')
    expect(await shown()).toMatch(/^\+[\d.]+ s · branch l21: 4 nodes at height \d+$/m)
    // After the last moment comes the first.
    await page.press('ArrowRight')
    expect(await shown()).toMatch(/^−[\d.]+ s · trunk: 4 nodes/m)
  })

  test('the timeline opens at the crash and its node, follows links and the chart, and can be filtered', async () => {
    const page = await chromium.open(pathToFileURL(join(folder, 'crash.html')).href)
    const inView = (rows = '.entry'): Promise<string[]> =>
      page.evaluate(`(() => {
        const list = document.querySelector('#entries'), { top, bottom } = list.getBoundingClientRect()
        return [...list.querySelectorAll('${rows}')]
          .filter(row => row.getBoundingClientRect().top >= top && row.getBoundingClientRect().top < bottom)
          .map(row => [...row.children].map(cell => cell.textContent).join(' '))
      })()`)
    // A click waits until the script has read all entries.
    await page.click('#matches:has-text(" of ")')
    expect(await inView('.chosen')).toEqual([expect.stringMatching(/^00:00:45\.000 .* finding b .*exit code 2/)])
    const bottom = `scrollY + document.querySelector('.chosen').getBoundingClientRect().bottom`
    await page.look({ width: 1_280 })
    expect(await page.evaluate(bottom), 'on the first screen').toBeLessThan(900)
    const chart = `document.querySelector('#heads').getBoundingClientRect()`
    expect(await page.evaluate(`scrollY + ${chart}.bottom`), 'the chart too').toBeLessThan(900)
    const logged = await inView('.is-log')
    expect(new Set(logged.map(text => / (\w) log /.exec(text)?.[1]))).toEqual(new Set(['b']))
    expect(await page.evaluate(`document.querySelector('#entries').tabIndex`)).toBe(0)

    await page.click('a.entry')
    expect(await inView('.chosen')).toEqual([
      expect.stringMatching(/^00:00:25\.000 .* b log new ERROR bad parent <img/),
    ])

    // The middle of this bar is the middle of the cut.
    await page.click('#heads .fault')
    const [row = ''] = await inView('.chosen')
    const { injectedAt, liftedAt } = healthyRun().windows[0]!
    expect(Math.abs(Date.parse(`1970-01-01T${row.slice(0, 12)}Z`) - (injectedAt! + liftedAt!) / 2)).toBeLessThan(200)

    const lastDrawn = (): Promise<string> => page.evaluate(`document.querySelector('#entries').lastChild.textContent`)
    const before = await lastDrawn()
    await page.evaluate(`document.querySelector('#entries').scrollTop = 1e6`)
    await expect.poll(lastDrawn, { timeout: 30_000 }).toSatisfy((text: string) => text > before)

    await page.click('[name=text]')
    await page.type('TICK 499')
    await page.click('[value=faults]')
    await page.click('[value=findings]')
    await page.evaluate(`document.querySelector('[name=node]').focus()`)
    await page.press('c')
    expect((await inView()).map(text => text.split(' ').slice(-5).join(' '))).toEqual([
      'c log INFO tick 4990',
      'c log INFO tick 4994',
      'c log INFO tick 4998',
    ])
    expect(page.complaints).toEqual([])
    expect(page.requests).toHaveLength(1)
  })

  test('it prints', async () => {
    const pdf = await pages.get('crowded')!.pdf()
    expect(pdf.subarray(0, 5).toString()).toBe('%PDF-')
    const count = pdf.toString('latin1').match(/\/Type\s*\/Page\b/g)?.length ?? 0
    expect(count).toBeGreaterThan(1)
    expect(count).toBeLessThan(10)
  })

  // Expressions for the page. Texts count by the box of their glyphs, in which Chromium gives 9 px as 8.99997 at some places.
  const texts = `[...document.querySelectorAll('svg text')].filter(text => text.textContent.trim() && text.getClientRects().length > 0)`
  const clipped = `${texts}.flatMap(text => {
    const frame = text.ownerSVGElement.getBoundingClientRect(), box = text.getBoundingClientRect()
    const inside = box.left >= frame.left - 1 && box.right <= frame.right + 1 && box.top >= frame.top - 1 && box.bottom <= frame.bottom + 1
    return inside ? [] : [text.textContent]
  }).concat([...document.querySelectorAll('p, li, td, dd, h1, h2, h3')]
    .filter(node => node.scrollWidth > node.clientWidth + 1).map(node => node.textContent))`
  const overlapping = `[...document.querySelectorAll('svg')].flatMap(svg => {
    const boxes = [...svg.querySelectorAll('text')].map(text => ({ text: text.textContent, ...text.getBoundingClientRect().toJSON() }))
    return boxes.flatMap((a, index) => boxes.slice(index + 1)
      .filter(b => Math.min(a.right, b.right) - Math.max(a.left, b.left) > -1 && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 4)
      .map(b => a.text + ' / ' + b.text))
  })`
  // A later element is painted over an earlier one.
  const covered = `[...document.querySelectorAll('#heads text')].flatMap(text => {
    const a = text.getBoundingClientRect()
    return [...document.querySelectorAll('#heads :is(rect, .crash, .limit)')].filter(mark => {
      const b = mark.getBoundingClientRect()
      return text.compareDocumentPosition(mark) & Node.DOCUMENT_POSITION_FOLLOWING &&
        a.left < b.right && b.left < a.right && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 4
    }).map(mark => text.textContent + ' / ' + mark.getAttribute('class'))
  })`
  const illegible = `(() => {
    const channels = colour => colour.match(/[\\d.]+/g).map(Number)
    const light = ([r, g, b]) => [r, g, b].map(c => c / 255).map(c => c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4)
      .reduce((sum, c, index) => sum + c * [0.2126, 0.7152, 0.0722][index], 0)
    const contrast = (a, b) => (Math.max(light(a), light(b)) + 0.05) / (Math.min(light(a), light(b)) + 0.05)
    const page = channels(getComputedStyle(document.body).backgroundColor)
    const small = ${texts}.filter(text => text.getBoundingClientRect().height < 8.999).map(text => 'small: ' + text.textContent)
    const faint = [...document.querySelectorAll('p, li, td, th, dt, dd, h1, h2, h3, .outcome, .mark')]
      .filter(node => contrast(channels(getComputedStyle(node).color), page) < 4.5)
      .map(node => 'faint: ' + node.textContent)
    return small.concat(faint)
  })()`
})
