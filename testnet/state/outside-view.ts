// Turns the state of testnets and experiments into the series of api/metrics/testnet.ts, for pods and for processes of
// one machine. Pure.
// These metrics are the *outside view*: what the operator or the testnet supervisor has *seen* of a whole testnet.

import type { TestnetMetrics } from '../../api/metrics/testnet.ts'
import type { Branch } from '../../api/observing/branch.ts'
import {
  presentWait,
  type TrafficSeries,
  trafficCounts,
  trafficRates,
  waitRanks,
  waitStages,
} from '../../api/results/traffic.ts'
import { branchByNode, branchNumber, chainsOf, FAR_APART_BLOCKS } from '../../chaos/model/chain/branches.ts'

interface SeenNode {
  readonly name: string
  readonly group: string
}

export interface SeenTestnet {
  readonly namespace: string
  readonly testnet: string
  /** All nodes of the spec that have joined, except twins, which follow no branch. */
  readonly nodes: readonly SeenNode[]
  readonly desired: number
  readonly ready: number
  readonly conditions: readonly { readonly type: string; readonly holds: boolean }[]
  /** The nodes that answered in the latest poll round, by the branch they follow. Undefined before the first round. */
  readonly heads: readonly Pick<Branch, 'name' | 'members' | 'isBehind'>[] | undefined
  /** The heights of these nodes. */
  readonly heights: readonly { readonly head: number; readonly finalized: number }[]
}

export interface SeenExperiment {
  readonly namespace: string
  readonly testnet: string
  readonly experiment: string
  readonly phase: string
  /** Number of faults in force. */
  readonly faults: number
  /** The latest end, milliseconds since the epoch; undefined before it is planned. */
  readonly endsAt: number | undefined
  readonly traffic?: TrafficSeries | undefined
}

/** Names of the gauges; the other series are counters. */
export type GaugeName = {
  [N in keyof TestnetMetrics]: TestnetMetrics[N]['type'] extends 'gauge' ? N : never
}[keyof TestnetMetrics]

export interface GaugeSample {
  readonly name: GaugeName
  readonly labels: Readonly<Record<string, string>>
  readonly value: number
}

/** Returns the samples. They lack heights while no node answers, and head groups before the first poll round. */
export function testnetSamples(seen: SeenTestnet): GaugeSample[] {
  const { namespace, testnet, nodes, desired, ready, conditions, heads, heights } = seen
  const sample = (name: GaugeName, value: number, more: Readonly<Record<string, string>> = {}): GaugeSample => ({
    name,
    labels: { namespace, testnet, ...more },
    value,
  })
  const lowest = least(heights.map(({ head }) => head))
  const highest = -least(heights.map(({ head }) => -head))
  const branchSamples = (branches: NonNullable<typeof heads>): GaugeSample[] => {
    const branchOf = branchByNode(branches)
    // If one side of a partition halts, it only falls behind, and no second branch appears. Heads that are far apart
    // therefore count as two groups, so that the alert still fires.
    const fewest = highest - lowest >= FAR_APART_BLOCKS ? 2 : 0
    return [
      sample('trellis_testnet_head_groups', Math.max(fewest, chainsOf(branches).length)),
      ...nodes.map(({ name: node, group }) => {
        const branch = branchOf.get(node)
        return sample('trellis_testnet_node_branch', branch ? branchNumber(branch.name) : 0, { group, node })
      }),
    ]
  }
  const extremes =
    heights.length === 0
      ? []
      : [
          sample('trellis_testnet_head_height', lowest, { bound: 'min' }),
          sample('trellis_testnet_head_height', highest, { bound: 'max' }),
          sample('trellis_testnet_finalized_height', least(heights.map(({ finalized }) => finalized))),
        ]
  return [
    sample('trellis_testnet_nodes', desired, { state: 'desired' }),
    sample('trellis_testnet_nodes', ready, { state: 'ready' }),
    ...conditions.map(({ type, holds }) => sample('trellis_testnet_condition', Number(holds), { condition: type })),
    ...(heads ? branchSamples(heads) : []),
    ...extremes,
  ]
}

/** Returns the samples of an experiment that is not over: its phase, its faults in force, its end and its workload. */
export function experimentSamples({
  namespace,
  testnet,
  experiment,
  phase,
  faults,
  endsAt,
  traffic,
}: SeenExperiment): GaugeSample[] {
  const labels = { namespace, testnet, experiment }
  return [
    { name: 'trellis_experiment_active', labels: { ...labels, phase }, value: 1 },
    { name: 'trellis_experiment_faults_active', labels, value: faults },
    ...(endsAt === undefined
      ? []
      : [{ name: 'trellis_experiment_end_timestamp_seconds', labels, value: endsAt / 1_000 } as const]),
    ...(traffic ? trafficSamples(traffic, labels) : []),
  ]
}

function* trafficSamples(traffic: TrafficSeries, labels: GaugeSample['labels']): Generator<GaugeSample> {
  for (const state of trafficCounts) {
    const value = trafficRates(traffic, state).at(-1) ?? 0
    yield { name: 'trellis_experiment_transaction_rate', labels: { ...labels, state }, value }
  }
  const name = 'trellis_experiment_transaction_wait_seconds'
  for (const until of waitStages)
    for (const percentile of waitRanks) {
      const wait = presentWait(traffic, until, percentile)
      if (wait) yield { name, labels: { ...labels, until, percentile }, value: wait.ms / 1_000 }
    }
}

const least = (values: readonly number[]): number =>
  values.reduce((low, value) => Math.min(low, value), Number.POSITIVE_INFINITY)
