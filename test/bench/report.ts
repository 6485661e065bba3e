// Formats a run as a table, and writes it into the page that has markers for it.
import { readFile, writeFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import type { Machine } from './machine.ts'
import { describeOtherWork, type OtherWork } from './other-work.ts'
import type { Row } from './row.ts'

interface BenchRun {
  readonly date: string
  readonly commit: string
  readonly machine: Machine
  readonly otherWork: OtherWork | undefined
  /** This is false for the short version of a benchmark, which takes a few minutes. */
  readonly long: boolean
  readonly rows: readonly Row[]
}

const pages = ['docs/reference/benchmark-results.md', 'test/mutants/README.md']
/**
 * A page shows the comparisons with these projects. All other comparisons are with Trellis itself, in another build or
 * under other conditions.
 */
const otherProjects = ['CometBFT', 'go-libp2p-pubsub']

/** Replaces the text between `<!-- bench NAME -->` and `<!-- end -->` with the run's table, in each page that has these markers. */
export async function record(name: string, run: BenchRun): Promise<void> {
  const section = new RegExp(`(?<=<!-- bench ${name} -->\\n).*?(?=<!-- end -->)`, 's')
  for (const page of pages) {
    const file = resolve(import.meta.dirname, '../..', page)
    const before = await readFile(file, 'utf8')
    const after = before.replace(section, () => `${pageTable(run)}\n`)
    if (after !== before) await writeFile(file, after)
  }
}

/** Returns the whole run, for contributors: with aims, floors and ratios to older builds. */
export const table = (run: BenchRun): string => format(run, eachWithItsFloor)

/** Returns the run for users: the figures of this build, beside those of other projects. It leaves out rows that have a floor. */
export function pageTable(run: BenchRun): string {
  const rows = run.rows
    .filter(({ floor, column = '' }) => floor === undefined && !/^[\da-f]{7,40}$/.test(column))
    .map(row => (row.column === 'now' ? { ...row, column: 'measured' } : row))
  return format({ ...run, rows }, eachWithItsPeer)
}

function format(run: BenchRun, formatSingle: (rows: readonly Row[]) => string[]): string {
  const { machine, rows, otherWork } = run
  const { compared, single } = Object.groupBy(rows, ({ column }) => (column === undefined ? 'single' : 'compared'))
  return [
    ...(compared ? [...sideBySide(compared), ''] : []),
    ...(single ? [...formatSingle(single), ''] : []),
    `${run.date.slice(0, 16).replace('T', ' ')} UTC, commit ${run.commit}, ${run.long ? 'long' : 'short'} run; ` +
      `${machine.cpu}, ${machine.cores} cores, ${machine.memoryGiB} GiB, Linux ${machine.kernel}, Node ${machine.node}` +
      `; ${describeOtherWork(otherWork)}.`,
  ].join('\n')
}

const titleOf = ({ name, note }: Row): string => name + (note === undefined ? '' : ` (${note})`)

function eachWithItsPeer(rows: readonly Row[]): string[] {
  const peers = rows.map(({ peer }) =>
    peer && otherProjects.includes(peer.name) ? `${peer.name}: ${figure(peer.value)}` : '',
  )
  const lines = [
    ['what', 'Trellis', 'other project'],
    ['---', '---:', '---:'],
    ...rows.map((row, index) => [titleOf(row), `${figure(row.value)} ${row.unit}`, peers[index]]),
  ]
  return lines.map(cells => `| ${cells.slice(0, peers.some(Boolean) ? 3 : 2).join(' | ')} |`)
}

function eachWithItsFloor(rows: readonly Row[]): string[] {
  const lines = rows.map(({ value, unit, floor, ratio, aim, peer }, index) =>
    [
      titleOf(rows[index]!),
      `${figure(value)} ${unit}`,
      floor === undefined ? '' : figure(floor),
      ratio === undefined ? '' : ratio.toFixed(2),
      aim ?? '',
      peer === undefined ? '' : `${peer.name} ${figure(peer.value)}`,
    ].join(' | '),
  )
  return [
    '| what | measured | floor | ratio | aim | others |',
    '|---|---|---|---|---|---|',
    ...lines.map(line => `| ${line} |`),
  ]
}

function sideBySide(rows: readonly Row[]): string[] {
  const columns = [...new Set(rows.map(({ column }) => column))]
  const lines = [...Map.groupBy(rows, ({ name }) => name)].map(([name, same]) => [
    name,
    ...columns.map(column => {
      const row = same.find(each => each.column === column)
      return row === undefined ? '' : (row.text ?? `${figure(row.value)} ${row.unit}`.trim())
    }),
  ])
  return [['what', ...columns], ['---', ...columns.map(() => '---:')], ...lines].map(
    cells => `| ${cells.join(' | ')} |`,
  )
}

/** Formats the value with three significant digits. */
export function figure(value: number): string {
  if (!Number.isFinite(value)) return '–'
  if (Math.abs(value) >= 100) return Math.round(value).toLocaleString('en')
  return String(Number(value.toPrecision(3)))
}
