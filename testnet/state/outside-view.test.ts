import { describe, expect, test } from 'vitest'
import { trunk } from '../../test/fixtures/api/branch.ts'
import { experimentSamples, type GaugeSample, type SeenTestnet, testnetSamples } from './outside-view.ts'

const seen = (more: Partial<SeenTestnet> = {}): SeenTestnet => ({
  namespace: 'local',
  testnet: 'net',
  nodes: ['a', 'b', 'c', 'd'].map(name => ({ name, group: 'full' })),
  desired: 4,
  ready: 4,
  conditions: [
    { type: 'Ready', holds: true },
    { type: 'Converged', holds: false },
  ],
  heads: [trunk('h', 12, ['a', 'b', 'c', 'd'])],
  heights: [
    { head: 12, finalized: 8 },
    { head: 10, finalized: 4 },
  ],
  ...more,
})

const values = (samples: readonly GaugeSample[], name: string): Record<string, number> =>
  Object.fromEntries(
    samples
      .filter(sample => sample.name === name)
      .map(({ labels: { namespace: _, testnet: __, ...rest }, value }) => [Object.values(rest).join(' '), value]),
  )

describe('a testnet', () => {
  test('has its counts, conditions and heights', () => {
    const samples = testnetSamples(seen())
    expect(samples.every(({ labels }) => labels.namespace === 'local' && labels.testnet === 'net')).toBe(true)
    expect(values(samples, 'trellis_testnet_nodes')).toEqual({ desired: 4, ready: 4 })
    expect(values(samples, 'trellis_testnet_condition')).toEqual({ Ready: 1, Converged: 0 })
    expect(values(samples, 'trellis_testnet_head_height')).toEqual({ min: 10, max: 12 })
    expect(values(samples, 'trellis_testnet_finalized_height')).toEqual({ '': 4 })
    expect(values(samples, 'trellis_testnet_head_groups')).toEqual({ '': 1 })
  })

  test('has the name of each branch as a number, and counts only chains', () => {
    const heads = [
      { name: '3fa2', members: ['a'], isBehind: false },
      { name: '~91c0', members: ['b'], isBehind: false },
      { name: 'trunk', members: ['c'], isBehind: true },
    ]
    const samples = testnetSamples(seen({ heads }))
    const numbers = { 'full a': 0x3fa2, 'full b': 0x91c0, 'full c': 1, 'full d': 0 }
    expect(values(samples, 'trellis_testnet_node_branch')).toEqual(numbers)
    expect(values(samples, 'trellis_testnet_head_groups')).toEqual({ '': 2 })
  })

  test.each([
    [73, 1],
    [74, 2],
  ])('on one branch with heads at 10 and %i has %i head groups', (head, groups) => {
    const heights = [10, head].map(head => ({ head, finalized: head }))
    expect(values(testnetSamples(seen({ heights })), 'trellis_testnet_head_groups')).toEqual({ '': groups })
  })

  test('has no head groups before the first poll round', () => {
    const samples = testnetSamples(seen({ heads: undefined, heights: [] }))
    expect(values(samples, 'trellis_testnet_head_groups')).toEqual({})
    expect(values(samples, 'trellis_testnet_node_branch')).toEqual({})
    expect(values(samples, 'trellis_testnet_nodes')).toEqual({ desired: 4, ready: 4 })
  })

  test('without answers has no heights', () => {
    const samples = testnetSamples(seen({ heads: [], heights: [] }))
    expect(values(samples, 'trellis_testnet_head_height')).toEqual({})
    expect(values(samples, 'trellis_testnet_finalized_height')).toEqual({})
  })
})

test('an experiment has its end when that is planned', () => {
  const experiment = { namespace: 'team', testnet: 'net', experiment: 'cut', phase: 'Injecting', faults: 2 }
  const labels = { namespace: 'team', testnet: 'net', experiment: 'cut' }
  expect(experimentSamples({ ...experiment, endsAt: 1_500 })).toEqual([
    { name: 'trellis_experiment_active', labels: { ...labels, phase: 'Injecting' }, value: 1 },
    { name: 'trellis_experiment_faults_active', labels, value: 2 },
    { name: 'trellis_experiment_end_timestamp_seconds', labels, value: 1.5 },
  ])
  expect(experimentSamples({ ...experiment, endsAt: undefined })).toHaveLength(2)
})
