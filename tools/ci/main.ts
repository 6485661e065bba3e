// Runs the static checks and the tests of one tier, and prints the counts. Each static check counts as one test.
// test/README.md describes the tiers.
import { spawn } from 'node:child_process'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { lessGoCollection } from '../go-collector.ts'
import { printProgress } from '../progress-lines.mjs'
import type { TestReport } from './reporter.ts'
import { selectTests, type TestSelection } from './selection.ts'
import { addTallies, emptyTally, failedTally, summarizeTally, type TestTally, tallyReport } from './tally.ts'
import { laterTags, repositoryRoot, type TestFile, type TestProjectName } from './test-files.ts'
import { describeTimes, type FileTimes } from './times.ts'

const inRepository = (path: string): string => join(repositoryRoot, path)
const script = (name: string): string[] => ['npm', 'run', '--silent', name, '--']

/** Linux divides the time among sessions first, so `nice` alone would not do. The new session ends with this process. */
const IDLE_SESSION = `echo 10 > /proc/self/autogroup; trap 'trap - TERM; kill 0' TERM; nice -n 10 "$@" & wait $!`

/** The command, with a tenth of the usual priority: it gets the time that others leave, but never starves. */
const whenIdle = (...command: string[]): string[] =>
  process.platform === 'linux'
    ? ['setsid', '--wait', 'setpriv', '--pdeathsig', 'TERM', 'sh', '-c', IDLE_SESSION, 'sh', ...command]
    : ['nice', '-n', '10', ...command]

const runningSteps = new Set<string>()
const measured = new Map<string, FileTimes>()

/** Runs a command with its output on ours, and says how it ended and how long it took. Resolves with its exit code. */
async function step(
  name: string,
  [command, ...args]: readonly string[],
  more: NodeJS.ProcessEnv = {},
): Promise<number> {
  const started = performance.now()
  const PATH = [inRepository('node_modules/.bin'), process.env.PATH].join(delimiter)
  const env = { ...selection.env, PATH, ...more }
  runningSteps.add(name)
  const code = await new Promise<number>(resolve => {
    const child = spawn(command!, args, { cwd: repositoryRoot, stdio: ['ignore', 'inherit', 'inherit'], env })
    child.on('error', () => resolve(127))
    child.on('close', code => resolve(code ?? 1))
  })
  runningSteps.delete(name)
  console.log(`${code === 0 ? 'ok' : 'FAILED'}: ${name} (${((performance.now() - started) / 1000).toFixed(0)} s)`)
  return code
}

const check = async (name: string, command: readonly string[], env?: NodeJS.ProcessEnv): Promise<TestTally> =>
  (await step(name, command, env)) === 0 ? { ...emptyTally, passed: 1 } : failedTally(name)

const filesIn = (...projects: TestProjectName[]): TestFile[] =>
  selection.files.filter(({ project }) => projects.includes(project))

/** Runs the files with a command that ends in Vitest. */
async function tests(name: string, command: readonly string[], files: readonly TestFile[]): Promise<TestTally> {
  if (files.length === 0) return emptyTally
  const folder = await mkdtemp(join(tmpdir(), 'trellis-ci-'))
  try {
    const target = join(folder, 'report.json')
    const expected = files.map(({ path }) => path)
    const options = [
      `--reporter=${inRepository('tools/ci/reporter.ts')}`,
      // Vitest takes a path for a pattern, so local/x.test.ts would also select test/local/x.test.ts.
      ...new Set(files.flatMap(({ project }) => (project === 'cluster' ? [] : `--project=${project}`))),
      ...laterTags[selection.tier].map(tag => `--tagsFilter=!${tag}`),
    ]
    const code = await step(name, [...command, ...expected.map(inRepository), ...options], {
      TRELLIS_TEST_REPORT: target,
    })
    const text = await readFile(target, 'utf8').catch(() => undefined)
    if (text === undefined) return failedTally(`${name}: it ended with code ${code}, without a report`)
    const report = JSON.parse(text) as TestReport
    for (const { path, times } of report.files) if (times) measured.set(path, times)
    const tally = tallyReport(report, { ...selection, expected })
    return code === 0 || tally.failures.length > 0 ? tally : addTallies([tally, failedTally(`${name}: code ${code}`)])
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

/** Builds and installs before any test, because a build beside a test would overload the machine that the test judges. */
async function prepare(): Promise<TestTally> {
  const needsPrograms = selection.files.some(({ project }) => project !== 'unit')
  const [built] = await Promise.all([
    check('build', script('build')),
    // A program that is missing shows as a skip.
    needsPrograms && step('programs', ['node', 'test/install-programs.ts', selection.tier]),
  ])
  return built
}

/** Tests with live networks wait for much of their time. What does not depend on timing uses the cores that they leave idle. */
async function runInBackground(prepared: Promise<unknown>): Promise<TestTally[]> {
  if (selection.name === 'everyday') return []
  const checks = [
    await check('lint', whenIdle(...script('lint'))),
    await check('type check', whenIdle(...script('typecheck')), lessGoCollection),
    await check('generated files are current', whenIdle('node', 'tools/generate.ts', '--check')),
  ]
  await prepared
  return [
    ...checks,
    await tests('tests of another processor', whenIdle('vitest', 'run'), filesIn('emulated')),
    await tests('untimed tests', whenIdle('vitest', 'run'), filesIn('untimed')),
  ]
}

/** The steps that leave cores idle come while the background has work for them. The last one keeps the cores busy by itself. */
async function runInForeground(prepared: Promise<TestTally>): Promise<TestTally[]> {
  return [
    await prepared,
    await tests('unit and everyday tests', ['vitest', 'run'], filesIn('unit', 'everyday')),
    await tests('tests that measure or judge', ['vitest', 'run'], filesIn('kernel', 'judging', 'alone')),
    await tests('tests in a cluster', ['node', 'test/cluster/main.ts', 'test'], filesIn('cluster')),
    await tests('tests with processes', ['vitest', 'run'], filesIn('api', 'process')),
  ]
}

const selection: TestSelection = await selectTests(process.argv.slice(2), process.env).catch((error: Error) => {
  console.error(error.message)
  process.exit(3)
})
console.log(selection.description)
if (!selection.isDryRun) {
  printProgress(() => [...runningSteps].join(', '))
  const prepared = prepare()
  const tallies = await Promise.all([runInForeground(prepared), runInBackground(prepared)])
  const tally = addTallies([...tallies.flat(), { ...emptyTally, skips: selection.leftOut }])
  console.log(describeTimes(process.uptime(), measured))
  console.log(summarizeTally(tally))
  process.exitCode = tally.failures.length === 0 ? 0 : 1
}
