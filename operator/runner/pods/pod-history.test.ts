import { expect, test } from 'vitest'
import { SUPERVISOR_STOPPING } from '../../../api/cluster/pod-supervisor.ts'
import { MACHINE_SHORT, MEMORY_EXIT_CODES } from '../../../api/control/out-of-memory.ts'
import { OWN_IMAGE_ANNOTATION } from '../../build/names.ts'
import type { Pod } from '../../runtime/resource.ts'
import type { ContainerStatus } from '../../testnet/observing/pods.ts'
import { PodHistory } from './pod-history.ts'

const time = (seconds: number): string => new Date(seconds * 1_000).toISOString()
const running = (containerID: string, more: Partial<ContainerStatus> = {}) => ({
  containerID,
  state: { running: { startedAt: time(0) } },
  ...more,
})
const ended = (containerID: string, exitCode: number, more = {}) => ({
  terminated: { containerID, exitCode, reason: 'Error', ...more },
})
const waiting = (reason: string, more = {}) => ({ state: { waiting: { reason } }, ...more })

function pod(container: Partial<ContainerStatus>, { image = 'own', uid = 'p1', metadata = {}, status = {} } = {}): Pod {
  const annotations: Record<string, string> = image === 'own' ? {} : { [OWN_IMAGE_ANNOTATION]: 'own' }
  return {
    metadata: { name: 't-m-0', uid, annotations, ...metadata },
    spec: { containers: [{ name: 'node', image }], nodeName: 'machine-1' },
    status: {
      containerStatuses: [{ name: 'node', image, imageID: '', ready: true, restartCount: 0, ...container }],
      ...status,
    },
  }
}

type Step = Pod | undefined | ((history: PodHistory, now: number) => unknown)

/** Begins with a pod that runs, and makes a step every second. */
function after(steps: readonly Step[], memoryLimit?: string) {
  const history = new PodHistory({ memoryLimits: new Map([['m-0', memoryLimit]]) })
  for (const [second, step] of [pod(running('a')), ...steps].entries())
    if (typeof step === 'function') step(history, second * 1_000)
    else history.see('m-0', step, second * 1_000)
  const interruptions = history.interruptions.map(({ from, to, takes, isRequested, reasons }) =>
    [
      `${from / 1_000}-${to === null ? '' : to / 1_000}`,
      isRequested && 'requested',
      takes,
      ...reasons.map(it => it.reason),
    ]
      .filter(Boolean)
      .join(' '),
  )
  return [...interruptions, ...history.exits.map(({ reason }) => reason)]
}

const going = { deletionTimestamp: time(1) }
const disruption = { conditions: [{ type: 'DisruptionTarget', status: 'True', reason: 'EvictionByEvictionAPI' }] }
const notReady = {
  conditions: [
    { type: 'Ready', status: 'False' },
    { type: 'ContainersReady', status: 'True' },
  ],
}
const stopped = {
  reason: 'Completed',
  message: JSON.stringify({ time: time(1), level: 'info', msg: SUPERVISOR_STOPPING }),
}
const next = { uid: 'p2' }
const other = { image: 'other' }

test.each<[string, Step[], string[]]>([
  [
    'an eviction',
    [
      pod(running('a'), { metadata: going, status: disruption }),
      undefined,
      pod(waiting('ContainerCreating'), next),
      pod(running('b'), next),
    ],
    ['1-4 pod EvictionByEvictionAPI ContainerCreating'],
  ],
  ['a deletion that the watch has missed', [pod(running('b'), next)], ['1-1 pod Deleted']],
  [
    'a deletion by a fault',
    [
      (history, now) => history.expectDeletion('m-0', now),
      pod(running('a')),
      pod(running('a'), { metadata: going }),
      pod(running('b'), next),
    ],
    ['1-4 requested pod Deleted'],
  ],
  [
    "a kill under the chart's limit of the memory",
    [
      pod(waiting('CrashLoopBackOff', { lastState: ended('a', 137, { reason: 'OOMKilled' }) })),
      pod(running('b', { lastState: ended('a', 137) })),
    ],
    ['1-2 process OOMKilled CrashLoopBackOff'],
  ],
  [
    'a failed probe',
    [
      (history, now) => history.explain('m-0', 'Killing', 'failed liveness probe', now),
      pod(running('b', { lastState: ended('a', 0, stopped) })),
    ],
    ['1-2 process Killing Completed'],
  ],
  [
    'a stop of a container that was still starting',
    [pod(running('b', { lastState: ended('a', 143) }))],
    ['1-1 process Error'],
  ],
  ['a lost machine', [pod(running('a'), { status: notReady })], ['1- NodeNotReady']],
  [
    'a pod that the runner cannot reach for a while',
    [
      (history, at) => history.reached('m-0', 'p1', { at, problem: 'no answer' }),
      pod(running('a')),
      (history, at) => history.reached('m-0', 'p1', { at }),
    ],
    ['1-3 Unreachable'],
  ],
  [
    'another image that is pulled first',
    [
      pod(running('a'), other),
      pod(waiting('ErrImagePull', { lastState: ended('a', 0, stopped) }), other),
      pod(running('b', { lastState: ended('a', 0, stopped) }), other),
    ],
    ['1-3 requested process ImageChanged ErrImagePull'],
  ],
  [
    'another image that has ended twice when it is first seen',
    [
      pod(running('a'), other),
      pod(
        { containerID: 'c', state: ended('c', 1, { message: 'again' }), lastState: ended('b', 1, { message: 'no' }) },
        other,
      ),
    ],
    ['1-2 requested process ImageChanged', 'ended with exit code 1: no', 'ended with exit code 1: again'],
  ],
  [
    'a wait for DNS once, and one that ends with its pod',
    [
      history => history.waitedForAddresses('m-0', { from: 1_000, to: null, nodes: 'm-1' }),
      history => history.waitedForAddresses('m-0', { from: 1_000, to: 2_000, nodes: 'm-1' }),
      history => history.waitedForAddresses('m-0', { from: 3_000, to: null, nodes: 'm-1' }),
      undefined,
    ],
    ['1-2 requested DNS', '3-4 requested DNS', '4- pod Deleted'],
  ],
])('records %s', (_, steps, expected) => expect(after(steps)).toEqual(expected))

test.each([
  [{ emptyDir: {} }, 'lost'],
  [{ persistentVolumeClaim: { claimName: 'data-t-m-0' } }, 'kept'],
])('when a pod with %j goes, its data is %s', (volume, data) => {
  const history = new PodHistory()
  const first = pod(running('a'))
  history.see('m-0', { ...first, spec: { ...first.spec!, volumes: [{ name: 'data', ...volume }] } }, 0)
  history.see('m-0', undefined, 1)
  expect(history.interruptions).toMatchObject([{ takes: 'pod', data }])
})

const crashed = 'ran out of memory under its limit of 1Gi'
const interrupted = '1-1 process OOMKilled'

test.each([
  ['of the whole container', ended('a', 137, { reason: 'OOMKilled' }), crashed],
  ['of the client alone', ended('a', MEMORY_EXIT_CODES.atLimit), crashed],
  ['of the container on a full machine', ended('a', 137, { reason: 'OOMKilled', message: MACHINE_SHORT }), interrupted],
  ['of the client on a full machine', ended('a', MEMORY_EXIT_CODES.machineShort, { reason: 'OOMKilled' }), interrupted],
])("with the Testnet's own limit, it records a kill for memory %s", (_, lastState, expected) => {
  expect(after([pod(running('b', { lastState }))], '1Gi')).toEqual([expected])
})
