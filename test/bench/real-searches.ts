// Searches releases of other projects for their public bugs. `--only` selects among `real-BUG` and `unseen-BUG`. The finds and the result
// of each bug stay in the cache folder, so a later call continues with the next bug. Any change of the product starts all of them anew.
import { hash, randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { $ } from 'zx'
import { type Find, faultsTried } from '../../api/results/search.ts'
import type { Verdict } from '../../api/results/verdict.ts'
import { releaseOf } from '../../clients/families/presets.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import { buildProgram } from '../../sdk/local/programs.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { exampleWith, type RealBug, realBugs, unseenBugs } from './real-bugs.ts'
import type { Bench, BenchOptions, Row } from './row.ts'
import { search } from './searched.ts'

const { SEARCH_FOR = '15m', SEARCH_JOBS } = process.env
/** The experiment of a find is run this many times on each of the two releases. */
const REPETITIONS = 3
/** The folders whose code decides what a search finds. */
const PRODUCT = [
  'api',
  'chaos',
  'clients',
  'examples/clients',
  'foundation',
  'local',
  'native',
  'runtime',
  'sdk',
  'testnet',
]

interface Outcome {
  readonly seconds: number
  readonly faults: number
  /** The first find whose experiment passes with the fixed release. */
  readonly find?: { readonly reason: string; readonly folder: string }
  /** The reasons of the other finds. */
  readonly others: readonly string[]
}

async function folderOfProduct(): Promise<string> {
  const git = $({ cwd: packageFolder(), quiet: true })
  const sources = await Promise.all([git`git ls-files --stage ${PRODUCT}`.text(), git`git diff ${PRODUCT}`.text()])
  return join(
    cacheFolder(),
    'real-searches',
    hash('sha256', JSON.stringify([sources, SEARCH_FOR, SEARCH_JOBS])).slice(0, 12),
  )
}

/**
 * Runs the experiment of the find with this release. Returns for each run whether it failed in the same way, or null if
 * it did not decide that.
 */
async function repeatWith(
  version: string,
  { folder, finding }: Find,
  [, broken]: RealBug,
): Promise<(boolean | null)[]> {
  const cli = commandLine(realNodes)
  try {
    const testnet = cli.file('net.yaml', readFileSync(join(folder, 'testnet.yaml'), 'utf8').replaceAll(broken, version))
    const args = ['chaos', 'run', join(folder, 'experiment.yaml'), '--on', testnet, '-o', 'json']
    const runs = Array.from({ length: REPETITIONS }, async () => {
      // A release refuses a function that it does not have.
      const { result, findings = [] } = JSON.parse((await cli.start(args).ended).stdout || '{}') as Partial<Verdict>
      return (
        findings.some(({ id, passed }) => id === finding && passed === false) || (result === 'passed' ? false : null)
      )
    })
    return await Promise.all(runs)
  } finally {
    await cli.remove()
  }
}

const timesText = (runs: readonly (boolean | null)[]): string =>
  `${runs.filter(Boolean).length} of ${runs.filter(each => each !== null).length} conclusive runs`

/**
 * Searches one release, and then tries each find on the fixed release. The search uses its whole time, because an old
 * release has several bugs, and stopping at each find would lose the runs in progress, which take minutes.
 */
async function searchFor(name: string, bug: RealBug, folder: string, options: BenchOptions): Promise<Outcome> {
  const [preset, broken, fixed] = bug
  for (const version of [broken, fixed]) await buildProgram(preset, releaseOf(preset, version), options.say)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const file = join(folder, 'net.yaml')
  writeFileSync(file, exampleWith(preset, broken))
  const seed = `${name}-${randomUUID().slice(0, 8)}`
  const args = [file, '--for', SEARCH_FOR, ...(SEARCH_JOBS ? ['--jobs', SEARCH_JOBS] : [])]
  const { report } = await search(seed, args, options, { out: join(folder, 'found') })
  if (report.runs.passed + report.runs.failed === 0) throw new Error(`${name} was not searched: ${report.reason}`)
  const searched = { seconds: report.seconds, faults: faultsTried(report.tried) }
  const others: string[] = []
  for (const find of report.finds) {
    const { reason } = find.verdict
    const whenFixed = await repeatWith(fixed, find, bug)
    if (whenFixed.includes(false) && !whenFixed.includes(true)) {
      const again = `again in ${timesText(await repeatWith(broken, find, bug))}, and fixed in ${timesText(whenFixed)}`
      return { ...searched, others, find: { reason: `${reason}; ${again}`, folder: find.folder } }
    }
    others.push(`${reason} (${timesText(whenFixed)} of ${find.folder})`)
  }
  return { ...searched, others }
}

function rowOf(name: string, [, broken]: RealBug, { seconds, faults, find, others }: Outcome): Row {
  const result = find ? `in ${seconds} s, ${find.reason} (${find.folder})` : `nothing in ${seconds} s`
  const besides = others.length > 0 ? `; not cleared by the fixed release: ${others.join('; ')}` : ''
  const text = `${broken}, ${faults} faults: ${result}${besides}`
  return { name, unit: '', column: 'search', value: Number(find !== undefined), text }
}

const families = [
  { prefix: 'unseen', bugs: unseenBugs, aim: '>= 5' },
  { prefix: 'real', bugs: realBugs, aim: '>= 7' },
]

/**
 * The count is an upper bound, because only a person can tell whether a find has the symptom of the bug's report, and
 * which of two bugs in one release it shows.
 */
export const realSearchRows: Bench = async options => {
  const rows: Row[] = []
  for (const { prefix, bugs, aim } of families) {
    const own: Row[] = []
    for (const [key, bug] of Object.entries(bugs)) {
      const name = `${prefix}-${key}`
      if (!options.only.test(name)) continue
      const folder = join(await folderOfProduct(), name)
      const stored = join(folder, 'outcome.json')
      if (!existsSync(stored)) writeFileSync(stored, JSON.stringify(await searchFor(name, bug, folder, options)))
      own.push(rowOf(name, bug, JSON.parse(readFileSync(stored, 'utf8'))))
    }
    const value = own.filter(row => row.value > 0).length
    const name = `${prefix} bugs with a find that the fixed release does not show`
    if (own.length > 0) rows.push(...own, { name, value, unit: `of ${own.length}`, aim })
  }
  return rows
}
