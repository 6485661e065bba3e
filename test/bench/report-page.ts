// How long it takes to write the HTML report of a run with many log lines, to open it and to filter it.
import { hash } from 'node:crypto'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { LogLine } from '../../api/observing/log-line.ts'
import { verdictHtml } from '../../chaos/report/html/page.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { healthyRun, names } from '../fixtures/chaos/recorded-runs.ts'
import { requireChromium, startChromium } from '../support/chromium.ts'
import { type Bench, median } from './row.ts'

const LINES = 200_000
const TRIALS = 3

/** Returns lines of CometBFT's form and length. */
const logsUntil = (end: number): LogLine[] =>
  Array.from({ length: LINES }, (_, index) => ({
    at: (end * index) / LINES,
    node: names[index % names.length]!,
    source: 'client',
    text: `I[2026-01-01|12:00:41.539] received complete proposal block   module=consensus height=${index} hash=${hash('sha256', String(index))}`,
  }))

/** An expression for the time of the page once it has painted the timeline with all its entries. */
export const painted = `(async () => {
  do await new Promise(requestAnimationFrame)
  while (!document.querySelector('#matches')?.textContent.includes(' of '))
  await new Promise(done => setTimeout(done))
  return performance.now()
})()`

export const reportPageBench: Bench = async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'trellis-report-'))
  const file = join(folder.path, 'report.html')
  const run = healthyRun()
  const verdict = judge(run)
  const logs = logsUntil(run.phases.at(-1)!.at)
  const began = performance.now()
  writeFileSync(file, verdictHtml(run, verdict, logs))
  const writingMs = performance.now() - began

  await using cleanup = new AsyncDisposableStack()
  const chromium = cleanup.adopt(await startChromium(requireChromium()), ({ close }) => close())
  const opening: number[] = []
  const reading: number[] = []
  const filtering: number[] = []
  for (let trial = 0; trial < TRIALS; trial++) {
    const page = await chromium.open(pathToFileURL(file).href)
    reading.push(await page.evaluate(painted))
    opening.push(await page.evaluate(`performance.getEntriesByName('opened')[0].startTime`))
    await page.click('[name=text]')
    const typedAt = await page.evaluate<number>(painted)
    await page.type('height=1234')
    filtering.push((await page.evaluate<number>(painted)) - typedAt)
    await page.close()
  }
  return [
    { name: `writing a report with ${LINES} lines`, value: writingMs, unit: 'ms' },
    { name: 'opening it', value: median(opening), unit: 'ms', aim: '<= 2000 ms' },
    { name: 'until all its lines can be searched', value: median(reading), unit: 'ms' },
    { name: 'filtering it by text', value: median(filtering), unit: 'ms' },
  ]
}
