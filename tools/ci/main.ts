// Runs the static checks, and if they pass the tests of one tier, and prints how many passed and failed. Each static
// check counts as one test. A tier is a set of tests, such as the gate that every change must pass (test/README.md).

import { spawn } from 'node:child_process'
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { required } from '../../foundation/required.ts'
import { lessGoCollection } from '../go-collector.ts'
import { printProgress } from '../progress-lines.ts'
import type { SkippedTest, TestReport } from './reporter.ts'
import { selectTests, type TestSelection } from './selection.ts'
import {
  addTallies,
  emptyTally,
  failedTally,
  summarizeTally,
  type TallyRules,
  type TestTally,
  tallyReport,
} from './tally.ts'
import {
  isInTier,
  isTaggedFor,
  laterTags,
  repositoryRoot,
  type TestFile,
  type TestProjectName,
  type TierName,
} from './test-files.ts'
import { describeTimes, type FileTimes } from './times.ts'

const inRepository = (path: string): string => join(repositoryRoot, path)
const script = (name: string): string[] => ['npm', 'run', '--silent', name, '--']

/**
 * This shell script runs its arguments at a low priority, and ends its whole session when it is terminated. Linux
 * divides CPU time among sessions first, so `nice` alone would not be enough.
 */
const IDLE_SESSION = `echo 10 > /proc/self/autogroup; trap 'trap - TERM; kill 0' TERM; nice -n 10 "$@" & wait $!`

/**
 * Wraps a command so that it runs at a tenth of the usual priority. It gets the time that others leave, but never
 * starves.
 */
const whenIdle = (...command: string[]): string[] =>
  process.platform === 'linux'
    ? ['setsid', '--wait', 'setpriv', '--pdeathsig', 'TERM', 'sh', '-c', IDLE_SESSION, 'sh', ...command]
    : ['nice', '-n', '10', ...command]

const runningSteps = new Set<string>()
const measured = new Map<string, FileTimes>()

/**
 * Runs a command with our stdout and stderr, and prints how it ended and how long it took. Resolves with its exit code.
 */
async function runStep(
  name: string,
  [command, ...args]: readonly string[],
  extraEnv: NodeJS.ProcessEnv = {},
): Promise<number> {
  const started = performance.now()
  const PATH = [inRepository('node_modules/.bin'), process.env.PATH].join(delimiter)
  const env = { ...selection.env, PATH, ...extraEnv }
  runningSteps.add(name)
  const code = await new Promise<number>(resolve => {
    const child = spawn(required(command, 'the program of the step', name), args, {
      cwd: repositoryRoot,
      stdio: ['ignore', 'inherit', 'inherit'],
      env,
    })
    child.on('error', () => resolve(127))
    child.on('close', code => resolve(code ?? 1))
  })
  runningSteps.delete(name)
  console.log(`${code === 0 ? 'ok' : 'FAILED'}: ${name} (${((performance.now() - started) / 1000).toFixed(0)} s)`)
  return code
}

const runCheck = async (name: string, command: readonly string[], env?: NodeJS.ProcessEnv): Promise<TestTally> =>
  (await runStep(name, command, env)) === 0 ? { ...emptyTally, passed: 1 } : failedTally(name)

const filesIn = (...projects: TestProjectName[]): TestFile[] =>
  selection.files.filter(({ project }) => projects.includes(project))

interface TestRun {
  readonly tally: TestTally
  readonly report?: TestReport
}

/** Runs a command that writes the report of tools/ci/reporter.ts, and counts the results. */
async function runReporting(name: string, command: readonly string[], rules: TallyRules): Promise<TestRun> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'trellis-ci-'))
  // A tier that has called `npm test` reads the same report.
  const target =
    (selection.name === 'everyday' && selection.env.TRELLIS_TEST_REPORT) || join(folder.path, 'report.json')
  const code = await runStep(name, command, { TRELLIS_TEST_REPORT: target })
  const text = await readFile(target, 'utf8').catch(() => undefined)
  if (text === undefined) return { tally: failedTally(`${name}: it ended with code ${code}, without a report`) }
  const report = JSON.parse(text) as TestReport
  for (const { path, times } of report.files) if (times) measured.set(path, times)
  const tally = tallyReport(report, rules)
  const isExplained = code === 0 || tally.failures.length > 0
  return { report, tally: isExplained ? tally : addTallies([tally, failedTally(`${name}: code ${code}`)]) }
}

/**
 * Runs the test files, and counts the results. `command` must pass its further arguments on to Vitest. The tests of the
 * tier `after` are left out.
 */
async function runTests(
  name: string,
  command: readonly string[],
  files: readonly TestFile[],
  after?: TierName,
): Promise<TestTally> {
  if (files.length === 0) return emptyTally
  const expected = files.map(({ path }) => path)
  const options = [
    `--reporter=${inRepository('tools/ci/reporter.ts')}`,
    // The projects are named because Vitest treats a path as a pattern: local/x.test.ts would also select
    // test/local/x.test.ts.
    ...new Set(files.flatMap(({ project }) => (project === 'cluster' ? [] : `--project=${project}`))),
    ...laterTags[selection.tier].map(tag => `--tagsFilter=!${tag}`),
    ...(after ? [`--tagsFilter=${laterTags[after].join(' or ')}`] : []),
  ]
  const rules = { ...selection, expected, after }
  return (await runReporting(name, [...command, ...expected.map(inRepository), ...options], rules)).tally
}

/** Runs `npm test` as a contributor does, but allows no skip. Then runs the unit tests that it leaves to this tier. */
async function runNpmTestAndRest(files: readonly TestFile[]): Promise<TestTally> {
  const expected = files.filter(file => isInTier(file, 'everyday')).map(({ path }) => path)
  const { tally, report } = await runReporting('npm test', ['npm', 'test'], {
    ...selection,
    expected,
    tier: 'everyday',
  })
  const isLeft = ({ tags }: SkippedTest): boolean => isTaggedFor(tags, selection.tier) && !isTaggedFor(tags, 'everyday')
  const unfinished = report?.files.filter(({ skipped }) => skipped.some(isLeft)).map(({ path }) => path) ?? []
  const rest = files.filter(({ path }) => !expected.includes(path) || unfinished.includes(path))
  return addTallies([tally, await runTests('costly unit tests', ['vitest', 'run'], rest, 'everyday')])
}

function runUnitTests(): Promise<TestTally> {
  const files = filesIn('unit', 'everyday')
  const containsNpmTest = selection.name === 'gate' || selection.name === 'full'
  return containsNpmTest ? runNpmTestAndRest(files) : runTests('unit and everyday tests', ['vitest', 'run'], files)
}

async function runStaticChecks(): Promise<TestTally> {
  if (selection.name === 'everyday') return emptyTally
  const checks = await Promise.all([
    runCheck('lint', script('lint')),
    runCheck('type check', script('typecheck'), lessGoCollection),
    runCheck('generated files are current', ['node', 'tools/generate.ts', '--check']),
  ])
  return addTallies(checks)
}

/** Builds and installs before any test, because a build beside a test would overload the machine that the test judges. */
async function prepare(): Promise<TestTally> {
  const needsPrograms = selection.files.some(({ project }) => project !== 'unit')
  const [built] = await Promise.all([
    runCheck('build', script('build')),
    // A failed installation is not counted here, because the tests that need the program then skip, and the tally
    // counts those.
    needsPrograms && runStep('programs', ['node', 'test/install-programs.ts', selection.tier]),
  ])
  return built
}

/**
 * Runs the untimed tests at a low priority. They use the cores that tests with live networks leave idle while they wait.
 * The tests that judge leave none, so the untimed tests start only once those have ended.
 */
async function runInBackground(judged: Promise<unknown>): Promise<TestTally> {
  await judged
  return await runTests('untimed tests', whenIdle('vitest', 'run'), filesIn('untimed'))
}

/** Runs the first steps at the usual priority, up to and including the tests that judge. */
async function runUntilJudged(): Promise<TestTally[]> {
  return [
    await runUnitTests(),
    await runTests('tests that measure or judge', ['vitest', 'run'], filesIn('kernel', 'judging', 'alone')),
  ]
}

/**
 * Runs the remaining steps at the usual priority. Those that leave cores idle come first, while the background still has
 * work. The emulation needs too much CPU time to end in time at a low priority.
 */
async function runInForeground(judged: Promise<TestTally[]>): Promise<TestTally[]> {
  return [
    ...(await judged),
    await runTests('tests in a cluster', ['node', 'test/cluster/main.ts', 'test'], filesIn('cluster')),
    await runTests('tests with processes', ['vitest', 'run'], filesIn('api', 'process')),
    await runTests('tests of another processor', ['vitest', 'run'], filesIn('emulated')),
  ]
}

async function runAllTests(): Promise<TestTally> {
  const judged = runUntilJudged()
  const tallies = await Promise.all([runInForeground(judged), runInBackground(judged)])
  console.log(describeTimes(process.uptime(), measured))
  return addTallies([...tallies.flat(), { ...emptyTally, skips: selection.leftOut }])
}

const selection: TestSelection = await selectTests(process.argv.slice(2), process.env).catch((error: Error) => {
  console.error(error.message)
  process.exit(3)
})
console.log(selection.description)
if (!selection.isDryRun) {
  printProgress(() => [...runningSteps].join(', '))
  let tally = await runStaticChecks()
  if (tally.failures.length === 0) tally = addTallies([tally, await prepare()])
  if (tally.failures.length === 0) tally = addTallies([tally, await runAllTests()])
  else console.log('no test was run, because a static check or the build has failed')
  console.log(summarizeTally(tally))
  process.exitCode = tally.failures.length === 0 ? 0 : 1
}
