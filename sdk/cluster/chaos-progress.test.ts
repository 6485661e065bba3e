import { expect, test } from 'vitest'
import type { ExperimentStatus } from '../../api/status.ts'
import { type ChaosExperiment, experimentSchema } from '../../chaos/experiment/schema.ts'
import { progressOf, targetsOf } from './chaos-progress.ts'

const experiment: ChaosExperiment = experimentSchema.parse({
  apiVersion: 'trellis.dev/v1alpha1',
  kind: 'ChaosExperiment',
  metadata: { name: 'cut' },
  spec: {
    testnet: 'net',
    faults: [
      { name: 'halves', duration: '20s', partition: { shape: 'halves' } },
      { name: 'slow', at: '5s', duration: '10s', select: { names: ['a'] }, latency: { delay: '1s' } },
    ],
  },
})
const targets = targetsOf(
  experiment,
  'cut',
  ['a', 'b', 'c', 'd'].map(name => ({ name, group: 'm', role: 'miner', region: 'r' })),
)
const START = Date.parse('2026-01-01T00:00:00Z')
const plan: ExperimentStatus['plan'] = {
  seed: 'cut',
  endsBy: '2026-01-01T00:10:00Z',
  faults: [
    { name: 'halves', action: 'partition', targets: 4, at: '0s', until: '20s' },
    { name: 'slow', action: 'latency', targets: 1, at: '5s', until: '15s' },
  ],
}
const faultStatus = (name: string, injected: number, recovered: number) => ({
  name,
  targets: name === 'halves' ? 4 : 1,
  injected,
  recovered,
})
const injecting: ExperimentStatus = {
  phase: 'Injecting',
  reason: 'FaultsInForce',
  message: 'waiting for the end of the last fault',
  startedAt: new Date(START).toISOString(),
  plan,
}

test.each<[string, ExperimentStatus, number, object]>([
  ['nothing before a runner reports', { phase: 'Pending', plan }, 0, {}],
  [
    'active and later faults',
    { ...injecting, faults: [faultStatus('halves', 4, 0), faultStatus('slow', 0, 0)] },
    2_000,
    {
      phase: 'inject',
      message: 'the end of the last fault',
      until: START + 20_000,
      faults: [
        {
          name: 'halves',
          state: 'active',
          until: START + 20_000,
          sides: [
            ['a', 'c'],
            ['b', 'd'],
          ],
        },
        { name: 'slow', state: 'waiting', until: START + 5_000, targets: ['a'], sides: [] },
      ],
    },
  ],
  [
    'a fault that is due but not active yet',
    { ...injecting, faults: [faultStatus('halves', 0, 0)] },
    6_000,
    { faults: [{ state: 'injecting' }, { state: 'injecting' }] },
  ],
  [
    'a fault that is being lifted, and one that has ended',
    { ...injecting, faults: [faultStatus('halves', 4, 0), faultStatus('slow', 1, 1)] },
    20_500,
    { faults: [{ state: 'lifting' }, { state: 'over' }] },
  ],
  [
    'healing after a fault that failed',
    {
      ...injecting,
      phase: 'Healing',
      reason: 'WaitingForOneHead',
      faults: [faultStatus('halves', 4, 4), faultStatus('slow', 0, 0)],
    },
    21_000,
    { phase: 'heal', until: START + 50_000, faults: [{ state: 'over' }, { state: 'failed' }] },
  ],
])('%s', (_what, status, after, expected) => {
  const progress = progressOf(status, targets, undefined, 30_000, START + after)
  if (Object.keys(expected).length === 0) expect(progress).toBeUndefined()
  else expect(progress).toMatchObject(expected)
})
