// Steps and checks on real nodes of this machine.
// @module-tag judging

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { parse } from 'yaml'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { exampleOf } from '../guide-examples.ts'
import { callCommand } from '../local/call-command.ts'
import { commandLine, realNodes, testnetYaml } from '../local/command-line.ts'
import { throwIfOverloaded } from '../support/overload.ts'

const cli = commandLine(realNodes)
beforeAll(() =>
  cli.up(testnetYaml('quickstart', { miner: 2 }, '{ blockInterval: 300ms, finality: { checkpointInterval: 4 } }')),
)
afterAll(() => cli.remove())

const sh = (script: string, more: object = {}) => ({ command: ['sh', '-c', script], ...more })
const fileOf = (faults: object[], checks: object[] = []): string =>
  cli.file(
    'experiment.yaml',
    JSON.stringify({
      apiVersion: 'trellis.dev/v1alpha1',
      kind: 'ChaosExperiment',
      metadata: { name: 'own' },
      spec: { testnet: 'quickstart', steadyState: { samples: 2 }, faults, checks, heal: { observe: '2s' } },
    }),
  )
async function run(file: string, ...more: string[]) {
  const { code, stdout, stderr } = await cli.run('chaos', 'run', file, '-v', '--record', 'run.json', ...more)
  const record = parseRunRecord(cli.read('run.json'))
  throwIfOverloaded(judge(record))
  return { code, text: (stdout + stderr).replace(/\s+/g, ' '), record }
}

test('a step and a check get the variables of `trellis env`, and no report has the keys', {
  timeout: 180_000,
}, async () => {
  const file = fileOf(
    [
      {
        name: 'first',
        select: { names: ['miner-1'] },
        run: sh('env | grep ^TRELLIS_ > env; grep -e _0_PRIV -e NODE= env'),
      },
      { name: 'nap', when: { after: 'first' }, duration: '2s', select: { names: ['miner-0'] }, pause: {} },
    ],
    [{ name: 'mine', ...sh('seq 5000; echo "key 0x$TRELLIS_ACCOUNT_1_PRIVATE_KEY"; exit 7') }],
  )
  const { code, text, record } = await run(file, '--report', 'r.html', '--junit', 'r.xml', '--report-json', 'r.json')
  expect(code, text).toBe(1)
  expect(text).toMatch(/Check mine FAILED [^:]*: the check mine ended with exit code 7/)
  const exported = (await callCommand(cli, 'env', '--node', 'miner-1')).stdout.trim().split('\n')
  expect(cli.read('env').split('\n')).toEqual(
    expect.arrayContaining(exported.map(line => line.slice('export '.length))),
  )
  const [step, nap] = record.windows
  expect(nap!.plannedStart - step!.endedAt!).toSatisfy(ms => ms >= 0 && ms < 30_000)
  expect(record.checks![0]!.misses[0]!.output).toHaveLength(4_096)
  const { accounts } = JSON.parse((await callCommand(cli, 'env', '-o', 'json')).stdout)
  for (const report of [text, ...['r.html', 'r.xml', 'r.json', 'run.json'].map(cli.read)]) {
    expect(report).toContain('TRELLIS_ACCOUNT_0_PRIVATE_KEY=(redacted)')
    expect(report).toContain('key 0x(redacted)')
    for (const { privateKey } of accounts) expect(report).not.toContain(privateKey)
  }
})

describe('in full', { tags: 'full', timeout: 240_000 }, () => {
  test('the example passes', async () => {
    const { code, text, record } = await run(
      join(import.meta.dirname, '../..', exampleOf('docs/guides/own-checks.md').quotedFile()),
    )
    expect(code, text).toBe(0)
    expect([...record.commands!, ...record.checks!].map(({ node }) => node)).toEqual(Array(4).fill('miner-0'))
    expect(text).toContain('of 30 transfers the miners have executed 30, 30')
  })

  test('a repeated check that a fault breaks fails the run', async () => {
    const example = parse(readFileSync(join(import.meta.dirname, '../../examples/commands/throughout.yaml'), 'utf8'))
    const checks = [
      ...example.spec.checks,
      { name: 'up', node: 'miner-1', every: '200ms', request: { get: '/status', expect: 'head.height > 0' } },
      { name: 'same', node: 'miner-1', every: '200ms', request: { get: '/status', expect: 'pid = $previous.pid' } },
      { name: 'other', every: '1s', node: 'miner-0', ...sh('test $TRELLIS_NODE = miner-0') },
      { name: 'back', node: 'miner-1', request: { get: '/status', expect: 'head.height > 0' } },
    ]
    const { code, text, record } = await run(
      fileOf([{ name: 'crash', duration: '3s', select: { names: ['miner-1'] }, kill: {} }], checks),
    )
    expect(code, text).toBe(1)
    expect(text).toMatch(/the check same did not get the expected answer/)
    expect(judge(record).findings.slice(-5)).toMatchObject([
      { id: 'check-final-stays', passed: true },
      { id: 'check-up', passed: true, value: expect.stringContaining('while miner-1 ran') },
      { id: 'check-same', passed: false, output: expect.stringContaining('gave false') },
      { id: 'check-other', passed: true },
      { id: 'check-back', passed: true },
    ])
  })

  test('a repeated check that does not hold on the healthy chain ends the run before its faults', async () => {
    const never = { name: 'never', every: '1s', ...sh('echo $TRELLIS_ACCOUNT_0_PRIVATE_KEY; exit 1') }
    const { code, stderr } = await cli.run(
      'chaos',
      'run',
      fileOf([{ name: 'nap', duration: '1h', pause: {} }], [never]),
    )
    expect(stderr).toContain('the check never failed before any fault: (redacted)')
    expect(code).toBe(3)
  })

  test('a step that times out is inconclusive, and what depends on it does not run', async () => {
    const { code, text, record } = await run(
      fileOf(
        [
          { name: 'slow', run: sh('echo waiting; sleep 600', { timeout: '2s' }) },
          { name: 'crash', when: { after: 'slow' }, duration: '2s', kill: {} },
        ],
        [{ name: 'never', command: ['false'] }],
      ),
    )
    expect(code, text).toBe(2)
    expect(text).toMatch(/Inconclusive: the step slow was killed after its timeout of 2.* Output waiting /)
    expect(record.windows.map(({ fault }) => fault)).toEqual(['slow'])
    expect(record.commands).toMatchObject([{ name: 'slow', output: 'waiting' }])
  })

  test('a step alone repeats at an event, with the URLs of its node', async () => {
    const when = { event: 'signed' }
    const { code, text, record } = await run(
      fileOf([
        { name: 'ask', when, repeat: { times: 3 }, select: { pick: 'event-node' }, run: sh('echo $TRELLIS_NODE') },
      ]),
    )
    expect(code, text).toBe(0)
    expect(record.commands!.map(({ output }) => output)).toEqual(record.starts!.map(({ cause }) => cause!.node))
    expect(record.commands).toHaveLength(3)
  })

  test('an interrupt ends the step and the run', async () => {
    const started = cli.start([
      'chaos',
      'run',
      '-v',
      fileOf([{ name: 'long', run: sh('echo $$ > pid; exec sleep 600') }]),
    ])
    const pid = await vi.waitFor(() => /\d+(?=\n)/.exec(cli.read('pid'))![0], 90_000)
    started.child.kill('SIGINT')
    expect((await started.ended).stdout.replace(/\s+/g, ' ')).toContain(
      'the step long was killed, because the run was aborted',
    )
    expect(() => process.kill(Number(pid), 0)).toThrow('ESRCH')
  })

  test.each<[string[], string[], RegExp]>([
    [['no-such-program'], [], /check mine: no-such-program is not in PATH/],
    [['node', './missing.mjs'], [], /check mine: .*missing.mjs does not exist/],
    [['true'], ['--simulated', '--on', 'testnet.yaml'], /cannot run your steps and checks/],
  ])('the check %j with %j is refused before any fault', async (command, options, reason) => {
    const file = fileOf([{ name: 'nap', duration: '2s', pause: {} }], [{ name: 'mine', command }])
    expect(await callCommand(cli, 'chaos', 'run', file, ...options)).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(reason),
    })
  })
})
