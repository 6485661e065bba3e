import { describe, expect, test } from 'vitest'
import type { NodeStatus } from '../api/observation.ts'
import type { StoredProgress } from './experiment-progress.ts'
import { localOutcomeOf, seenExperiment, seenTestnet } from './outside-view.ts'
import type { NodeRecord } from './record.ts'

/** `side`: makes the node follow a separate chain. */
const status = (name: string, height: number, side = ''): NodeStatus => {
  const hash = (at: number) => `${at > 5 ? side : ''}h${at}`
  return {
    name,
    now: 1_000,
    head: { hash: hash(height), height, timestamp: 500 },
    finalized: { hash: 'h4', height: 4 },
    recent: Array.from({ length: height }, (_, back) => ({ hash: hash(height - back), height: height - back })),
    peers: { inbound: 1, outbound: 1 },
  } as unknown as NodeStatus
}
const round = (at: number, ...nodes: [string, NodeStatus | null][]) => ({ at, nodes: new Map(nodes) })
const record = (states: Readonly<Record<string, NodeRecord['state']>>) => ({
  name: 'net',
  chain: { blockIntervalMs: 1_000, checkpointInterval: 4 },
  nodes: Object.entries(states).map(([name, state]) => ({ name, group: 'full', state }) as unknown as NodeRecord),
})
const holding = (seen: ReturnType<typeof seenTestnet>): string[] =>
  seen.conditions.filter(({ holds }) => holds).map(({ type }) => type)

describe('a testnet of this machine', () => {
  test('that is healthy has the same conditions as in a cluster', () => {
    const now = round(1_000, ['a', status('a', 10)], ['b', status('b', 10)])
    const seen = seenTestnet(record({ a: 'ready', b: 'ready' }), now)
    expect(seen).toMatchObject({ namespace: 'local', testnet: 'net', desired: 2, ready: 2 })
    expect(holding(seen)).toEqual(['Provisioned', 'Connected', 'Converged', 'Finalizing', 'Ready'])
  })

  test('that is partitioned has two heads and is not Converged', () => {
    const now = round(1_000, ['a', status('a', 10, 'x')], ['b', status('b', 9, 'y')])
    const seen = seenTestnet(record({ a: 'ready', b: 'ready' }), now)
    expect(seen.heads?.map(({ members }) => members)).toEqual([['a'], ['b']])
    expect(holding(seen)).toEqual(['Provisioned', 'Connected', 'Finalizing'])
  })

  test('does not report a dormant twin as a node without a branch', () => {
    const net = record({ a: 'ready', twin: 'ready' })
    Object.assign(net.nodes[1]!, { role: 'twin' })
    const seen = seenTestnet(net, round(1_000, ['a', status('a', 10)]))
    expect(seen).toMatchObject({ nodes: [{ name: 'a' }], desired: 1, ready: 1 })
  })

  test('with a silent node is not Provisioned', () => {
    const seen = seenTestnet(record({ a: 'ready', b: 'paused' }), round(1, ['a', status('a', 10)], ['b', null]))
    expect(seen).toMatchObject({ desired: 2, ready: 1, heights: [{ head: 10, finalized: 4 }] })
    expect(holding(seen)).not.toContain('Provisioned')
  })
})

describe('an experiment on it', () => {
  const fault = (state: string) => ({ name: state, state, until: null, targets: 2, sides: [], members: [] })
  const reported = (more: Partial<StoredProgress> = {}): StoredProgress => ({
    experiment: 'cut',
    pid: 7,
    startedAt: 1,
    fidelity: 'userspace',
    phase: 'inject',
    message: '',
    until: null,
    endsBy: 5_000,
    faults: [fault('waiting'), fault('active'), fault('lifting'), fault('over')],
    verdict: null,
    outcome: null,
    timeline: [],
    ...more,
  })
  const running = { experiment: 'cut', pid: 7 }
  const over = {
    verdict: [] as string[],
    outcome: { verdict: 'passed', healMs: 1_200 },
  } satisfies Partial<StoredProgress>

  test('is shown while it runs', () => {
    const of = { namespace: 'local', testnet: 'net', experiment: 'cut' }
    expect(seenExperiment('net', running, reported())).toEqual({ ...of, phase: 'Injecting', faults: 2, endsAt: 5_000 })
    // The stored progress belongs to an earlier run.
    const pending = { ...of, phase: 'Pending', faults: 0, endsAt: undefined }
    expect(seenExperiment('net', running, reported({ pid: 6 }))).toEqual(pending)
    expect(seenExperiment('net', running, undefined)).toEqual(pending)
    expect(seenExperiment('net', running, reported(over))).toBeUndefined()
    expect(seenExperiment('net', undefined, reported())).toBeUndefined()
  })

  test('has an outcome when it is over', () => {
    const of = { namespace: 'local', testnet: 'net' }
    expect(localOutcomeOf('net', reported(), running)).toBeUndefined()
    expect(localOutcomeOf('net', reported(over), running)).toEqual({ ...of, verdict: 'passed', healMs: 1_200 })
    expect(localOutcomeOf('net', reported(), undefined)).toEqual({ ...of, verdict: 'inconclusive', healMs: undefined })
  })
})
