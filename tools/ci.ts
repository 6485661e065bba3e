// Runs every check and prints the total counts. Each lint, type or staleness check counts as one test.
import { spawn } from 'node:child_process'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { TestReport } from './test-report.ts'

const reporters = [
  'default',
  ...['test/slowest-files.ts', 'tools/test-report.ts'].map(file => join(process.cwd(), file)),
]

const path = `${process.cwd()}/node_modules/.bin:${process.env.PATH}`

/** Resolves to the exit code. Commands run side by side, so each line of output begins with the name. */
function run(name: string, command: string, args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<number> {
  return new Promise(resolve => {
    const all = { ...process.env, PATH: path, ...env }
    const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'], env: all })
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', line => console.log(`${name} | ${line}`))
    child.on('error', () => resolve(127))
    // Not 'close': a process that a test left behind would keep the pipes open.
    child.on('exit', code => resolve(code ?? 1))
  })
}

async function check(name: string, command: string, args: readonly string[]): Promise<TestReport> {
  const started = Date.now()
  const code = await run(name, command, args)
  console.log(`${code === 0 ? 'ok' : 'FAILED'}: ${name} (${((Date.now() - started) / 1000).toFixed(1)} s)`)
  return code === 0 ? { passed: 1, failed: 0, skipped: 0, failures: [] } : failed(name)
}

async function tests(directory: string, script: string): Promise<TestReport> {
  const target = join(directory, `${script.replace(':', '-')}.json`)
  const started = Date.now()
  const args = ['run', '--silent', script, '--', ...reporters.map(reporter => `--reporter=${reporter}`)]
  const code = await run(script, 'npm', args, { TRELLIS_TEST_REPORT: target })
  console.log(`${code === 0 ? 'ok' : 'FAILED'}: npm run ${script} (${((Date.now() - started) / 1000).toFixed(0)} s)`)
  const report = await readFile(target, 'utf8').then(
    text => JSON.parse(text) as TestReport,
    () => failed(`npm run ${script}: it ended with code ${code}, without a report`),
  )
  return code === 0 || report.failed > 0 ? report : { ...report, ...failed(`npm run ${script}: code ${code}`) }
}

/** Not a check: what fails here is tried again by the tests, which report why. */
async function buildWhatTestsRun(): Promise<void> {
  await run('build', 'npm', ['run', '--silent', 'build'])
  await run('build', 'node', ['test/build-programs.ts'])
  if (!process.env.KUBECONFIG) await run('build', 'node', ['test/cluster/main.ts', 'images'])
}

const failed = (what: string): TestReport => ({ passed: 0, failed: 1, skipped: 0, failures: [`failed: ${what}`] })

const directory = await mkdtemp(join(tmpdir(), 'trellis-ci-'))
const reports: TestReport[] = []
try {
  // None of these depends on timing, and most use one core.
  const [, ...checks] = await Promise.all([
    buildWhatTestsRun(),
    check('type check', 'npm', ['run', '--silent', 'typecheck']),
    check('lint', 'npm', ['run', '--silent', 'lint']),
    check('generated files are current', 'node', ['tools/generate.ts', '--check']),
  ])
  reports.push(...checks)
  // The cases in a cluster wait for half of their time.
  reports.push(...(await Promise.all([tests(directory, 'test:all'), tests(directory, 'test:cluster')])))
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
