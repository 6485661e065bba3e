// How long the library takes as one suite, and whether a suite catches what single runs do. `--only` selects among the parts
// `library-older`, `library-now` and `mutants`. `--trials` sets how often this build runs the library.
import { copyFileSync, mkdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { $ } from 'zx'
import type { SuiteResult } from '../../api/results/verdict.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { commandLine, realNodes } from '../local/command-line.ts'
import { bugs } from '../mutants/bugs.ts'
import { experimentOf, type Trial, testnetOf } from '../mutants/trial.ts'
import { measureOwnCost } from './own-cost.ts'
import { against, type Bench, type BenchOptions, median, type Row } from './row.ts'
import { checkoutOf } from './versus/builds.ts'

/**
 * This is the last build in which a suite ran its experiments one after the other. Both builds run that build's
 * ready-made experiments.
 */
const OLDER_COMMIT = 'c404069c'
const LIBRARY = 'examples/chaos'

function resultOf({ stdout, stderr }: { readonly stdout: string; readonly stderr: string }): SuiteResult {
  if (stdout === '') throw new Error(`the suite has no result:\n${stderr}`)
  return JSON.parse(stdout)
}

async function runLibrary(checkout: string, { say }: BenchOptions) {
  const cli = commandLine(realNodes, join(checkout, 'bin/trellis'))
  try {
    const files = await $({ cwd: packageFolder() })`git ls-tree --name-only ${OLDER_COMMIT} ${LIBRARY}/`.lines()
    mkdirSync(join(cli.folder, 'library'))
    for (const file of files) copyFileSync(join(checkout, file), join(cli.folder, 'library', basename(file)))
    const testnet = join(checkout, 'examples/clients/cometbft.yaml')
    const began = performance.now()
    const cost = await measureOwnCost(cli, ['chaos', 'run', 'library', '--on', testnet, '-o', 'json'])
    const seconds = (performance.now() - began) / 1_000
    const { runs } = resultOf(cost)
    for (const { values, verdict, repeatedAfter } of runs)
      if (verdict.result !== 'passed' || repeatedAfter)
        say(
          `${values.experiment}: ${verdict.result}: ${repeatedAfter ? `repeated after ${repeatedAfter}` : verdict.reason}`,
        )
    const passed = runs.filter(({ verdict }) => verdict.result === 'passed').length
    say(`${passed} of ${runs.length} passed in ${Math.round(seconds)} s; ${cost.ownParts}`)
    return { ...cost, seconds, passed, runs: runs.length }
  } finally {
    await cli.remove()
  }
}

async function libraryRows(options: BenchOptions): Promise<Row[]> {
  const { only, trials = 3 } = options
  const older = only.test('library-older') ? await runLibrary(await checkoutOf(OLDER_COMMIT), options) : undefined
  const length = only.test('library-now') ? trials : 0
  const all = await Array.fromAsync({ length }, () => runLibrary(packageFolder(), options))
  const row = (figure: 'seconds' | 'ownSeconds' | 'clientSeconds', name: string, aim?: string): Row[] => {
    if (all.length === 0) return older ? [{ name: `${name}, at ${OLDER_COMMIT}`, value: older[figure], unit: 's' }] : []
    const measured = { name, value: median(all.map(each => each[figure])), unit: 's' }
    return older ? [measured, against(older[figure], { ...measured, ...(aim && { aim }) })] : [measured]
  }
  const passes = all.map(({ passed, runs }) => `${passed} of ${runs}`).join(', ')
  return [
    ...row('seconds', `the library on five CometBFT nodes${passes && ` (${passes} passed)`}`, '<= 0.35'),
    ...row('ownSeconds', "Trellis' own CPU time meanwhile", '<= 0.6'),
    ...row('clientSeconds', "the clients' CPU time"),
  ]
}

/** Runs the trials as one suite on their common testnet, and returns the bugs that did not fail it. */
async function missedInSuite(testnet: string, trials: readonly Trial[], { say }: BenchOptions): Promise<string[]> {
  const cli = commandLine(realNodes)
  try {
    const { groups }: { groups: { name: string }[] } = JSON.parse(testnet).spec
    mkdirSync(join(cli.folder, 'bugs'))
    for (const trial of trials) {
      const { spec, ...header } = experimentOf(trial) as { spec: object }
      const variations = Object.fromEntries(
        groups.map(({ name }) => [`testnet.groups.${name}.client.env.BUG`, [trial.bug]]),
      )
      const experiment = { ...header, metadata: { name: trial.bug }, spec: { ...spec, variations } }
      cli.file(`bugs/${trial.bug}.yaml`, JSON.stringify(experiment))
    }
    const { runs } = resultOf(
      await cli.start(['chaos', 'run', 'bugs', '--on', cli.file('net.yaml', testnet), '-o', 'json']).ended,
    )
    for (const { values, verdict } of runs) say(`${values.experiment}: ${verdict.result}: ${verdict.reason}`)
    // Only the finding that is known to catch a bug counts, so that a wrong failure on a busy machine is no catch.
    const isCaught = (bug: string): boolean =>
      runs.some(
        ({ values, verdict }) =>
          values.experiment === bug &&
          verdict.findings.some(({ id, passed }) => id === bugs[bug]!.caught[1] && passed === false),
      )
    return trials.flatMap(({ bug = '' }) => (isCaught(bug) ? [] : bug))
  } finally {
    await cli.remove()
  }
}

/** Chance keeps some bugs from taking effect, so run each one that this misses alone too, with `bench -- mutants`. */
async function mutantsRow(options: BenchOptions): Promise<Row> {
  const trials = Object.entries(bugs).map(([bug, { style, caught }]) => ({ bug, style, experiment: caught[0] }))
  const withoutBug = (trial: Trial): string =>
    JSON.stringify(testnetOf(trial), (field, value) => (field === 'BUG' ? '' : value))
  const missed: string[] = []
  for (const [testnet, own] of Map.groupBy(trials, withoutBug))
    missed.push(...(await missedInSuite(testnet, own, options)))
  return {
    name: 'planted bugs that fail their experiment in a suite',
    ...(missed.length > 0 && { note: `not ${missed.join(', ')}` }),
    value: trials.length - missed.length,
    unit: `of ${trials.length}`,
  }
}

export const suiteBench: Bench = async options => [
  ...(await libraryRows(options)),
  ...(options.only.test('mutants') ? [await mutantsRow(options)] : []),
]
