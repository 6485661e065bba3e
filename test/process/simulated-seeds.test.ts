// Simulated runs: the same seed gives the same run, and other seeds give others.
// @module-tag untimed
import { join, resolve } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { $ } from 'zx'
import type { SuiteResult } from '../../api/results/verdict.ts'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { logEntriesOf } from '../../chaos/report/evidence/log-kinds.ts'
import { runTimelineOf } from '../../chaos/report/evidence/timeline.ts'
import { readRunFolder } from '../../sdk/run-folder/files.ts'
import { pastRuns } from '../../sdk/run-folder/store.ts'
import { until } from '../cluster/until.ts'
import { type CommandLine, commandLine, experimentYaml } from '../local/command-line.ts'

const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  network: { stack: websocket, topology: { shape: full } }
  groups:
    - { name: miner, role: miner, count: 4 }
`
const experiment = `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: cut-and-kill }
spec:
  testnet: small
  faults:
    - { name: cut, duration: 8s, partition: { shape: halves } }
    - { name: down, at: 1s, duration: 4s, select: { names: [miner-1] }, kill: { wipe: true } }
    - { name: still, at: 2s, duration: 4s, select: { names: [miner-2] }, pause: {} }
`

let cli: CommandLine
let file: string
beforeAll(() => {
  cli = commandLine()
  cli.file('small.yaml', testnet)
  file = cli.file('experiment.yaml', experiment)
})
afterAll(() => cli.remove())

test('a seed that fails sets the exit code, and the printed command repeats it', async () => {
  const strict = cli.file(
    'too strict.yaml',
    `${experiment}  limits: [{ figure: reorgDepth, during: recovery, atMost: 0 }]\n`,
  )
  const { code, stdout, stderr } = await cli.run(
    'chaos',
    'run',
    strict,
    '--simulated',
    '--seeds',
    '2',
    '--junit',
    'all.xml',
    '--report',
    'all.html',
    '--jobs',
    '1',
  )
  expect(code, stdout + stderr).toBe(1)
  expect(stdout).toMatch(/^Time to heal: median .*, worst .*\n.*█/m)
  expect(stdout).toMatch(/^Reorg depth: median .*, worst .*\n.*█/m)

  const [, command, seed] = /Failed: `(trellis .* --seed (\S+))`/.exec(stderr)!
  const [, hash] = new RegExp(`"seed" value="${seed}"/><property name="hash" value="(\\w+)"`).exec(cli.read('all.xml'))!
  expect(cli.read('all.xml')).toContain(`<testsuite name="small/cut-and-kill/${seed}"`)
  for (const report of [stdout, cli.read('all.html')]) expect(report).toContain('fidelity: simulated')
  const again = await cli.shell(`${command} --report run.html`).ended
  expect(again.code).toBe(1)
  for (const report of [again.stdout, cli.read('run.html'), cli.read('all.html')])
    expect(report).toContain(`seed ${seed}, hash ${hash}`)
})

test.each([
  [
    'latency: { delay: 5ms }',
    'examples/clients/btcd.yaml',
    'clients of the protocol `bitcoin`, which cannot be simulated',
  ],
  ['latency: { delay: 5ms }', 'examples/clients/geth.yaml', 'runs geth, which cannot be simulated'],
  ['replace: { command: ./other }', 'examples/quickstart.yaml', 'because simulated nodes have no processes'],
  ['corruption: { percent: 5% }', 'examples/quickstart.yaml', 'corruption needs the kernel'],
])('`%s` on %s is refused with the reason', async (action, on, reason) => {
  const refused = cli.file('refused.yaml', experimentYaml('any', `{ name: a, duration: 5s, ${action} }`))
  expect(await cli.run('chaos', 'run', refused, '--simulated', '--on', resolve(on))).toMatchObject({
    code: 3,
    stderr: expect.stringContaining(reason),
  })
})

test('a run that uses a real timer stops and names the caller', async () => {
  const culprit = cli.file(
    'culprit.cjs',
    `const { setTimeout } = require('node:timers')
    const send = process.send?.bind(process)
    if (send) process.send = function culprit(...args) { setTimeout(() => {}, 1); return send(...args) }`,
  )
  const { code, stdout } = await cli.start(['chaos', 'run', file, '--simulated', '-o', 'json'], {
    NODE_OPTIONS: `--require ${join(cli.folder, culprit)}`,
  }).ended
  expect(JSON.parse(stdout)).toMatchObject({
    result: 'inconclusive',
    reason: expect.stringMatching(/used a real timer .*culprit/s),
  })
  expect(code).not.toBe(0)
})

test('a simulator that is killed costs only its seed, and the result is inconclusive', async () => {
  const { child, ended } = cli.start(['chaos', 'run', file, '--simulated', '--seeds', '2', '--jobs', '1', '-o', 'json'])
  const simulator = await until('a simulator', { withinMs: 30_000 }, async () => {
    const { stdout } = await $({ quiet: true, nothrow: true })`pgrep -P ${child.pid} -f sim.js`
    return stdout !== '' && Number(stdout)
  })
  process.kill(simulator, 'SIGKILL')
  const { code, stdout, stderr } = await ended
  expect(stderr).toMatch(/Inconclusive: `trellis chaos run .* --simulated --seed small-1`/s)
  expect(JSON.parse(stdout)).toMatchObject({
    result: 'inconclusive',
    runs: [
      { verdict: { reason: expect.stringMatching(/^(aborted: )?the simulator ended with SIGKILL$/) } },
      { verdict: { result: 'passed' } },
    ],
  })
  expect(code).toBe(2)
})

test('what happened in a run can be looked up, with the log of its nodes', { tags: 'full' }, async () => {
  await cli.run('chaos', 'run', file, '--simulated', '--record', 'run.json', '--logs')
  const { record, verdict, logs } = readRunFolder(pastRuns(join(cli.home, '.runs'))[0]!.folder)
  const timeline = runTimelineOf(historyOf(record!), verdict!, logEntriesOf(logs!))
  const events = timeline.filter(({ kind }) => kind === 'fault')
  expect(events.map(({ text }) => text.split(':')[0])).toEqual([
    'cut begins at 4 nodes',
    'down begins at 1 node',
    'still begins at 1 node',
    'down is over',
    'still is over',
    'cut is over',
  ])
  const logged = timeline.filter(({ kind, at }) => kind === 'log' && at >= events[0]!.at)
  expect(logged.filter(({ text }) => text.includes('starting without its chain'))).toMatchObject([{ node: 'miner-1' }])
})

test('each combination of a matrix runs with each seed, which varies the targets, and the slowest is named', {
  tags: 'full',
}, async () => {
  const fault = '{ name: cut, duration: 2s, partition: { shape: random-halves } }'
  const matrix = cli.file(
    'matrix.yaml',
    `${experimentYaml('small', fault)}  variations: { faults.cut.duration: [2s, 3s] }\n`,
  )
  const { stdout, stderr } = await cli.run(
    'chaos',
    'run',
    matrix,
    '--simulated',
    '--seeds',
    '3',
    '--jobs',
    '1',
    '-o',
    'json',
  )
  const { runs } = JSON.parse(stdout || '{"runs":[]}') as SuiteResult
  expect(
    runs.map(({ values }) => Object.values(values).join(' ')),
    stderr,
  ).toEqual(['2s', '3s'].flatMap(duration => [1, 2, 3].map(number => `${duration} small-${number}`)))
  expect(new Set(runs.map(({ verdict }) => verdict.simulation?.hash)).size).toBe(6)
  expect(new Set(runs.map(({ verdict }) => JSON.stringify(verdict.targets))).size).toBeGreaterThan(1)
  expect(stderr).toMatch(
    /the slowest to heal with duration [23]s: `trellis chaos run .* --simulated --seed small-[123]`/,
  )
})
