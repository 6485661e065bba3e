// How many planted bugs `trellis explore` finds, how small it makes them, and whether it finds any in healthy builds.
// `--only` selects among `node-BUG`, `chain-BUG`, `race-BUG`, `held-out-BUG-now`, `held-out-BUG-older`, those in real-searches.ts and life.ts, `healthy-node`, `healthy-cometbft`, `coverage-cost` and `speed`. Each bug gets one search, five with
// `--long`, or `--trials`. A search takes up to ten minutes, that of a real release 15, or SEARCH_FOR. SEARCH_JOBS sets its `--jobs`. With FOUND=FOLDER the finds stay there.
// Without `--long`, only the first search for a bug goes on after its first find, and only for SHRINK_FOR, to shrink it.
import { randomUUID } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { $ } from 'zx'
import { milliseconds } from '../../api/values/units.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'
import { bugs } from '../mutants/bugs.ts'
import { heldOutBugs } from '../mutants/held-out.ts'
import { type NodeBug, nodeBugs } from '../mutants/node-bugs.ts'
import { races } from '../mutants/races.ts'
import { testnetOf } from '../mutants/trial.ts'
import { coverageCostRows } from './clients/coverage-cost.ts'
import { lifeRows } from './life.ts'
import { realSearchRows } from './real-searches.ts'
import { type Bench, type BenchOptions, median, type Row } from './row.ts'
import { type Searched, search, withFile } from './searched.ts'
import { checkoutOf } from './versus/builds.ts'

const root = join(import.meta.dirname, '../..')
const example = (name: string): string => join(root, 'examples', name)
const OLD_COMMIT = '0e89cae0'
const SPEED_RUNS = 40
/** This is the build from before the runs of a search had themes. */
const OLDER_COMMIT = 'ee3a2048'
const HELD_OUT_FOR = '6m'
/** Shrinking drops faults first, so this is enough to show how many are left. */
const SHRINK_FOR = { simulated: '15s', real: '150s' }
const ownNode = [example('explore.yaml'), '--simulated']
const searchFor = process.env.SEARCH_FOR ?? '10m'
const oneFind = ['--finds', '1', '--for', searchFor]

export const explore: Bench = async options => {
  const { only, long } = options
  const own = Object.entries(nodeBugs).filter(([name]) => only.test(`node-${name}`))
  const searches = {
    node: new Map<string, Searched[]>(),
    chain: new Map<string, Searched[]>(),
    race: new Map<string, Searched[]>(),
  }
  for (const [name, bug] of own)
    searches.node.set(name, await withPlanted(bug, launcher => repeated(`node-${name}`, ownNode, options, launcher)))
  for (const family of ['chain', 'race'] as const)
    for (const [bug, { style }] of Object.entries(family === 'chain' ? bugs : races)) {
      if (!only.test(`${family}-${bug}`)) continue
      const testnet = testnetOf({ style, bug, isDirect: true, ...(family === 'chain' && { experiment: 'twins' }) })
      searches[family].set(
        bug,
        await withFile(JSON.stringify(testnet), file => repeated(`${family}-${bug}`, [file], options)),
      )
    }
  const rows = [
    ...bugRows('node', searches.node, '>= 90 %'),
    ...bugRows('chain', searches.chain, '>= 80 %'),
    ...bugRows('race', searches.race, '>= 80 %'),
  ]
  rows.push(...(await heldOutRows(options)), ...(await realSearchRows(options)), ...(await lifeRows(options)))
  if (only.test('healthy-node')) rows.push(await healthy('healthy-node', ownNode, long ? 10_000 : 200, options))
  if (only.test('healthy-cometbft'))
    rows.push(await healthy('healthy-cometbft', [example('clients/cometbft-twins.yaml')], long ? 200 : 10, options))
  if (only.test('coverage-cost')) rows.push(...(await coverageCostRows(options)))
  if (only.test('speed')) rows.push(await speed(options))
  return rows
}

async function repeated(name: string, args: readonly string[], options: BenchOptions, launcher?: string) {
  const { long, trials = long ? 5 : 1 } = options
  const all: Searched[] = []
  const firstMs = milliseconds(
    process.env.SHRINK_FOR ?? SHRINK_FOR[args.includes('--simulated') ? 'simulated' : 'real'],
  )
  while (all.length < trials) {
    const shrinkMs = long ? undefined : all.length === 0 ? firstMs : 0
    all.push(await search(`${name}-${all.length + 1}`, [...args, ...oneFind], options, { launcher, shrinkMs }))
  }
  return all
}

/** Builds a copy of this checkout with the bug, and calls `use` with its command. */
async function withPlanted<T>(
  { edit: [file, sound, planted] }: NodeBug,
  use: (launcher: string) => Promise<T>,
): Promise<T> {
  const { root: copy, remove } = temporaryRoot()
  try {
    await $({ cwd: root })`git ls-files -z | tar --null -cT - | tar -xC ${copy}`
    await $({ cwd: root, quiet: true })`cp -al node_modules ${copy} || cp -an node_modules ${copy}`
    const path = join(copy, 'node', file)
    writeFileSync(path, readFileSync(path, 'utf8').replace(sound, planted))
    await $({ cwd: copy })`${process.execPath} tools/build.mjs`
    return await use(join(copy, 'bin/trellis'))
  } finally {
    remove()
  }
}

function bugRows(family: string, searches: ReadonlyMap<string, readonly Searched[]>, aim: string): Row[] {
  const all = [...searches.values()].flat()
  if (all.length === 0) return []
  const timesOf = (some: readonly Searched[]): number[] =>
    some.flatMap(({ foundAfterSeconds = Infinity }) =>
      foundAfterSeconds * 1_000 <= milliseconds(searchFor) ? foundAfterSeconds : [],
    )
  const sizesOf = (some: readonly Searched[]): number[] => some.flatMap(({ sizes }) => sizes)
  const cells = [...searches].flatMap(([bug, own]): Row[] => {
    const cell = (column: string, value: number, text = `${Math.round(value)}`): Row => ({
      name: `${family}-${bug}`,
      unit: '',
      column,
      value,
      text: Number.isNaN(value) ? '' : text,
    })
    const found = timesOf(own).length
    return [
      cell('found', found, `${found} of ${own.length}`),
      cell('after seconds', median(timesOf(own))),
      cell('drawn runs', median(own.map(({ report: { runs } }) => runs.passed + runs.failed + runs.inconclusive))),
      cell('faults', median(sizesOf(own))),
    ]
  })
  return [
    ...cells,
    {
      name: `${family}: searches that found their bug within ${searchFor}`,
      value: (100 * timesOf(all).length) / all.length,
      unit: '%',
      aim,
    },
    { name: `${family}: median size of a shrunk experiment`, value: median(sizesOf(all)), unit: 'faults', aim: '<= 2' },
  ]
}

/**
 * Lets this build, and then an older one, search for each of the held-out bugs with a fresh seed. A search that has not reported its
 * bug in time counts with the whole time.
 */
async function heldOutRows(options: BenchOptions): Promise<Row[]> {
  const limit = milliseconds(HELD_OUT_FOR) / 1_000
  const seconds = { now: new Map<string, number>(), older: new Map<string, number>() }
  const rows: Row[] = []
  for (const build of ['now', 'older'] as const)
    for (const bug of Object.keys(heldOutBugs).filter(bug => options.only.test(`held-out-${bug}-${build}`))) {
      const launcher = build === 'older' ? join(await checkoutOf(OLDER_COMMIT), 'bin/trellis') : undefined
      // The older build does not know this field.
      const testnet = JSON.stringify(testnetOf({ style: 'rounds', bug, isDirect: true }), (field, value) =>
        field === 'dials' ? undefined : value,
      )
      const { foundAfterSeconds = limit } = await withFile(testnet, file =>
        search(`${build}-${bug}-${randomUUID().slice(0, 8)}`, [file, '--finds', '1', '--for', HELD_OUT_FOR], options, {
          launcher,
          shrinkMs: 0,
        }),
      )
      const value = Math.round(Math.min(limit, foundAfterSeconds))
      seconds[build].set(bug, value)
      rows.push({ name: bug, unit: 's', column: build, value, text: value < limit ? `${value} s` : 'not found' })
    }
  if (seconds.now.size === 0) return rows
  const found = [...seconds.now].flatMap(([bug, value]) => (value < limit ? heldOutBugs[bug]!.class : []))
  const classes = new Set(Object.values(heldOutBugs).map(bug => bug.class))
  const fewest = Math.min(...classes.values().map(name => found.filter(other => other === name).length))
  const [value = 0, before = 0] = Object.values(seconds).map(all => all.values().reduce((sum, each) => sum + each, 0))
  const compared = seconds.older.size === seconds.now.size && {
    peer: { name: `commit ${OLDER_COMMIT}:`, value: before },
    ratio: value / before,
    aim: '<= 0.4 x',
  }
  return [
    ...rows,
    {
      name: `held-out bugs that were reported within ${HELD_OUT_FOR}`,
      value: found.length,
      unit: 'bugs',
      aim: '>= 11',
    },
    { name: 'the fewest of one class', value: fewest, unit: 'bugs', aim: '>= 2' },
    { name: 'their total time until reported', value, unit: 's', ...compared },
  ]
}

async function healthy(name: string, args: readonly string[], count: number, options: BenchOptions): Promise<Row> {
  const { runs, finds } = (await search(name, [...args, '--runs', `${count}`, '--for', '24h'], options)).report
  const note = `${runs.passed} passed, ${runs.failed} failed, ${runs.inconclusive} inconclusive`
  return { name, note, value: finds.length, unit: 'finds', aim: '0' }
}

async function speed(options: BenchOptions): Promise<Row> {
  const perHour = async (work: () => Promise<unknown>): Promise<number> => {
    const began = performance.now()
    await work()
    return (SPEED_RUNS * 3_600_000) / (performance.now() - began)
  }
  const cwd = await checkoutOf(OLD_COMMIT)
  const testnet = example('quickstart.yaml')
  const floor = await perHour(
    () =>
      $({
        cwd,
        quiet: true,
      })`bin/trellis chaos run examples/partition-halves.yaml --on ${testnet} --simulated --seeds ${SPEED_RUNS}`,
  )
  const value = await perHour(() => search('speed', [testnet, '--simulated', '--runs', `${SPEED_RUNS}`], options))
  const name = `simulated runs of the quickstart, against \`chaos run --seeds\` at ${OLD_COMMIT}`
  return { name, value, unit: 'an hour', floor, ratio: value / floor, aim: '>= 2 x' }
}
