// What a suite on real nodes does when something goes wrong: a late machine, a failure, a crash and its own death.
// @module-tag full
// @module-tag judging
import { existsSync, globSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import type { SuiteResult } from '../../api/results/verdict.ts'
import { clientYaml, processesOf, settingsOf } from '../clients/testnet.ts'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'
import { TmuxScreen, tmuxMissing } from '../watch/tmux.ts'

const TESTNET = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: tiny }
spec:
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 2 } }
  network: { stack: websocket, topology: { shape: full } }
  groups: [{ name: miner, role: miner, count: 2 }]
`
/** This is longer than what the lease of a fault has left when it is renewed. */
const STALL_MS = 9_000
const WAITING = { timeout: 120_000, interval: 100 }
const SUITE = ['chaos', 'run', 'suite', '--on', 'testnet.yaml', '--jobs', '2']

const slowLinks = (duration: string) => ({ name: 'far', duration, latency: { delay: '50ms' } })
/** This step makes the file `begun`, which tells the test that the faults before it are in force. */
const MARK = { name: 'mark', at: '1s', run: { command: ['touch', 'begun'] } }

/** Returns a command line whose folder has the testnet, and in suite/ an experiment for each of these specs. */
function suiteOf(specs: Readonly<Record<string, object>>, testnet = (_cli: CommandLine) => TESTNET): CommandLine {
  const cli = commandLine(realNodes)
  onTestFinished(cli.remove)
  cli.file('testnet.yaml', testnet(cli))
  mkdirSync(join(cli.folder, 'suite'))
  for (const [name, own] of Object.entries(specs)) {
    const spec = { testnet: 'tiny', steadyState: { samples: 2 }, heal: { samples: 2, observe: '2s' }, ...own }
    const header = { apiVersion: 'trellis.dev/v1alpha1', kind: 'ChaosExperiment', metadata: { name } }
    cli.file(`suite/${name}.yaml`, JSON.stringify({ ...header, spec }))
  }
  return cli
}

const untilBegun = (cli: CommandLine) => expect.poll(() => existsSync(join(cli.folder, 'begun')), WAITING).toBe(true)

test('a run whose runner stood still is repeated, and the result says why', { timeout: 400_000 }, async () => {
  const cli = suiteOf({ long: { faults: [slowLinks('15s'), MARK] }, short: { faults: [slowLinks('2s')] } })
  const { child, ended } = cli.start([...SUITE, '--report-json', 'result.json'])
  await untilBegun(cli)
  child.kill('SIGSTOP')
  await delay(STALL_MS)
  child.kill('SIGCONT')
  const { stdout, stderr } = await ended
  expect(stdout, stderr).toMatch(/\d repeated with fewer runs at a time/)
  const [long] = (JSON.parse(cli.read('result.json')) as SuiteResult).runs
  expect(long?.repeatedAfter).toContain('the runner stood still')
  expect(long?.verdict.reason).not.toContain('the runner stood still')
})

test('a run whose client keeps crashing at its start is not repeated', { timeout: 400_000 }, async () => {
  const faults = [{ name: 'rest', duration: '1s', select: { count: 1 }, pause: {} }]
  const cli = suiteOf({ a: { faults }, b: { faults } }, ({ folder }) => {
    const { exec } = JSON.parse(settingsOf('exec'))
    // The first node that starts claims the link, and is the only one that crashes. So a repetition would not crash.
    const script = `ln -sn "$PWD" ${folder}/first; [ "$(readlink ${folder}/first)" = "$PWD" ] && exit 7; exec "$@"`
    const client = { exec: { ...exec, command: ['sh', '-c', script, 'sh', ...exec.command] } }
    return clientYaml('exec', 'tiny', `    - { name: a, role: miner, count: 2, client: ${JSON.stringify(client)} }`, {})
  })
  const { code, stdout, stderr } = await cli.start([...SUITE, '-o', 'json']).ended
  const reasons = (JSON.parse(stdout) as SuiteResult).runs.map(({ verdict }) => verdict.reason)
  expect(reasons, stderr).toContainEqual(expect.stringContaining('exit code 7'))
  expect(code).toBe(2)
})

test.skipIf(tmuxMissing())(
  'a terminal has a line for each run, and with --fail-fast a failure ends the others',
  { timeout: 400_000 },
  async () => {
    const checks = [{ name: 'never', command: ['false'] }]
    const cli = suiteOf({ endless: { faults: [slowLinks('10m')] }, wrong: { faults: [slowLinks('5s')], checks } })
    const trellis = join(import.meta.dirname, '../../bin/trellis')
    const line = `cd ${cli.folder}; TRELLIS_HOME=${cli.home} ${trellis} ${SUITE.join(' ')} --fail-fast; echo "exit code $?"`
    const screen = await TmuxScreen.start(line, {}, { columns: 160, rows: 40 })
    onTestFinished(() => screen.close())
    const shows = (pattern: RegExp) => screen.until(`${pattern} shows`, text => pattern.test(text), WAITING.timeout)
    await shows(/0 of 2 runs are over, 2 running.*\n {2}endless +\S.*\n {2}wrong +\S/)
    expect(await shows(/^exit code \d/m)).toMatch(/0 of 2 runs passed, 1 failed, 1 not run[\s\S]*\nexit code 1/)
    expect(processesOf(cli.home)).toEqual([])
  },
)

test('a suite that is killed does not leave the pass of an earlier one', { timeout: 400_000 }, async () => {
  const cli = suiteOf({ only: { faults: [slowLinks('10m'), MARK] } })
  const passed = '<testsuite name="tiny/only"><testcase classname="tiny.only" name="verdict"/></testsuite>'
  cli.file('junit.xml', `<testsuites tests="1" failures="0" errors="0">${passed}</testsuites>`)
  const { child, ended } = cli.start([...SUITE, '--junit', 'junit.xml'])
  await untilBegun(cli)
  child.kill('SIGKILL')
  await ended
  expect(cli.read('junit.xml')).toContain('<testsuite name="tiny/not-run"')
  const [result = ''] = globSync(join(cli.home, '.runs/suites/*/result.json'))
  expect(JSON.parse(readFileSync(result, 'utf8'))).toMatchObject({ result: 'inconclusive', combinations: 1, runs: [] })
})
