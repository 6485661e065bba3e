import { expect, test } from 'vitest'
import type { Pod } from '../runtime/resource.ts'
import { commandStateOf } from './command-pod.ts'

const podWith = (state: object, status: object = {}, metadata: object = {}) =>
  ({
    metadata: { name: 'p', ...metadata },
    status: { containerStatuses: [{ name: 'command', state }], ...status },
  }) as Pod
const ended = (reason: string, exitCode: number) => ({ terminated: { reason, exitCode } })
const evicted = { conditions: [{ type: 'DisruptionTarget', status: 'True', reason: 'EvictionByEvictionAPI' }] }

test.each<[Pod, object]>([
  [podWith({}), { is: 'waiting', reason: 'its pod is pending' }],
  [podWith({ waiting: { reason: 'ErrImagePull' } }), { is: 'waiting', reason: 'ErrImagePull' }],
  [podWith({ waiting: { reason: 'ImagePullBackOff' } }), { is: 'stuck', reason: 'ImagePullBackOff' }],
  [podWith(ended('StartError', 128)), { is: 'stuck', reason: 'StartError' }],
  [podWith({ running: {} }), { is: 'running' }],
  [podWith(ended('Completed', 0)), { is: 'over', exitCode: 0 }],
  [podWith(ended('Error', 1)), { is: 'over', exitCode: 1 }],
  [podWith(ended('OOMKilled', 1)), { is: 'over', problem: 'was ended: OOMKilled' }],
  [podWith(ended('Error', 1), evicted), { is: 'over', problem: 'lost its pod: EvictionByEvictionAPI' }],
  [podWith(ended('Error', 1), { reason: 'Evicted' }), { is: 'over', problem: 'lost its pod: Evicted' }],
  [
    podWith(ended('Completed', 0), {}, { deletionTimestamp: 'now' }),
    { is: 'over', problem: 'lost its pod: it was deleted' },
  ],
])('only a command that ends by itself has an exit code: %#', (pod, state) => {
  expect(commandStateOf(pod)).toEqual(state)
})
