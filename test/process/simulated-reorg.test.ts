// Reorgs of a given depth on our own node, in virtual time.
// @module-tag full
// @module-tag untimed
import { afterAll, describe, expect, test } from 'vitest'
import type { RunRecord } from '../../chaos/record.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { commandLine, experimentYaml } from '../local/command-line.ts'
import { passingRun } from '../support/simulated-run.ts'

const testnetWith = (network = '', weights = [60, 40]): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  network: { ${network} }
  groups:
    - { name: boot, role: bootstrap }
    - { name: main, role: miner, weight: ${weights[0]} }
    - { name: side, role: miner, weight: ${weights[1]} }
    - { name: watched, role: full, count: 2 }
`
const cli = commandLine()
afterAll(() => cli.remove())

const fork = (fields: string, group = 'watched'): string =>
  experimentYaml('small', `{ name: fork, select: { groups: [${group}] }, ${fields} }`)
/** The depths of the node's reorgs that took the losing branches from it. */
const depthsAt = ({ events, windows }: RunRecord, name: string): number[] =>
  events.flatMap(({ node, event }) =>
    node === name && event.kind === 'reorg' && windows.some(({ reorg }) => reorg?.lost?.hash === event.from.hash)
      ? event.depth
      : [],
  )

test.each([
  ['of one block', 1, testnetWith()],
  ['of forty blocks', 40, testnetWith()],
  ['while the other side finalizes', 12, testnetWith('', [80, 20])],
  ['in a DAG', 6, testnetWith('stack: kademlia')],
])('a reorg %s', async (_, depth, testnet) => {
  const { record } = await passingRun(cli, fork(`reorg: { depth: ${depth} }`), testnet)
  expect([depthsAt(record, 'watched-0'), depthsAt(record, 'watched-1')]).toEqual([[depth], [depth]])
})

test('the heavier producer loses against a branch that has more work, although its blocks came slowly', async () => {
  const { record } = await passingRun(cli, fork('reorg: { depth: 30 }', 'main'), testnetWith('', [65, 35]))
  expect(depthsAt(record, 'main-0')).toEqual([30])
})

test('more repetitions than a node holds faults', async () => {
  const fields = 'reorg: { depth: 2, newBlocks: 4 }, duration: 20s, repeat: { every: 21s, times: 18 }'
  const { record } = await passingRun(cli, fork(fields), testnetWith())
  expect(depthsAt(record, 'watched-0')).toEqual(Array(18).fill(2))
  expect(record.windows.map(({ reorg }) => reorg!.won!.height - reorg!.fork.height)).toEqual(Array(18).fill(4))
})

test.each([
  ['reorg: { depth: 6, newBlocks: 6 }', 'watched', testnetWith(), 'must be more than `depth`'],
  ['reorg: { depth: 6 }', 'main', testnetWith('', [80, 20]), 'have the quorum'],
  ['reorg: { depth: 6 }', 'main, side', testnetWith(), 'each side needs a producer'],
  ['reorg: { depth: 6 }', 'boot, main, side, watched', testnetWith(), 'selects every node'],
  ['reorg: { depth: 6 }, duration: 10s', 'watched', testnetWith(), 'take about 7.5 s'],
])('%s at %s is refused', async (fields, group, testnet, reason) => {
  const files = [cli.file('refused.yaml', fork(fields, group)), '--on', cli.file('net.yaml', testnet)]
  const { code, stdout, stderr } = await cli.run('chaos', 'run', ...files, '--simulated')
  expect([code === 0, stdout + stderr]).toEqual([false, expect.stringContaining(reason)])
})

test('a reorg that finds the network split is not injected, and the heal of the split is still judged', async () => {
  const faults = [
    '{ name: cut, duration: 40s, select: { groups: [side] }, partition: { shape: isolate } }',
    '{ name: fork, at: 10s, duration: 10s, select: { groups: [watched] }, reorg: { depth: 1 } }',
  ]
  const files = [
    cli.file('split.yaml', experimentYaml('small', faults.join('\n    - '))),
    '--on',
    cli.file('net.yaml', testnetWith()),
  ]
  const { stdout } = await cli.run('chaos', 'run', ...files, '--simulated', '-o', 'json')
  expect(JSON.parse(stdout)).toMatchObject({
    result: 'inconclusive',
    reason: expect.stringContaining('fork: the nodes did not agree on a block'),
    findings: expect.arrayContaining([
      expect.objectContaining({ id: 'effect', figures: { waitedInVain: 1 } }),
      expect.objectContaining({ id: 'end', passed: true }),
    ]),
  })
})

describe('the effect', () => {
  let passed: RunRecord | undefined
  test.each<[string, string, (record: RunRecord) => void]>([
    ['branches that were not complete', 'were not complete', ({ windows }) => delete windows[0]!.reorg!.won],
    ['a branch that was too long', 'the branches had 7 blocks', ({ windows }) => windows[0]!.reorg!.fork.height--],
    [
      'another depth',
      'watched-0 gave up 5 blocks, not 6',
      ({ events }) => {
        for (const { event } of events) if (event.kind === 'reorg') Object.assign(event, { depth: 5 })
      },
    ],
    [
      'no report',
      'watched-0 reported no reorg',
      record => {
        record.events = record.events.filter(({ event }) => event.kind !== 'reorg')
      },
    ],
  ])('is not shown by %s', async (_, reason, change) => {
    passed ??= (await passingRun(cli, fork('reorg: { depth: 6 }'), testnetWith())).record
    const record = structuredClone(passed)
    change(record)
    expect(judge(record)).toMatchObject({ result: 'inconclusive', reason: expect.stringContaining(reason) })
  })
})
