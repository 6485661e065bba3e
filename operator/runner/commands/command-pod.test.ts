import { expect, test } from 'vitest'
import type { Pod } from '../../runtime/resource.ts'
import { commandPodState } from './command-pod.ts'

const podWith = (state: object, status: object = {}, metadata: object = {}) =>
  ({
    metadata: { name: 'p', ...metadata },
    status: { podIP: '10.0.0.1', containerStatuses: [{ name: 'command', state }], ...status },
  }) as Pod
const ended = (reason: string, exitCode: number) => ({ terminated: { reason, exitCode } })
const installer = (state: object) => ({ initContainerStatuses: [{ name: 'install-server', state }] })
const lost = (why: string) => ({ is: 'lost', reason: `its pod has ended: ${why}` })
const evicted = { conditions: [{ type: 'DisruptionTarget', status: 'True', reason: 'EvictionByEvictionAPI' }] }

test.each<[Pod, object]>([
  [podWith({}), { is: 'waiting', reason: 'its pod is pending' }],
  [podWith({ waiting: { reason: 'ErrImagePull' } }), { is: 'waiting', reason: 'ErrImagePull' }],
  [podWith({ waiting: { reason: 'ImagePullBackOff' } }), { is: 'lost', reason: 'ImagePullBackOff' }],
  [podWith({}, installer({ running: {} })), { is: 'waiting', reason: 'its pod is pending' }],
  [podWith({}, installer(ended('Error', 1))), lost('Error')],
  [podWith({ running: {} }, installer(ended('Completed', 0))), { is: 'running' }],
  [podWith(ended('OOMKilled', 1)), lost('OOMKilled')],
  [podWith({ running: {} }, evicted), lost('EvictionByEvictionAPI')],
  [podWith(ended('Error', 1), { reason: 'Evicted' }), lost('Evicted')],
  [podWith({ running: {} }, {}, { deletionTimestamp: 'now' }), { is: 'lost', reason: 'its pod was deleted' }],
])('tells why a pod cannot run commands: %#', (pod, state) => {
  expect(commandPodState(pod)).toEqual(state)
})
