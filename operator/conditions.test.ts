// The conditions of a testnet mean the same for processes of one machine and for pods.
import { expect, test } from 'vitest'
import { testnetConditions as names } from '../api/cluster/conditions.ts'
import type { NodeStatus } from '../api/observing/observation.ts'
import { localConditions } from '../testnet/state/convergence.ts'
import { answersOf } from './testnet/observing/answers.ts'
import { assessConditions } from './testnet/reporting/testnet-conditions.ts'

const NOW = Date.parse('2026-06-01T12:00:00Z')
const chainTerms = { blockIntervalMs: 1_000, checkpointInterval: 2 }

interface NodeCase {
  /** One letter a block from genesis on; undefined when the node does not answer. */
  readonly chain?: string
  readonly finalized?: number
  readonly peers?: number
  readonly headAgeMs?: number
  readonly storeFailure?: string
}

function statusOf(name: string, of: NodeCase): NodeStatus | undefined {
  const { chain, finalized = 1, peers = 2, headAgeMs = 500, storeFailure } = of
  if (chain === undefined) return undefined
  const recent = Array.from({ length: chain.length }, (_, back) => ({
    hash: chain.slice(0, chain.length - back),
    height: chain.length - 1 - back,
  }))
  return {
    name,
    now: NOW,
    head: { ...recent[0], timestamp: NOW - headAgeMs },
    recent,
    finalized: { hash: 'a', height: finalized },
    peers: { inbound: peers, outbound: 0 },
    storeFailure,
  } as unknown as NodeStatus
}

const nodes = (cases: readonly NodeCase[]) =>
  cases.map((one, index) => ({ name: `m-${index}`, status: statusOf(`m-${index}`, one) }))

function onOneMachine(cases: readonly NodeCase[]): string[] {
  const observation = { at: NOW, nodes: new Map(nodes(cases).map(({ name, status }) => [name, status ?? null])) }
  return localConditions(observation, chainTerms).map(({ name, holds }) => `${name} ${holds}`)
}

/** With pods as their readiness probe makes them: ready when the node answers and can store data. */
function inCluster(cases: readonly NodeCase[]): string[] {
  const all = nodes(cases)
  const waiting = all.filter(({ status }) => !status || status.storeFailure).map(({ name }) => name)
  const found = assessConditions({
    provision: {
      suspended: false,
      withoutStorage: [],
      blocked: undefined,
      causes: [],
      rollout: undefined,
      pods: all.length,
      desired: all.length,
      ready: all.length - waiting.length,
      waiting,
      remark: '',
    },
    answers: answersOf(
      all.map(({ name }) => name),
      { latest: new Map(all.map(({ name, status }) => [name, { at: NOW, status }])), earlier: new Map() },
      chainTerms.blockIntervalMs,
      NOW,
    ),
    terms: chainTerms,
    previous: [],
    generation: 1,
    now: NOW,
  })
  return found.map(({ type, status }) => `${type} ${status === 'True'}`)
}

const well = { chain: 'abcd' }
test.each<[string, NodeCase[], string[]]>([
  ['healthy', [well, well], []],
  [
    'starting, at the genesis block',
    [
      { chain: 'a', finalized: 0 },
      { chain: 'a', finalized: 0 },
    ],
    ['Converged', 'Finalizing', 'Ready'],
  ],
  ['with a silent node', [well, {}], ['Provisioned', 'Connected', 'Converged', 'Ready']],
  ['without any answer', [{}, {}], ['Provisioned', 'Connected', 'Converged', 'Finalizing', 'Ready']],
  ['with a full disk', [well, { ...well, storeFailure: 'the disk is full' }], ['Provisioned', 'Ready']],
  ['with a node without peers', [well, { ...well, peers: 0 }], ['Connected', 'Converged', 'Ready']],
  ['with a fork at the tip', [well, { chain: 'abcx' }], []],
  ['that is partitioned', [{ chain: 'abcde' }, { chain: 'abxyz' }], ['Converged', 'Ready']],
  ['with a node far behind', [{ chain: 'abcdefg' }, { chain: 'ab' }], ['Converged', 'Ready']],
  ['that waits for a block', [{ ...well, headAgeMs: 29_000 }], []],
  ['without a new block for too long', [{ ...well, headAgeMs: 31_000 }], ['Converged', 'Ready']],
  ['that does not finalize', [{ chain: 'abcdefghi' }], ['Finalizing', 'Ready']],
])('a testnet %s has the same conditions on one machine and in a cluster', (_, cases, missing) => {
  const expected = names.map(name => `${name} ${!missing.includes(name)}`)
  expect(onOneMachine(cases)).toEqual(expected)
  expect(inCluster(cases)).toEqual(expected)
})
