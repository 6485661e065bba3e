// The part of `npm run bench -- explore` that is about the life of a chain: the twelve held-out bugs of test/mutants/life.
// `--only` selects among `life-search-BUG`, `life-library-BUG`, `life-sound-FILE` and `life-preset-NAME`.

import { randomUUID } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import type { Verdict } from '../../api/results/verdict.ts'
import { debianClient } from '../clients/debian.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { type LifeBug, lifeBugs } from '../mutants/life/bugs.ts'
import type { BenchOptions, Row } from './row.ts'
import { search, withFile } from './searched.ts'

const root = join(import.meta.dirname, '../..')
const chainFolder = join(root, 'test/mutants/life')
const SEARCH_FOR = process.env.SEARCH_FOR ?? '10m'
const EXIT_REFUSED = 3

/** The experiments of the library that came with calendars, changes of the validators, releases and jumps of the clocks. */
const lifeExperiments: Record<LifeBug['class'], readonly string[]> = {
  epochs: ['restart-in-epoch', 'crash-at-boundary', 'miss-an-epoch'],
  validators: ['validator-joins', 'validator-leaves', 'validator-swap', 'weight-changes'],
  time: ['days-pass', 'unbonding-ends'],
  releases: [
    'rolling-upgrade',
    'mixed-releases',
    'join-mixed-releases',
    'downgrade',
    'sync-old-history',
    'coordinated-upgrade',
    'sync-across-upgrade',
    'join-during-upgrade',
  ],
}

/** These testnets are searched for an hour in total. */
const presetFiles = {
  cometbft: 'clients/cometbft.yaml',
  'cometbft-releases': 'clients/releases.yaml',
  cosmos: 'clients/cosmos.yaml',
  'cosmos-releases': 'cosmos/releases.yaml',
  etcd: 'clients/etcd.yaml',
  geth: 'clients/geth.yaml',
}

/** Returns the text of the testnet with the bug, for a file in any folder. */
const testnetWith = (bug: string, file: LifeBug['testnet']): string =>
  readFileSync(join(chainFolder, file), 'utf8').replace("BUG: ''", `BUG: '${bug}'`).replaceAll('./', `${chainFolder}/`)

export async function lifeRows(options: BenchOptions): Promise<Row[]> {
  return [
    ...(await bugRows('search', options, searchFor)),
    ...(await bugRows('library', options, runLibrary)),
    ...(await soundRows(options)),
  ]
}

/** Returns what found the bug, for people; undefined if nothing did. */
type Finder = (name: string, file: string, options: BenchOptions, bug: LifeBug) => Promise<string | undefined>

const searchFor: Finder = async (name, file, options) => {
  const seed = `${name}-${randomUUID().slice(0, 8)}`
  const args = [file, '--finds', '1', '--for', SEARCH_FOR]
  const { foundAfterSeconds } = await search(seed, args, options, { shrinkMs: 0 })
  return foundAfterSeconds === undefined ? undefined : `after ${Math.round(foundAfterSeconds)} s`
}

/** Runs the experiments that fit until one fails. Those of the bug's class come first, which only saves time. */
const runLibrary: Finder = async (name, file, { say }, bug) => {
  const experiments = new Set([...lifeExperiments[bug.class], ...Object.values(lifeExperiments).flat()])
  const cli = commandLine(realNodes)
  try {
    for (const experiment of experiments) {
      const { code, stdout } = await cli.start(['chaos', 'run', experiment, '--on', file, '-o', 'json']).ended
      if (code === EXIT_REFUSED) continue
      const { result, reason } = JSON.parse(stdout) as Verdict
      say(`${name}, ${experiment}: ${result}: ${reason}`)
      if (result === 'failed') return `by ${experiment}`
    }
    return undefined
  } finally {
    await cli.remove()
  }
}

async function bugRows(way: 'search' | 'library', options: BenchOptions, find: Finder): Promise<Row[]> {
  const rows: Row[] = []
  const found: LifeBug['class'][] = []
  for (const [name, bug] of Object.entries(lifeBugs)) {
    const label = `life-${way}-${name}`
    if (!options.only.test(label)) continue
    const how = await withFile(testnetWith(name, bug.testnet), file => find(label, file, options, bug))
    if (how) found.push(bug.class)
    rows.push({ name, unit: '', column: way, value: Number(how !== undefined), text: how ?? 'not found' })
  }
  if (rows.length === 0) return []
  const name = `bugs in the life of a chain that the ${way} found`
  if (way === 'library') return [...rows, { name, value: found.length, unit: 'bugs', aim: '>= 7' }]
  const counts = Object.values(lifeBugs).map(bug => found.filter(other => other === bug.class).length)
  return [
    ...rows,
    { name, value: found.length, unit: 'bugs', aim: '>= 10' },
    { name: 'the fewest of one class', value: Math.min(...counts), unit: 'bugs', aim: '>= 2' },
  ]
}

/** Searches the chain without bugs, and the presets. A find there counts as false until its cause is known. */
async function soundRows(options: BenchOptions): Promise<Row[]> {
  const files = [
    ...['testnet', 'coordinated'].map(name => [`life-sound-${name}`, join(chainFolder, `${name}.yaml`)] as const),
    ...Object.entries(presetFiles).map(
      ([name, file]) => [`life-preset-${name}`, join(root, 'examples', file)] as const,
    ),
  ]
  const rows: Row[] = []
  for (const [name, file] of files.filter(([name]) => options.only.test(name))) {
    if (file.endsWith(presetFiles.etcd)) await putEtcdInPath(options)
    const { runs, finds } = (await search(name, [file, '--for', SEARCH_FOR], options)).report
    const note = `${runs.passed} passed, ${runs.failed} failed, ${runs.inconclusive} inconclusive`
    rows.push({ name, note, value: finds.length, unit: 'finds', aim: '0' })
  }
  return rows
}

/** The example expects etcd in PATH, whereas Trellis builds the other clients itself. */
async function putEtcdInPath({ say }: BenchOptions): Promise<void> {
  const found = await debianClient('etcd', say)
  if ('missing' in found) throw new Error(found.missing)
  process.env.PATH = `${dirname(found.client.command)}${delimiter}${process.env.PATH}`
}
