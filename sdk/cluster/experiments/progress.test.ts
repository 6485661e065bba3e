import { expect, test } from 'vitest'
import type { ExperimentStatus } from '../../../api/cluster/status.ts'
import { type ChaosExperiment, experimentSchema } from '../../../chaos/experiment/schema.ts'
import { progressOf, targetsOf } from './progress.ts'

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
const DUE = '2026-01-01T00:00:20.000Z'

test('there is no progress before a runner reports', () => {
  expect(progressOf({ phase: 'Pending' }, targets, undefined)).toBeUndefined()
})

test('the faults have the states that the runner reports, and the nodes that follow from the seed', () => {
  const status: ExperimentStatus = {
    phase: 'Injecting',
    message: 'waiting for the end of the last fault',
    dueAt: DUE,
    faults: [
      { name: 'halves', state: 'active', dueAt: DUE, targets: 4, injected: 4, recovered: 0 },
      { name: 'slow', state: 'waiting', targets: 1, injected: 0, recovered: 0 },
    ],
  }
  expect(progressOf(status, targets, undefined)).toMatchObject({
    phase: 'inject',
    message: 'the end of the last fault',
    until: Date.parse(DUE),
    faults: [
      {
        name: 'halves',
        state: 'active',
        until: Date.parse(DUE),
        sides: [
          ['a', 'c'],
          ['b', 'd'],
        ],
      },
      { name: 'slow', state: 'waiting', until: null, targets: ['a'], sides: [] },
    ],
  })
})
