import { describe, expect, test } from 'vitest'
import type { Condition } from '../../api/cluster/conditions.ts'
import type { ExperimentStatus } from '../../api/cluster/status.ts'
import { experiment, iso, planOfOne, T0, testnet, written } from '../../test/fixtures/operator/chaos-worlds.ts'
import type { StoredTestnet } from '../testnet/world.ts'
import { experimentProgress } from './progress.ts'

const SECOND = 1_000
const schedule = { schedule: { cron: '30 3 * * *' } }

test.each<[object, ExperimentStatus['phase'], string]>([
  [{}, 'Pending', 'Reconciling'],
  [{}, 'Injecting', 'Reconciling'],
  [{}, 'Passed', 'Done'],
  [{}, 'Failed', 'Stalled'],
  [{}, 'Inconclusive', 'Stalled'],
  [{}, 'Aborted', 'Stalled'],
  [{ repeat: 3 }, 'Healing', 'Reconciling'],
  [schedule, 'Pending', 'Done'],
  [schedule, 'Injecting', 'Done'],
  [schedule, 'Aborted', 'Done'],
  [schedule, 'Inconclusive', 'Stalled'],
])('an experiment with %j in phase %s is %s', (spec, phase, state) => {
  expect(experimentProgress(experiment('a', { spec }), { phase }).state).toBe(state)
})

test.each([
  ['suspended', { ...schedule, suspend: true }, 'Ready True'],
  ['invalid', { schedule: { cron: '30 3 * * *', timeZone: 'Nowhere/Land' } }, 'Stalled True'],
])('the last condition of a schedule that is %s', (_name, spec, expected) => {
  const last = planOfOne(T0, 'a', { experiments: [experiment('a', { spec })] }).status?.conditions?.at(-1)
  expect(`${last?.type} ${last?.status}`).toBe(expected)
})

describe('an experiment that is applied with its testnet', () => {
  const condition = (type: string, status: Condition['status'], reason: string, second = 0): Condition => ({
    type,
    status,
    reason,
    message: 'm',
    observedGeneration: 1,
    lastTransitionTime: iso(T0 + second * SECOND),
  })
  const having = (...conditions: Condition[]): StoredTestnet => ({ ...testnet(), status: { conditions } })
  const starting = having(condition('Provisioned', 'False', 'Starting'))
  const stalled = having(condition('Stalled', 'True', 'ImagePull'))
  /** Its reason after it has seen the testnet at each of these seconds. */
  const reasonAfter = (spec: object, ...moments: [second: number, StoredTestnet][]) =>
    moments.reduce(
      (a, [second, storedTestnet]) => {
        const plan = planOfOne(T0 + second * SECOND, 'a', { experiments: [a], storedTestnet })
        return plan.status ? written(plan) : a
      },
      experiment('a', { spec }),
    ).status?.reason

  test('waits for up to an hour while the nodes start', () => {
    expect(reasonAfter({}, [0, starting], [3_599, starting])).toBe('TestnetNotReady')
    expect(reasonAfter({}, [0, starting], [3_600, starting])).toBe('NoSteadyState')
  })

  test('counts steadyState.within from when they have started', () => {
    const started = having(condition('Provisioned', 'True', 'AllReady', 600))
    expect(reasonAfter({}, [0, starting], [659, started])).toBe('TestnetNotReady')
    expect(reasonAfter({}, [0, starting], [660, started])).toBe('NoSteadyState')
  })

  test('does not wait that long for a suspended testnet', () => {
    const suspended = {
      ...having(condition('Provisioned', 'False', 'Suspended')),
      spec: testnet({}, { suspend: true }).spec,
    }
    expect(reasonAfter({}, [0, suspended], [60, suspended])).toBe('NoSteadyState')
  })

  test('ends when the testnet stalls, unless its spec has changed since', () => {
    expect(reasonAfter({}, [0, stalled])).toBe('TestnetStalled')
    expect(reasonAfter({}, [0, { ...stalled, metadata: { ...stalled.metadata, generation: 2 } }])).toBe(
      'TestnetNotReady',
    )
  })

  test('neither runs on another version of it nor ends because of one', () => {
    const version = (of: StoredTestnet, value: string) => ({
      ...of,
      metadata: { ...of.metadata, annotations: { 'trellis.dev/version': value } },
    })
    const spec = { testnetVersion: 'new' }
    expect(reasonAfter(spec, [0, version(testnet(), 'old')])).toBe('TestnetNotFound')
    expect(reasonAfter(spec, [0, version(stalled, 'old')])).toBe('TestnetNotFound')
    expect(reasonAfter(spec, [0, version(testnet(), 'new')])).toBe('RunnerStarting')
  })
})
