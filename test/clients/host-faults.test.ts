// What the faults of a host and of a process do to a real client of an ordinary user. No test here waits for a verdict.
// process/native-disk.test.ts and process/native-clock.test.ts test the tracer itself.
// @module-tag full
// @module-tag judging
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { findNativeTracer } from '../../foundation/programs/native-program.ts'
import { commandLine, realNodes, testnetYaml } from '../local/command-line.ts'
import { experimentFile, faultOn, injectFaults } from './experiment.ts'
import { ordinaryUser } from './ordinary-user.ts'
import { clientYaml, copyProgram, hasClient, hasNamespaces, skipped } from './testnet.ts'

const tracer = findNativeTracer()
const canRun =
  ('program' in tracer || skipped(tracer.problem)) && (await hasClient('cometbft')) && (await hasNamespaces())

describe.skipIf(!canRun)('four validators of CometBFT', () => {
  const cli = ordinaryUser()
  beforeAll(() => {
    const groups = `    - { name: a, role: miner, count: 4, client: { command: ${copyProgram(cli, 'cometbft')} } }`
    // With the gap accepted, the tracer attaches to clients that already run.
    const testnet = clientYaml('cometbft', 'net', groups, {}).replace(
      'chain: {',
      'chain: { promises: { acceptGaps: [durability] },',
    )
    // An idle client may need less than a CPU limit.
    return cli.up(`${testnet}  load: { rate: 20 }\n`)
  })
  afterAll(() => cli.remove())

  test('get a clock that is behind through a restart, a CPU limit that a pause interrupts, and a slow disk', async () => {
    const { record, effect } = await injectFaults(
      cli,
      faultOn('a-0', 'behind', { duration: '12s', clock: { behind: '20s' } }),
      faultOn('a-0', 'again', { at: '3s', duration: '1s', restart: {} }),
      faultOn('a-1', 'slow', { duration: '12s', cpu: { limit: '10m' } }),
      faultOn('a-1', 'frozen', { at: '5s', duration: '2s', pause: {} }),
      faultOn('a-2', 'disk', { disk: { delay: '20ms' } }),
    )
    const evidence = effect.evidence.join('\n')
    expect(evidence).toMatch(/a-0: [1-9]\d* timestamps? of its own showed the skewed time/)
    expect(evidence).toMatch(/a-1: stopped for \S+ m?s, ran for \d+ ms/)
    expect(record.windows.find(({ fault }) => fault === 'disk')!.machines![0]!.delayedCalls).toBeGreaterThan(0)
  })

  test('are held at a call to the disk and at a line of the log, in a start too', async () => {
    const at = (node: string, when: object) => ({ duration: '1s', when: { ...when, nodes: { names: [node] } } })
    const { record, effect } = await injectFaults(
      cli,
      faultOn('a-0', 'power', { ...at('a-0', { event: 'disk', call: 'sync', file: '*/wal' }), powerLoss: {} }),
      faultOn('a-1', 'crash', { at: '1s', duration: '500ms', kill: {} }),
      faultOn('a-1', 'again', { ...at('a-1', { event: 'disk', call: 'rename', during: 'start' }), kill: {} }),
      faultOn('a-3', 'other', { ...at('a-2', { event: 'log', line: 'ommitted state' }), pause: {} }),
    )
    expect(Object.fromEntries(record.starts!.map(({ fault, cause }) => [fault, cause?.heldAt]))).toEqual({
      power: 'before sync of data/cs.wal/wal',
      again: expect.stringMatching(/^before rename of data\/\w+\.db\/CURRENT during its start$/),
      other: 'at a line with "ommitted state" in its log',
    })
    // It has written to the file since its last sync.
    expect(record.windows.find(({ fault }) => fault === 'power')!.hits![0]!.lost!.bytes).toBeGreaterThan(0)
    expect(effect.passed, effect.value).toBe(true)
  })

  test('lose their next proposer', async () => {
    const { record } = await injectFaults(cli, {
      name: 'proposer',
      when: { event: 'signed' },
      duration: '1s',
      select: { pick: 'next-proposer' },
      kill: {},
    })
    const { cause, picked } = record.starts!.find(({ fault }) => fault === 'proposer')!
    expect(picked!.height).toBeGreaterThan(cause!.height!)
  })

  test('are hit in a later round once slow links have failed the first', async () => {
    const { record } = await injectFaults(
      cli,
      { name: 'slow', at: '3s', duration: '25s', latency: { delay: '2s' } },
      faultOn('a-1', 'late', { when: { event: 'later-round', within: '30s' }, duration: '1s', pause: {} }),
    )
    const { cause, failure } = record.starts!.find(({ fault }) => fault === 'late')!
    expect(cause?.at, failure).toBeGreaterThan(record.windows.find(({ fault }) => fault === 'slow')!.injectedAt!)
  })
})

const unwatched = testnetYaml('net', { miner: 1 }, '{ blockInterval: 500ms, finality: { checkpointInterval: 4 } }')
const watched = unwatched.replace('spec:\n', 'spec:\n  chaos: { watchWrites: true }\n')

test('a power loss is refused if the node has once run without the watch, which only the node knows', async () => {
  const cli = commandLine(realNodes)
  onTestFinished(() => cli.remove())
  await cli.up(unwatched)
  await cli.run('down', 'net', '--keep-data')
  await cli.up(watched)
  const file = experimentFile(cli, { faults: [faultOn('miner-0', 'power', { powerLoss: {} })] })
  expect(await cli.run('plan', file)).toMatchObject({ code: 0 })
  expect(await cli.run('chaos', 'run', file)).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('delete the testnet with its data'),
  })
})

test('without the tracer a testnet runs, and these faults are refused with the fix', async () => {
  const cli = commandLine({ ...realNodes, TRELLIS_NATIVE_PROGRAM: 'no-such-program' })
  onTestFinished(() => cli.remove())
  await cli.up(watched)
  const file = experimentFile(cli, { faults: [faultOn('miner-0', 'power', { powerLoss: {} })] })
  // With a tracer for the command, it is the node that refuses.
  for (const run of [
    cli.run('plan', file),
    cli.start(['chaos', 'run', file], { TRELLIS_NATIVE_PROGRAM: undefined }).ended,
  ]) {
    const { code, stdout, stderr } = await run
    expect([code, (stdout + stderr).replace(/\s+/g, ' ')]).toEqual([
      3,
      expect.stringContaining('install Trellis again'),
    ])
  }
})
