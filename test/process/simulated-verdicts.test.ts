// Verdicts on our own node in virtual time.
// @module-tag full
// @module-tag untimed

import { describe, expect, test } from 'vitest'
import type { Verdict } from '../../api/results/verdict.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { experimentYaml } from '../local/command-line.ts'
import { findingIn, linesOfFinding } from '../support/findings.ts'
import { passingRun, simulate } from '../support/simulated-run.ts'

describe('runs that the judge once got wrong', () => {
  const document = (kind: string, spec: string): string =>
    `apiVersion: trellis.dev/v1alpha1\nkind: ${kind}\nmetadata: { name: small }\nspec: { ${spec} }\n`
  const testnet = (groups: string, checkpointInterval = 4, links = ''): string =>
    `chain: { blockInterval: 1s, finality: { checkpointInterval: ${checkpointInterval} } }, groups: [${groups}],
    network: { stack: websocket, topology: { shape: full }, ${links} }`
  const four = '{ name: miner, role: miner, count: 4 }'

  const verdictOf = async (experiment: string, on: string): Promise<Verdict> =>
    (await simulate(document('ChaosExperiment', `testnet: small, ${experiment}`), document('Testnet', on))).verdict

  test('a chain that all nodes lose fails, although no block was final', async () => {
    const wipe =
      'steadyState: { finalizing: false }, faults: [{ name: wipe, at: 15s, duration: 3s, kill: { wipe: true } }]'
    expect(await verdictOf(wipe, testnet(four, 64))).toMatchObject({
      result: 'failed',
      cause: { finding: 'durability', kind: 'proof' },
      reason: expect.stringMatching(/^every node lost \d\d blocks, from height 1 to/),
    })
  })

  test('a crash of all nodes loses nothing', async () => {
    const verdict = await verdictOf('faults: [{ name: crash, at: 5s, duration: 3s, kill: {} }]', testnet(four))
    expect(verdict.result, verdict.reason).toBe('passed')
    expect(verdict.findings.find(({ id }) => id === 'durability')).toMatchObject({ passed: true })
  })

  test('a dead node does not delay the start of the heal', async () => {
    const groups = `{ name: near, role: miner, count: 2 }, { name: far, role: miner, count: 2 }, { name: spare, role: full }`
    const faults = `faults: [
    { name: cut, duration: 30s, partition: { shape: groups, groups: [[near, spare], [far]] } },
    { name: gone, at: 5s, select: { groups: [spare] }, kill: {} }], heal: { within: 1s }`
    expect(await verdictOf(faults, testnet(groups, 4, 'links: [{ delay: 200ms }]'))).toMatchObject({
      result: 'failed',
      cause: { finding: 'healed', kind: 'promise' },
      reason: expect.stringMatching(/healed (only )?[1-9]\.\d s after the last fault/),
    })
  })

  test('limits on pauses, finality and transactions are read from the file', async () => {
    const limits = `limits: [
    { figure: longestPause, during: faults, atMost: 1ms }, { figure: finalityLag, during: faults, atMost: 1 },
    { figure: transactionRate, during: faults, atLeast: 900 },
    { figure: medianInclusion, during: faults, atMost: 1ms }, { figure: p99Inclusion, during: faults, atMost: 1ms }]`
    const verdict = await verdictOf(
      `faults: [{ name: slow, duration: 20s, latency: { delay: 50ms } }], ${limits}`,
      testnet(four),
    )
    expect(verdict.cause).toEqual({ finding: 'limits', kind: 'promise' })
    expect(verdict.reason).toMatch(/^a limit was broken during the faults: longest pause[^;]*$/)
    expect(linesOfFinding(findingIn(verdict, 'limits'))).toMatch(
      /longest pause: .*finality lag: .*transactions a second: .*median time to inclusion: .*p99 time/s,
    )
  })
})

describe('overlapping faults', () => {
  const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  network: { stack: websocket, topology: { shape: full } }
  groups: [{ name: miner, role: miner, count: 4 }]
`
  const experiment = (faults: readonly string[]) => `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: overlap }
spec:
  testnet: small
  faults: [${faults.map((fault, index) => `{ name: f${index}, ${fault} }`).join(', ')}]
`

  test.each<[string, string[]]>([
    [
      'no block crosses a cut when all nodes are killed and restarted during it',
      [
        'duration: 12s, partition: { shape: halves }',
        'at: 3s, duration: 2s, kill: {}',
        'at: 9s, duration: 1s, restart: {}',
      ],
    ],
    [
      'a cut took effect even if all nodes that counted its bytes are killed',
      ['duration: 4s, partition: { shape: halves }', 'at: 3s, duration: 3s, kill: {}'],
    ],
    [
      'a cut took effect when an earlier one had left it only dials to block',
      ['duration: 9s, partition: { shape: halves }', 'at: 8s, duration: 4s, partition: { shape: halves }'],
    ],
  ])('%s', async (_, faults) => {
    await passingRun(experiment(faults), testnet)
  })

  test('the runner does not wait for transactions that were lost with their node', async () => {
    // A miner could put them into a block of its own, and keep that.
    const withFullNode = testnet.replace('count: 4 }', 'count: 4 }, { name: full, role: full }')
    const select = 'select: { names: [full-0] }'
    const faults = [
      `duration: 10s, ${select}, partition: { shape: isolate }`,
      `at: 8s, duration: 3s, ${select}, kill: {}`,
    ]
    const { verdict } = await passingRun(experiment(faults), withFullNode)
    expect(findingIn(verdict, 'transactions').value).toContain('with a node that a fault stopped')
    // It would observe for 64 s.
    expect(verdict.phases.at(-1)!.ms).toBeLessThan(25_000)
  })
})

describe('clocks', () => {
  const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: small }
spec:
  network: { stack: websocket }
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  groups: [{ name: boot, role: bootstrap }, { name: miner, role: miner, count: 4 }]
`
  const fault = '{ name: fast, duration: 5s, select: { names: [miner-1] }, clock: { ahead: 1500ms } }'

  test('a clock fault takes effect and is gone afterwards', async () => {
    const { verdict, record } = await passingRun(experimentYaml('small', fault), testnet)
    expect(findingIn(verdict, 'effect')).toMatchObject({ passed: true, value: 'clocks of miner-1 were 1.5 s ahead' })
    const last = record.samples.filter(({ node, status }) => node === 'miner-1' && status).slice(-8)
    expect(last).toHaveLength(8)
    for (const { at, status } of last) expect(Math.abs(status!.clock! - at)).toBeLessThan(10)
  })
})

describe('reorgs of a given depth', () => {
  const testnetWith = (network = 'stack: websocket', weights = [60, 40]): string => `apiVersion: trellis.dev/v1alpha1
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
    ['of twenty blocks', 20, testnetWith()],
    ['while the other side finalizes', 12, testnetWith(undefined, [80, 20])],
    ['in a DAG', 6, testnetWith('stack: kademlia')],
  ])('a reorg %s', async (_, depth, testnet) => {
    const { record } = await passingRun(fork(`reorg: { depth: ${depth} }`), testnet)
    expect([depthsAt(record, 'watched-0'), depthsAt(record, 'watched-1')]).toEqual([[depth], [depth]])
  })

  test('the heavier producer loses against a branch that has more work, although its blocks came slowly', async () => {
    const { record } = await passingRun(fork('reorg: { depth: 30 }', 'main'), testnetWith(undefined, [65, 35]))
    expect(depthsAt(record, 'main-0')).toEqual([30])
  })

  test('more repetitions than a node holds faults', async () => {
    const fields = 'reorg: { depth: 2, newBlocks: 4 }, duration: 20s, repeat: { every: 21s, times: 18 }'
    const { record } = await passingRun(fork(fields), testnetWith())
    expect(depthsAt(record, 'watched-0')).toEqual(Array(18).fill(2))
    expect(record.windows.map(({ reorg }) => reorg!.won!.height - reorg!.fork.height)).toEqual(Array(18).fill(4))
  })

  test('a reorg that finds the network split is not injected, and the heal of the split is still judged', async () => {
    const faults = [
      '{ name: cut, duration: 40s, select: { groups: [side] }, partition: { shape: isolate } }',
      '{ name: fork, at: 10s, duration: 10s, select: { groups: [watched] }, reorg: { depth: 1 } }',
    ]
    const { verdict } = await simulate(experimentYaml('small', faults.join('\n    - ')), testnetWith())
    expect(verdict).toMatchObject({
      result: 'inconclusive',
      findings: expect.arrayContaining([
        expect.objectContaining({ id: 'effect', cause: 'no-effect' }),
        expect.objectContaining({ id: 'healed', passed: true }),
      ]),
    })
    expect(linesOfFinding(findingIn(verdict, 'effect'))).toContain('fork: the nodes did not agree on a block')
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
      passed ??= (await passingRun(fork('reorg: { depth: 6 }'), testnetWith())).record
      const record = structuredClone(passed)
      change(record)
      expect(judge(record)).toMatchObject({ result: 'inconclusive', reason: expect.stringContaining(reason) })
    })
  })
})
