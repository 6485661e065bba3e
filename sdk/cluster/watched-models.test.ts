import { describe, expect, test } from 'vitest'
import type { NodeView, TestnetView } from '../../api/cluster/read-api.ts'
import type { NodeEvent } from '../../api/observing/observation.ts'
import { names, picture } from '../../test/fixtures/watched-testnet.ts'
import { clusterExperiment } from './experiments/watched-experiment.ts'
import { HeardBlocks, MAX_HEARD_BLOCKS } from './feeds/heard-blocks.ts'
import { frameOf, nothingStreamed, type StreamedTestnet, withFrame } from './feeds/streamed-testnet.ts'

describe('the stream of a testnet', () => {
  const view = (name: string, height: number) => ({ name, height }) as NodeView
  const received = (frames: readonly (readonly [string, unknown])[]): StreamedTestnet =>
    frames.reduce<StreamedTestnet>((streamed, [kind, value]) => {
      const frame = frameOf(kind, JSON.stringify(value))
      return frame ? withFrame(streamed, frame) : streamed
    }, nothingStreamed)
  const whole = ['nodes', [view('boot-0', 1), view('miner-0', 1)]] as const

  test('first all nodes, then changes, in the order of the first message', () => {
    const testnet = { name: 'net', namespace: 'n' } as TestnetView
    const streamed = received([['testnet', testnet], whole, ['nodes', [view('boot-0', 2), view('miner-1', 2)]]])
    expect(streamed.testnet).toEqual(testnet)
    expect([...streamed.nodes.values()]).toEqual([view('boot-0', 2), view('miner-0', 1), view('miner-1', 2)])
  })
  test('deleted nodes, and a deleted testnet', () => {
    expect([...received([whole, ['gone', ['boot-0']]]).nodes.keys()]).toEqual(['miner-0'])
    expect(received([whole, ['deleted', {}]])).toEqual(nothingStreamed)
  })
  test.each([
    ['later', '{}'],
    ['nodes', '{}'],
    ['nodes', '[{'],
    ['gone', '3'],
    ['node', '{"node":"boot-0","at":1,"kind":"faults"}'],
  ])('ignores %s %s', (kind, data) => expect(frameOf(kind, data)).toBeUndefined())
  test('an event of a node', () => {
    const event: NodeEvent = { at: 1, kind: 'faults', id: 'cut', change: 'applied' }
    expect(frameOf('node', JSON.stringify({ ...event, node: 'boot-0' }))).toEqual({
      kind: 'node',
      node: 'boot-0',
      event,
    })
  })
})

describe('blocks announced by events', () => {
  const block = (hash: string, parent: string, height: number): NodeEvent => ({
    kind: 'block',
    at: 1_000 * height + 40,
    hash,
    parent,
    height,
    producer: 'p',
    delayMs: 40,
    transactions: 2,
    from: 'self',
  })

  test('forked chains share the blocks below the fork', () => {
    const heard = new HeardBlocks()
    for (const [hash, parent, height] of [
      ['a', 'genesis', 1],
      ['b', 'a', 2],
      ['c', 'a', 2],
      ['d', 'c', 3],
    ] as const)
      heard.hear(block(hash, parent, height))
    const chains = heard.chains([{ hash: 'd' }, { hash: 'b' }], 1)
    expect(chains.map(({ hash, heads }) => `${hash} ${heads.join('')}`)).toEqual(['d d', 'b b', 'c d', 'a db'])
    expect(chains.at(-1)).toMatchObject({ timestamp: 1_000, finalized: true, transactions: 2 })
    expect(chains[0]!.finalized).toBe(false)
    expect(heard.chains([{ hash: 'unheard' }], null)).toEqual([])
  })
  test('the oldest are forgotten', () => {
    const heard = new HeardBlocks()
    for (let height = 1; height <= MAX_HEARD_BLOCKS + 1; height++)
      heard.hear(block(`h${height}`, `h${height - 1}`, height))
    expect(heard.chains([{ hash: 'h1' }], null)).toEqual([])
    expect(heard.chains([{ hash: 'h2' }], null)).toHaveLength(1)
  })
})

describe('an experiment in a cluster', () => {
  const begun = Date.parse('2026-01-01T00:01:00Z')
  const spec = { testnet: 'net', faults: [{ name: 'cut', duration: '10s', partition: { shape: 'halves' } }] }
  const metadata = { name: 'cut', namespace: 'n', creationTimestamp: '2026-01-01T00:00:00Z' }
  const plan = {
    seed: 's',
    endsBy: '2026-01-01T00:03:00Z',
    timetable: ['cut: partition on 4 nodes, from 0s until 10s'],
  }
  const nodes = ['a', 'b', 'c', 'd'].map(name => ({ name, group: 'g', role: 'miner' as const, region: 'r' }))

  test('before the operator has answered', () =>
    expect(clusterExperiment({ metadata, spec }, nodes)).toMatchObject({
      phase: 'Pending',
      over: false,
      faults: [],
      timeline: [{ text: 'created' }],
    }))
  test('an active fault has its end and sides, and the timeline lists what follows', () => {
    const status = {
      phase: 'Injecting' as const,
      message: 'waiting for the end of the last fault',
      startedAt: new Date(begun).toISOString(),
      plan,
      faults: [
        { name: 'cut', state: 'active' as const, dueAt: '2026-01-01T00:01:10Z', targets: 4, injected: 4, recovered: 0 },
      ],
    }
    const shown = clusterExperiment({ metadata, spec, status }, nodes)
    expect(shown.faults[0]!.members!.map(({ length }) => length)).toEqual(shown.faults[0]!.sides)
    expect(shown.faults).toMatchObject([
      { name: 'cut', state: 'active', until: begun + 10_000, targets: 4, sides: [2, 2] },
    ])
    expect(shown.timeline.map(({ at, text }) => [at - begun, text])).toEqual([
      [-60_000, 'created'],
      [0, 'the faults begin'],
      [0, 'cut begins'],
      [10_000, 'cut ends'],
    ])
    // Without its nodes the sides are unknown.
    expect(clusterExperiment({ metadata, spec, status }, []).faults).toMatchObject([{ targets: 4, sides: [] }])
  })
  test('an aborted one has its verdict, and no later entries in its timeline', () => {
    const status = {
      phase: 'Aborted' as const,
      startedAt: new Date(begun).toISOString(),
      endedAt: new Date(begun + 3_000).toISOString(),
      plan,
      verdict: ['aborted: by you'],
    }
    const shown = clusterExperiment({ metadata, spec, status }, nodes)
    expect(shown).toMatchObject({ over: true, verdict: ['aborted: by you'] })
    expect(shown.timeline.map(({ text }) => text)).toEqual(['created', 'the faults begin', 'cut begins', 'Aborted'])
  })
})

test('a fault of a run on several testnets has sides only among the nodes of the one that it hits', () => {
  const fault = { name: 'cut', duration: '5s', select: { testnet: 'hub' }, partition: { shape: 'halves' } }
  const stored: Parameters<typeof clusterExperiment>[0] = {
    metadata: { name: 'run' },
    spec: { testnet: 'zone', faults: [fault] },
    status: {
      phase: 'Injecting',
      plan: { seed: '1', endsBy: '', timetable: [] },
      faults: [{ name: 'cut', testnet: 'hub', state: 'active', targets: 4, injected: 4, recovered: 0 }],
    },
  }
  const seenFrom = (testnet: string) => clusterExperiment(stored, picture([names(4)]).nodes, testnet).faults
  expect(seenFrom('hub')).toMatchObject([{ testnet: 'hub', targets: 4, sides: [2, 2] }])
  expect(seenFrom('zone')).toMatchObject([{ testnet: 'hub', targets: 4, sides: [] }])
})
