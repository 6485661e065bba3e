import { describe, expect, test } from 'vitest'
import type { NodeStatus } from '../../api/observing/observation.ts'
import type { NodeRecord } from '../state/record.ts'
import { seenTestnet } from './outside-view.ts'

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
