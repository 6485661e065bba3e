import { expect, test } from 'vitest'
import { commandTag } from '../../foundation/text/command-line.ts'
import type { Pod } from '../../operator/runtime/resource.ts'
import { type Deployment, type OperatorObjects, operatorState } from './operator-start.ts'

const created = '2026-01-01T00:00:00Z'
const now = Date.parse(created) + 10_000

const deployment = (status: Deployment['status'] = {}): Deployment => ({
  metadata: { name: 'trellis-operator', namespace: 'trellis-system', generation: 2 },
  spec: { replicas: 1, selector: {}, template: {} },
  status: { observedGeneration: 2, replicas: 1, updatedReplicas: 1, availableReplicas: 1, ...status },
})

/** The operator's pod with a container in this state. */
const pod = (container: object, status: object = {}): Pod => ({
  metadata: { name: 'trellis-operator-1', creationTimestamp: created },
  spec: { containers: [{ name: 'operator', image: 'trellis-operator:0.1.0' }] },
  status: {
    phase: 'Pending',
    containerStatuses: [{ name: 'operator', image: '', imageID: '', ready: false, restartCount: 0, ...container }],
    ...status,
  },
})
const waiting = (reason: string, message?: string) => ({ state: { waiting: { reason, message } } })
const stateOf = (objects: Partial<OperatorObjects>) =>
  operatorState(
    { deployment: deployment({ availableReplicas: 0 }), pods: [], warnings: [], ...objects },
    now,
    commandTag('kubectl', ['--context', 'my lab']),
  )

test('is ready when all pods are available', () => {
  expect(stateOf({ deployment: deployment() })).toEqual({ isReady: true })
})

test.each<[string, Partial<OperatorObjects>]>([
  ['there is no Deployment yet', { deployment: undefined }],
  ['the Deployment has just changed', { deployment: deployment({ observedGeneration: 1 }) }],
  ['a pod of the last version still runs', { deployment: deployment({ replicas: 2 }) }],
  ['the container is being created', { pods: [pod(waiting('ContainerCreating'))] }],
  [
    'a new pod starts beside one that failed',
    {
      pods: [
        { ...pod(waiting('ImagePullBackOff')), metadata: { name: 'old', creationTimestamp: '2025-12-31T23:00:00Z' } },
        pod(waiting('ContainerCreating')),
      ],
    },
  ],
])('is not ready when %s', (_when, objects) => expect(stateOf(objects)).toEqual({ isReady: false }))

test.each<[string, Partial<OperatorObjects>, RegExp, RegExp]>([
  [
    'an image that cannot be pulled',
    { pods: [pod(waiting('ErrImagePull', 'not found'))] },
    /^pod trellis-operator-1: container operator: image trellis-operator:0.1.0 cannot be pulled: not found$/,
    /into every machine.*--registry/,
  ],
  [
    'a container that crashes',
    { pods: [pod({ ...waiting('CrashLoopBackOff'), restartCount: 1, lastState: { terminated: { exitCode: 3 } } })] },
    /ends with exit code 3/,
    /^see `kubectl -n trellis-system logs trellis-operator-1 --context 'my lab'`$/,
  ],
  [
    'a pod that no machine can run',
    { pods: [pod({}, { conditions: [{ type: 'PodScheduled', status: 'False', message: 'Insufficient memory' }] })] },
    /Insufficient memory/,
    /add machines/,
  ],
  [
    'a pod that a quota refuses',
    {
      deployment: deployment({
        availableReplicas: 0,
        conditions: [{ type: 'ReplicaFailure', status: 'True', message: 'exceeded quota: small' }],
      }),
    },
    /^its pod is refused: exceeded quota: small$/,
    /./,
  ],
])('explains %s', (_cause, objects, what, fix) => {
  expect(stateOf(objects)).toEqual({
    isReady: false,
    problem: { what: expect.stringMatching(what), fix: expect.stringMatching(fix) },
  })
})
