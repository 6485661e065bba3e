import { expect, test } from 'vitest'
import type { TestnetStatus } from '../../api/cluster/status.ts'
import type { StoredTestnet } from '../testnet/world.ts'
import { changesSince } from './testnet-changes.ts'

const begun = { names: ['boot-0', 'miner-0', 'miner-1'], generation: 1 }
const stored = (generation: number, miners: number, more = {}) =>
  ({
    metadata: { name: 'net', generation },
    spec: {
      groups: [
        { name: 'boot', role: 'bootstrap' },
        { name: 'miner', role: 'miner', count: miners },
      ],
      ...more,
    },
  }) as unknown as StoredTestnet
const provisioned = (observedGeneration: number, reason: string): TestnetStatus => ({
  conditions: [
    { type: 'Provisioned', status: 'False', reason, message: '', lastTransitionTime: '', observedGeneration },
  ],
})

test.each([
  ['nothing', stored(1, 2), []],
  ['scaled up', stored(2, 4), ['miner-2 joined', 'miner-3 joined']],
  ['scaled down', stored(2, 1), ['miner-1 removed']],
  ['suspended', stored(2, 2, { suspend: true }), ['net suspended']],
  ['another setting', stored(2, 2, { load: { rate: 1 } }), ['net reconfigured']],
  ['made wrong', stored(2, 0), ['net reconfigured']],
  ['scaled up, which waits', { ...stored(2, 4), status: provisioned(2, 'ExperimentRunning') }, []],
  ['scaled up, not seen by the operator yet', { ...stored(2, 4), status: provisioned(1, 'AllReady') }, []],
  ['scaled up and carried out', { ...stored(2, 3), status: provisioned(2, 'Starting') }, ['miner-2 joined']],
])('%s', (_, now, expected) =>
  expect(changesSince(begun, now).map(({ node, change }) => `${node} ${change}`)).toEqual(expected),
)
