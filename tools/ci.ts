// Runs every check and prints the total counts. Each lint, type or staleness check counts as one test.
import { spawn } from 'node:child_process'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestReport } from './test-report.ts'

/**
 * All checks together take at most 90 minutes. The cases in a cluster need up to 40 of them on a busy machine; when they begin
 * later than this, only those run that everything else relies on.
 */
const LATEST_CLUSTER_START_MS = 42 * 60_000
const mainCases = ['cases/cluster', 'cases/quickstart']

const reporters = [
  'default',
  ...['test/slowest-files.ts', 'tools/test-report.ts'].map(file => join(process.cwd(), file)),
]

const path = `${process.cwd()}/node_modules/.bin:${process.env.PATH}`

function run(command: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<number> {
  return new Promise(resolve => {
    const all = { ...process.env, PATH: path, ...env }
    const child = spawn(command, args, { stdio: ['ignore', 'inherit', 'inherit'], env: all })
    child.on('error', () => resolve(127))
    child.on('close', code => resolve(code ?? 1))
  })
}

async function check(name: string, command: string, args: readonly string[]): Promise<TestReport> {
  const started = Date.now()
  const code = await run(command, args)
  console.log(`${code === 0 ? 'ok' : 'FAILED'}: ${name} (${((Date.now() - started) / 1000).toFixed(1)} s)`)
  return code === 0 ? { passed: 1, failed: 0, skipped: 0, failures: [] } : failed(name)
}

/** `command` ends in Vitest, which takes further arguments. */
async function tests(name: string, [command, ...args]: readonly string[]): Promise<TestReport> {
  const target = join(directory, `${name.replaceAll(/\W/g, '-')}.json`)
  const started = Date.now()
  const options = reporters.map(reporter => `--reporter=${reporter}`)
  const code = await run(command!, [...args, ...options], { TRELLIS_TEST_REPORT: target })
  console.log(`${code === 0 ? 'ok' : 'FAILED'}: ${name} (${((Date.now() - started) / 1000).toFixed(0)} s)`)
  const report = await readFile(target, 'utf8').then(
    text => JSON.parse(text) as TestReport,
    () => failed(`${name}: it ended with code ${code}, without a report`),
  )
  return code === 0 || report.failed > 0 ? report : { ...report, ...failed(`${name}: code ${code}`) }
}

const script = (name: string, ...args: string[]): string[] => ['npm', 'run', '--silent', name, '--', ...args]

/** Linux divides the time among sessions first, so `nice` alone would not do. The new session ends with this process. */
const IDLE_SESSION = 'echo 10 > /proc/self/autogroup; exec setpriv --pdeathsig TERM "$@"'

/** The command, with a tenth of the usual priority: it gets the time that others leave, but never starves. */
const whenIdle = (...command: string[]): string[] =>
  process.platform === 'linux'
    ? ['setsid', '--wait', 'sh', '-c', IDLE_SESSION, 'sh', ...command]
    : ['nice', '-n', '10', ...command]

/** Not a check: if it fails, `npm run test:cluster` tries again and reports why. */
async function cacheImages(): Promise<void> {
  if (process.env.KUBECONFIG) return
  if ((await run('npm', ['run', '--silent', 'build'])) === 0) await run('node', ['test/cluster/main.ts', 'images'])
}

const failed = (what: string): TestReport => ({ passed: 0, failed: 1, skipped: 0, failures: [`failed: ${what}`] })

const began = Date.now()
const directory = await mkdtemp(join(tmpdir(), 'trellis-ci-'))
const reports: TestReport[] = []
try {
  // None of these depends on timing, and most use one core.
  const [, ...checks] = await Promise.all([
    cacheImages(),
    check('type check', 'npm', ['run', '--silent', 'typecheck']),
    check('lint', 'npm', ['run', '--silent', 'lint']),
    check('generated files are current', 'node', ['tools/generate.ts', '--check']),
  ])
  reports.push(...checks)
  reports.push(await tests('npm run test:all', script('test:all', '--project=!untimed')))
  const isLate = Date.now() - began > LATEST_CLUSTER_START_MS
  if (isLate)
    console.log(`skipped for lack of time, as this machine is slow: all cases in a cluster but ${mainCases.join(', ')}`)
  // The cluster leaves half of the machine idle.
  const last = await Promise.all([
    tests('npm run test:cluster', script('test:cluster', ...(isLate ? mainCases : []))),
    tests('the untimed tests of test:all', whenIdle('vitest', 'run', '--project=untimed')),
  ])
  reports.push(...last)
} finally {
  await rm(directory, { recursive: true, force: true })
}
// At the end, where a reader of a long log looks first: what is known of each failure, then all of them in a few lines.
const failures = reports.flatMap(report => report.failures)
for (const failure of failures) console.log(failure)
if (failures.length > 1) for (const failure of failures) console.log(failure.split('\n', 2).join('\n'))
const sum = (key: 'passed' | 'failed' | 'skipped'): number => reports.reduce((total, report) => total + report[key], 0)
const skipped = sum('skipped')
console.log(`${sum('passed')} passed, ${sum('failed')} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`)
process.exitCode = sum('failed') === 0 ? 0 : 1
