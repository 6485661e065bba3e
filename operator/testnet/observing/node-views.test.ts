import { expect, test } from 'vitest'
import { explainTrouble } from '../../../runtime/supervisor/trouble.ts'
import { FakeCluster } from '../../../test/fixtures/operator/cluster.ts'
import type { Pod } from '../../runtime/resource.ts'
import { causesOf } from '../reporting/causes.ts'

const spec = (more: object = {}) => ({
  groups: [
    { name: 'b', role: 'bootstrap' },
    { name: 'm', role: 'miner', count: 3 },
  ],
  ...more,
})
const views = (cluster: FakeCluster) => cluster.planner.nodeViews(cluster.world(), cluster.now)

test('a view combines the state of the pod and the status of the node', () => {
  const cluster = new FakeCluster(spec())
  expect(views(cluster).map(({ name, state }) => `${name} ${state}`)).toEqual([
    'b-0 pending',
    'm-0 pending',
    'm-1 pending',
    'm-2 pending',
  ])
  cluster.settle()
  const [, first] = views(cluster)
  expect(first).toMatchObject({
    name: 'm-0',
    role: 'miner',
    group: 'm',
    state: 'ready',
    height: cluster.height,
    head: `a${cluster.height}`,
    inbound: 2,
    restarts: 0,
    url: 'http://10.0.0.1:17402',
    pod: 't-m-0',
    machine: 'machine-1',
    reason: '',
  })
  expect(first?.peerId).toMatch(/^12D3KooW/)
})

test.each<{ name: string; change: (pod: Pod) => Pod; state: string; reason: RegExp }>([
  {
    name: 'crashes',
    change: pod => inState(pod, { waiting: { reason: 'CrashLoopBackOff' } }, { terminated: { exitCode: 3 } }),
    state: 'waiting',
    reason: /^CrashLoop: ends with exit code 3/,
  },
  {
    name: 'has no image',
    change: pod => inState(pod, { waiting: { reason: 'ErrImagePull', message: 'no such image' } }),
    state: 'failed',
    reason: /^ImagePull: image .* cannot be pulled: no such image/,
  },
  { name: 'starts', change: pod => inState(pod, { running: {} }), state: 'starting', reason: /^$/ },
  {
    name: 'is terminating',
    change: pod => ({ ...pod, metadata: { ...pod.metadata, deletionTimestamp: '2026-06-01T00:00:00Z' } }),
    state: 'stopped',
    reason: /^$/,
  },
])('a node whose pod $name is $state', ({ change, state, reason }) => {
  const cluster = new FakeCluster(spec())
  cluster.settle()
  cluster.pods.set('t-m-1', change(cluster.pods.get('t-m-1')!))
  const view = views(cluster).find(({ name }) => name === 'm-1')
  expect([view?.state, view?.reason]).toEqual([state, expect.stringMatching(reason)])
})

test('a node that cannot store data is not ready, and has the reason', () => {
  const cluster = new FakeCluster(spec())
  cluster.settle()
  cluster.pods.set('t-m-1', inState(cluster.pods.get('t-m-1')!, { running: {} }))
  const world = cluster.world()
  const answer = world.rounds.latest.get('m-1')!
  const diskless = { ...answer, status: { ...answer.status!, storeFailure: 'the disk is full' } }
  const rounds = { ...world.rounds, latest: new Map([...world.rounds.latest, ['m-1', diskless]]) }
  const view = cluster.planner.nodeViews({ ...world, rounds }, cluster.now).find(({ name }) => name === 'm-1')
  expect([view?.state, view?.reason]).toEqual(['starting', 'the disk is full'])
})

test('a node whose client does not work is unable, and the condition says why', () => {
  const cluster = new FakeCluster(spec())
  cluster.settle()
  cluster.pods.set('t-m-1', inState(cluster.pods.get('t-m-1')!, { running: {} }))
  const before = cluster.world()
  const answer = before.rounds.latest.get('m-1')!
  const broken = { ...answer, status: { ...answer.status!, testnet: 't', name: 'm-1', problem: 'consensus failure' } }
  const world = { ...before, rounds: { ...before.rounds, latest: new Map([...before.rounds.latest, ['m-1', broken]]) } }
  const view = cluster.planner.nodeViews(world, cluster.now).find(({ name }) => name === 'm-1')
  expect(view).toMatchObject({ state: 'unable', reason: expect.stringContaining('does not work: consensus failure') })
  expect(causesOf(world, cluster.now)).toMatchObject([{ reason: 'NotWorking', pods: 1 }])
})

test('a running node that does not answer is silent, one that was not polled ready, a suspended one stopped', () => {
  const cluster = new FakeCluster(spec())
  cluster.settle()
  const latest = new Map([['b-0', { at: cluster.now, status: undefined, error: 'no answer within 2 s' }]])
  const world = { ...cluster.world(), rounds: { latest, earlier: new Map() } }
  const [first, second] = cluster.planner.nodeViews(world, cluster.now)
  expect([first?.state, first?.reason, first?.height]).toEqual(['silent', 'no answer within 2 s', null])
  expect([second?.state, second?.reason, second?.height]).toEqual(['ready', '', null])
  cluster.edit(spec({ suspend: true }))
  cluster.settle()
  expect(views(cluster).map(({ state }) => state)).toEqual(Array(4).fill('stopped'))
})

test('a node of a group that joins later has its join time', () => {
  const late = { name: 'late', role: 'full', joins: { height: 1_000 } }
  const cluster = new FakeCluster({ groups: [...spec().groups, late] })
  cluster.settle()
  expect(views(cluster).at(-1)).toMatchObject({ state: 'not-joined', reason: 'joins at height 1000', pod: '' })
})

function inState(pod: Pod, state: object, lastState: object = {}): Pod {
  return {
    ...pod,
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'False' }],
      containerStatuses: [{ name: 'node', image: 'i', imageID: '', ready: false, restartCount: 1, state, lastState }],
    },
  }
}

const crash = { at: 0, code: 2, reason: 'ended with exit code 2: no genesis' }
const unable = { state: 'unable', reason: 'jq was not found' } as const
test.each([
  ['a missing program', unable, [], true, 'unable', 'WrongAdapter: jq was not found'],
  ['a silent client', unable, [], false, 'unable', 'NotWorking: its client runs but does not work: jq was not found'],
  [
    'two crashes',
    undefined,
    [crash, crash],
    false,
    'waiting',
    `CrashLoop: its node keeps crashing: it ${crash.reason}`,
  ],
  ['one crash', undefined, [crash], false, 'starting', `it starts again after a crash: it ${crash.reason}`],
  ['a wait', { state: 'starting', waitsFor: 'no leader' }, [], false, 'starting', 'is not ready: no leader'],
] as const)('the supervisor of a pod names %s', (_, readiness, exits, isMistake, state, reason) => {
  const cluster = new FakeCluster(spec())
  cluster.settle()
  cluster.pods.set('t-m-1', inState(cluster.pods.get('t-m-1')!, { running: {} }))
  for (const { status } of cluster.pods.values()) status!.podIP ??= '10.0.0.1'
  const rounds = {
    latest: new Map([['m-1', { at: cluster.now, status: undefined, ...(isMistake && { isMistake }) }]]),
    earlier: new Map(),
    troubles: new Map([['t-m-1', explainTrouble({ state: 'running' }, readiness, exits, 1_000)!]]),
  }
  const views = cluster.planner.nodeViews({ ...cluster.world(), rounds }, cluster.now + 6_000)
  expect(views.find(({ name }) => name === 'm-1')).toMatchObject({ state, reason: expect.stringContaining(reason) })
})
