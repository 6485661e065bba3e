// What a million operations cost to read, to judge and to show.
import { appendFileSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { journalInto } from '../../../chaos/journal/lines.ts'
import { splitRecord } from '../../../chaos/journal/record-pieces.ts'
import { verdictHtml } from '../../../chaos/report/html/page.ts'
import { judge } from '../../../chaos/verdict/judge.ts'
import { readRun } from '../../../sdk/recorded-run.ts'
import { busyRun } from '../../fixtures/chaos/busy-run.ts'
import { requireChromium, startChromium } from '../../support/chromium.ts'
import { painted } from '../report-page.ts'
import { against, type Bench, median } from '../row.ts'
import { checkoutOf } from '../versus/builds.ts'

const OPERATIONS = 1_000_000
/** The last build before the report was made of components. */
const OLDER_COMMIT = 'c404069c'
const OPENINGS = 7

function timed<T>(work: () => T): [result: T, seconds: number] {
  const began = performance.now()
  return [work(), (performance.now() - began) / 1_000]
}

function writeJournal(file: string, count: number): void {
  const { rest, pieces } = splitRecord(busyRun(count))
  const { append } = journalInto(line => appendFileSync(file, line))
  for (const entry of [{ kind: 'run', record: rest } as const, ...pieces, { kind: 'end' } as const]) append(entry)
}

/** Reads and judges a journal as `trellis chaos judge` does, and writes its report. */
function measure(folder: string, count: number) {
  const journal = join(folder, `${count}.jsonl`)
  const report = join(folder, `${count}.html`)
  writeJournal(journal, count)
  const [record, reading] = timed(() => readRun(journal))
  const [verdict, judging] = timed(() => judge(record))
  // A check that gives up early would be fast.
  if (verdict.result !== 'passed') throw new Error(`the sound run is ${verdict.result}: ${verdict.reason}`)
  const [, writing] = timed(() => writeFileSync(report, verdictHtml(record, verdict)))
  return { reading, judging, writing, report }
}

/** Writes the report of the same run with the code of the older build, and returns its path. */
async function writeOlderReport(folder: string): Promise<string> {
  const checkout = await checkoutOf(OLDER_COMMIT)
  const paths = ['test/fixtures/chaos/busy-run.ts', 'chaos/verdict/judge.ts', 'chaos/report/html/page.ts']
  const older = Object.assign({}, ...(await Promise.all(paths.map(path => import(join(checkout, path))))))
  const record = older.busyRun(OPERATIONS)
  const report = join(folder, 'older.html')
  writeFileSync(report, older.verdictHtml(record, older.judge(record)))
  return report
}

/** Opens the two reports in turns, and returns the median seconds until each is painted. */
async function timeOpenings(reports: { readonly now: string; readonly older: string }) {
  await using cleanup = new AsyncDisposableStack()
  const chromium = cleanup.adopt(await startChromium(requireChromium()), ({ close }) => close())
  const seconds = { now: [] as number[], older: [] as number[] }
  for (let trial = 0; trial < OPENINGS; trial++)
    for (const build of ['now', 'older'] as const) {
      const page = await chromium.open(pathToFileURL(reports[build]).href)
      seconds[build].push((await page.evaluate<number>(painted)) / 1_000)
      await page.close()
    }
  return { now: median(seconds.now), older: median(seconds.older) }
}

export const millionOperations: Bench = async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'trellis-million-'))
  // The first one warms up the compiler.
  measure(folder.path, OPERATIONS / 100)
  const quarter = measure(folder.path, OPERATIONS / 4)
  const { reading, judging, writing, report } = measure(folder.path, OPERATIONS)
  const opening = await timeOpenings({ now: report, older: await writeOlderReport(folder.path) })
  const judged = { value: judging, unit: 's' }
  return [
    against(reading, {
      name: 'judging a million operations, against reading and parsing them',
      ...judged,
      aim: '<= 3',
    }),
    against(4 * quarter.judging, { name: '… against four times a quarter of them', ...judged, aim: 'about 1' }),
    { name: 'writing their report', value: writing, unit: 's' },
    against(opening.older, {
      name: `opening it, against ${OLDER_COMMIT}`,
      value: opening.now,
      unit: 's',
      aim: '<= 1.2',
    }),
  ]
}
