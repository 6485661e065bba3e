import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { FakeCluster, settings } from '../../../test/fixtures/operator/cluster.ts'
import type { KubeObject } from '../../runtime/resource.ts'
import { checkStored } from '../stored-testnet.ts'
import { invalidPlan, Planner } from './plan.ts'

const bootstrap = { name: 'b', role: 'bootstrap' }
const miners = (more: object = {}) => ({ name: 'm', role: 'miner', count: 3, ...more })
const spec = (...groups: object[]) => ({ groups: [bootstrap, ...groups] })
const settled = (first = spec(miners())): FakeCluster => {
  const cluster = new FakeCluster(first)
  cluster.settle()
  return cluster
}

const withoutRevision = (name: string): string => name.split('.')[0]!

describe('a plan', () => {
  test('reports a stack only for our own nodes', () => {
    const ofClients = { chain: { protocol: 'cometbft' }, groups: [miners()] }
    expect(settled().testnet.status?.stack).toBe('gossipsub')
    const { status } = new FakeCluster(ofClients).plan()
    expect(status).toHaveProperty('nodes')
    expect(status).not.toHaveProperty('stack')
  })

  test('keeps a jump of the time that a node has reported, for the pods to come', () => {
    const cluster = settled()
    const timeJumps = [{ at: cluster.now, byMs: 60_000 }]
    const world = cluster.world()
    const latest = new Map(
      [...world.rounds.latest].map(([name, it]) => [name, { ...it, status: it.status && { ...it.status, timeJumps } }]),
    )
    const plan = cluster.planner.plan({ ...world, rounds: { ...world.rounds, latest } }, cluster.now)
    const kept = { kind: 'ConfigMap', data: { 'time-jumps.json': JSON.stringify(timeJumps) } }
    expect(plan.apply).toMatchObject([{ object: kept }])
    cluster.execute(plan)
    // No node reports it any more.
    cluster.edit(spec(miners({ count: 4 }), { name: 'f', role: 'full' }))
    cluster.settle()
    expect(cluster.world().stored.get('configmaps/t--testnet')).toMatchObject(kept)
  })

  test('counts no service among the nodes', () => {
    const withService = {
      ...spec(miners()),
      services: [{ name: 'indexer', image: 'any', command: ['index'], uses: 'm-0' }],
    }
    const { status } = settled(withService).testnet
    expect(status?.nodes?.summary).toBe('4/4')
    expect(status?.conditions?.[0]).toMatchObject({ status: 'True', message: '4 nodes are ready' })
  })

  test('creates all objects of a new testnet, the pods last, and then writes nothing', () => {
    const cluster = new FakeCluster(spec(miners()))
    const { apply, remove, expire } = cluster.plan()
    expect([remove, expire]).toEqual([[], false])
    expect(apply.map(({ object }) => `${object.kind} ${withoutRevision(object.metadata.name)}`)).toEqual([
      'NetworkPolicy t--testnet',
      'Service t--nodes',
      'Service t--bootstrap',
      'PodDisruptionBudget t--testnet',
      'ConfigMap t--testnet',
      'Secret t--testnet',
      'ConfigMap t-b',
      'Secret t-b',
      'StatefulSet t-b',
      'ConfigMap t-m',
      'Secret t-m',
      'StatefulSet t-m',
    ])
    cluster.settle()
    cluster.growing = false
    cluster.tick()
    const again = new Planner(settings).plan(cluster.world(), cluster.now)
    expect([again.apply, again.remove, again.notices]).toEqual([[], [], []])
  })

  test('writes nothing for a minute when the chain stands still', () => {
    const cluster = settled()
    cluster.growing = false
    for (let ticks = 0; ticks < 60; ticks++) cluster.tick()
    const before = cluster.writes.length
    for (let ticks = 0; ticks < 30; ticks++) cluster.tick()
    expect(cluster.writes.slice(before)).toEqual([])
  })

  test('writes the status twice a minute while the chain grows', () => {
    const cluster = settled()
    for (let ticks = 0; ticks < 30; ticks++) cluster.tick()
    const before = cluster.writes.length
    for (let ticks = 0; ticks < 30; ticks++) cluster.tick()
    expect(cluster.writes.slice(before)).toEqual(['status', 'status'])
  })

  test('keeps the stored status until a new process has polled the nodes', () => {
    const cluster = settled()
    const rounds = { latest: new Map(), earlier: new Map() }
    const { status } = new Planner(settings).plan(
      { ...cluster.world(), rounds, statusWrittenAt: undefined },
      cluster.now,
    )
    expect(status).toBeUndefined()
  })

  test('keeps the genesis when groups change, also in a new process', () => {
    const cluster = settled()
    const genesis = () => JSON.parse(testnetJson(cluster)).genesis
    const first = genesis()
    cluster.edit(spec(miners({ count: 5 }), { name: 'x', role: 'miner' }))
    cluster.execute(new Planner(settings).plan(cluster.world(), cluster.now))
    expect(genesis()).toEqual(first)
    expect(first.validators).toHaveLength(3)
    const { notices } = new Planner(settings).plan(
      { ...cluster.world(), testnet: { ...cluster.testnet, status: {} } },
      cluster.now,
    )
    expect(notices).toContainEqual({
      type: 'Warning',
      reason: 'AfterGenesis',
      note: 'not in the genesis: m-3, m-4, x-0. Such validators have no weight and produce no blocks; such load nodes have no funds',
    })
  })

  test.each<[string, (cluster: FakeCluster, other: string) => void]>([
    ['edits', (cluster, other) => cluster.stored.set(TESTNET_MAP, withData(cluster, other))],
    ['empties', cluster => cluster.stored.set(TESTNET_MAP, withData(cluster, ''))],
    ['deletes', cluster => cluster.stored.delete(TESTNET_MAP)],
  ])('restores the genesis when a user %s it, also after groups have changed', (_, meddle) => {
    const cluster = settled()
    const text = testnetJson(cluster)
    meddle(cluster, text.replaceAll('"weight":100', '"weight":999'))
    cluster.plan()
    cluster.edit(spec(miners({ count: 5 })))
    cluster.tick()
    expect(JSON.parse(testnetJson(cluster)).genesis).toEqual(JSON.parse(text).genesis)
  })

  test('removes only the objects of a removed group', () => {
    const cluster = settled(spec(miners(), { name: 'f', role: 'full' }))
    cluster.edit(spec(miners()))
    cluster.writes.length = 0
    cluster.settle()
    expect(cluster.writes.filter(write => /^remove|StatefulSet/.test(write)).map(withoutRevision)).toEqual([
      'remove StatefulSet t-f',
      'remove ConfigMap t-f',
      'remove Secret t-f',
    ])
    expect([...cluster.pods.keys()].sort()).toEqual(['t-b-0', 't-m-0', 't-m-1', 't-m-2'])
  })

  test.each([
    {
      owner: { kind: 'Testnet', name: 'other', uid: 'u-9' },
      says: /ConfigMap t-m\.\w+ belongs to Testnet other.*Delete it/,
    },
    {
      owner: { kind: 'Testnet', name: 't', uid: 'u-9' },
      says: /belongs to a deleted Testnet of the same name: waiting/,
    },
    { owner: undefined, says: /ConfigMap t-m\.\w+ has no owner/ },
  ])('does not change objects of other owners ($says)', ({ owner, says }) => {
    const cluster = new FakeCluster(spec(miners()))
    const ownerReferences = owner ? [{ apiVersion: 'trellis.dev/v1alpha1', controller: true, ...owner }] : []
    const { name } = cluster.plan().apply.findLast(({ object }) => object.kind === 'ConfigMap')!.object.metadata
    cluster.stored.set(`configmaps/${name}`, { metadata: { name, namespace: 'lab', uid: 'u-8', ownerReferences } })
    for (let ticks = 0; ticks < 5; ticks++) cluster.tick()
    expect(cluster.stored.get(`configmaps/${name}`)?.metadata.uid).toBe('u-8')
    expect([...cluster.stored.keys()]).not.toContain('statefulsets/t-m')
    expect([...cluster.pods.keys()]).toEqual(['t-b-0'])
    const { status, reason, message } = cluster.condition('Ready')!
    expect([status, reason, message]).toEqual(['False', 'NameTaken', expect.stringMatching(says)])
    cluster.stored.delete(`configmaps/${name}`)
    cluster.settle()
  })

  test('ignores earlier answers when no node is up', () => {
    const cluster = settled()
    expect(cluster.condition('Converged')?.status).toBe('True')
    for (const [name, pod] of cluster.pods) {
      const waiting = { reason: 'CrashLoopBackOff' }
      const [container] = pod.status!.containerStatuses!
      const containerStatuses = [{ ...container!, started: false, ready: false, state: { waiting } }]
      cluster.pods.set(name, { ...pod, status: { ...pod.status, conditions: [], containerStatuses } })
    }
    const { conditions = [] } = cluster.plan().status!
    for (const type of ['Connected', 'Converged', 'Finalizing'])
      expect(conditions.find(each => each.type === type)).toMatchObject({ status: 'False', reason: 'NodesSilent' })
  })

  test('waits until the volumes of an earlier testnet of the same name are deleted', () => {
    const cluster = new FakeCluster(spec(miners()))
    const labels = { 'trellis.dev/testnet': 't', 'trellis.dev/group': 'm' }
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 't-m', uid: 'old' }]
    const claim = { metadata: { name: 'data-t-m-0', labels, ownerReferences } }
    const { apply } = new Planner(settings).plan({ ...cluster.world(), claims: [claim] }, cluster.now)
    const sets = apply.filter(({ object }) => object.kind === 'StatefulSet').map(({ object }) => object.metadata.name)
    expect(sets).toEqual(['t-b'])
  })

  test('changes nothing when an object is too large, and reports the fix', () => {
    const cluster = settled()
    const { genesis, ...rest } = JSON.parse(testnetJson(cluster))
    const accounts = Array.from({ length: 12_000 }, () => ({ address: 'a'.repeat(64), balance: 1 }))
    cluster.stored.set(TESTNET_MAP, withData(cluster, JSON.stringify({ ...rest, genesis: { ...genesis, accounts } })))
    const { apply, remove, status } = new Planner(settings).plan(cluster.world(), cluster.now)
    expect([apply, remove]).toEqual([[], []])
    expect(status?.conditions?.[0]).toMatchObject({
      reason: 'TooLarge',
      message: expect.stringMatching(/^ConfigMap t--testnet would have \d+ bytes, .*: fewer genesis accounts/),
    })
  })

  test('deletes a testnet at the end of its ttl, and ignores one that is being deleted', () => {
    const cluster = new FakeCluster({ ...spec(miners()), ttl: '10m' })
    cluster.settle()
    const at = (minutes: number) => new Planner(settings).plan(cluster.world(), cluster.now + minutes * 60_000)
    expect([at(9).expire, at(10).expire]).toEqual([false, true])
    expect(at(9).requeueAfterMs).toBeLessThanOrEqual(60_000)
    const { metadata } = cluster.testnet
    const going = { ...cluster.testnet, metadata: { ...metadata, deletionTimestamp: '2026-06-01T01:00:00Z' } }
    const world = { ...cluster.world(), testnet: going, stored: new Map() }
    expect(new Planner(settings).plan(world, cluster.now)).toMatchObject({ apply: [], remove: [], expire: false })
  })

  test('reports an invalid spec once, and changes nothing else', () => {
    const cluster = settled()
    const old = { ...cluster.testnet, spec: { groups: [], colour: 'red' } }
    const { problems = [] } = checkStored(old)
    const first = invalidPlan(old, problems, { statusWrittenAt: undefined }, cluster.now)
    expect([first.apply, first.remove]).toEqual([[], []])
    expect(first.status?.conditions?.map(({ type, status, reason }) => `${type} ${status} ${reason}`)).toEqual([
      'Provisioned False Invalid',
      'Connected True AllConnected',
      'Converged True OneHead',
      'Finalizing True Finalizing',
      'Ready False Invalid',
      'Stalled True Invalid',
    ])
    expect(first.notices).toMatchObject([
      { type: 'Warning', reason: 'Invalid', note: expect.stringContaining('colour') },
    ])
    const again = invalidPlan({ ...old, status: first.status! }, problems, { statusWrittenAt: undefined }, cluster.now)
    expect([again.status, again.notices]).toEqual([undefined, []])
  })
})

test('a paused rollout keeps the settings of the old pods, and only those that a pod can still get', () => {
  const cluster = settled()
  const configs = () => [...cluster.stored].filter(([key]) => /^(configmaps|secrets)\/t-m\./.test(key))
  const old = structuredClone(configs())
  for (const logLevel of ['debug', 'warn', 'error']) {
    cluster.edit(spec(miners({ logLevel, image: 'broken' })))
    for (let ticks = 0; ticks < 8; ticks++) cluster.tick()
  }
  expect(configs()).toHaveLength(4)
  for (const name of ['t-m-0', 't-m-1']) cluster.pods.delete(name)
  cluster.tick()
  expect(configs()).toEqual(expect.arrayContaining(old))
  const mounted = cluster.pods.get('t-m-0')!.spec!.volumes!.flatMap(({ configMap }) => configMap?.name ?? [])
  expect(mounted).toContain(old[0]![1].metadata.name)

  cluster.edit(spec(miners({ logLevel: 'error' })))
  cluster.settle()
  expect(configs()).toHaveLength(2)
  expect(configs()).not.toContainEqual(old[0])
})

describe('a group that joins later', () => {
  const late = (joins: object) => spec(miners(), { name: 'late', role: 'full', count: 2, joins })
  const hasJoined = (cluster: FakeCluster) => cluster.stored.has('statefulsets/t-late')
  const provisioned = (cluster: FakeCluster) => [
    cluster.testnet.status?.nodes?.summary,
    cluster.condition('Provisioned'),
  ]

  test('at a height gets its StatefulSet when a node has reached it, and is not expected before', () => {
    const cluster = settled(late({ height: 40 }))
    expect([...cluster.stored.keys()].map(withoutRevision)).toContain('configmaps/t-late')
    expect(provisioned(cluster)).toEqual([
      '4/4',
      expect.objectContaining({ status: 'True', message: '4 nodes are ready; late joins at height 40' }),
    ])
    expect(cluster.condition('Ready')?.status).toBe('True')
    while (cluster.height < 39) cluster.tick()
    expect(hasJoined(cluster)).toBe(false)
    cluster.settle()
    expect(provisioned(cluster)).toEqual(['6/6', expect.objectContaining({ message: '6 nodes are ready' })])
    // Another process has not polled any node yet.
    const unheard = { ...cluster.world(), rounds: { latest: new Map(), earlier: new Map() } }
    const { apply, remove } = new Planner(settings).plan(unheard, cluster.now)
    expect([apply, remove]).toEqual([[], []])
  })

  test('after a time is reconciled at that time without an event', () => {
    const cluster = settled(late({ after: '5m' }))
    const [, { message }] = provisioned(cluster) as [string, { message: string }]
    expect(message).toBe('4 nodes are ready; late joins at 00:05:00 UTC')
    cluster.growing = false
    for (let ticks = 0; ticks < 30; ticks++) cluster.tick()
    const { requeueAfterMs = 0 } = cluster.plan()
    expect(requeueAfterMs).toBe(Date.parse('2026-06-01T00:05:00Z') - cluster.now)
    cluster.now += requeueAfterMs - 1
    expect(cluster.plan().apply).toEqual([])
    cluster.now++
    expect(cluster.plan().apply.map(({ object }) => object.metadata.name)).toEqual(['t-late'])
  })

  test('has joined if it existed before `joins` was set', () => {
    const cluster = settled(spec(miners(), { name: 'late', role: 'full', count: 2 }))
    cluster.edit(late({ height: 1_000_000 }))
    cluster.settle()
    expect(cluster.pods.has('t-late-1')).toBe(true)
  })
})

test('pods that a quota kept away are created within 30 s after it was raised', () => {
  const cluster = new FakeCluster(spec(miners()))
  cluster.quota = 2
  for (let ticks = 0; ticks < 100; ticks++) cluster.tick()
  expect(cluster.condition('Provisioned')).toMatchObject({
    reason: 'QuotaExceeded',
    message: expect.stringContaining('limited: pods=2'),
  })
  const applied = () => cluster.writes.filter(write => write !== 'status').length
  const before = applied()
  for (let ticks = 0; ticks < 30; ticks++) cluster.tick()
  expect(applied() - before).toBeLessThanOrEqual(4)
  cluster.quota = 3
  for (let ticks = 0; ticks < 30; ticks++) cluster.tick()
  expect(cluster.pods.size).toBe(3)
  expect(cluster.condition('Provisioned')?.message).toContain('limited: pods=3')
  cluster.quota = 10
  for (let ticks = 0; ticks < 15; ticks++) cluster.tick()
  expect(cluster.pods.size).toBe(4)
  const settled = applied()
  for (let ticks = 0; ticks < 15; ticks++) cluster.tick()
  expect(applied()).toBe(settled)
})

test.each([
  ['Pending', 'replaced', ['t-m'], []],
  ['Bound', 'left to the API server to refuse', [], ['t-m']],
])('a StorageClass changes while a claim is %s: the StatefulSet is %s', (phase, _, removed, applied) => {
  const withClass = (className: string) => spec(miners({ storage: { className } }))
  const cluster = new FakeCluster(withClass('nowhere'))
  cluster.tick()
  cluster.edit(withClass('fast'))
  const labels = { 'trellis.dev/group': 'm' }
  const claims = [{ metadata: { name: 'data-t-m-0', labels }, status: { phase } }]
  const { remove, apply } = new Planner(settings).plan({ ...cluster.world(), claims, pods: [] }, cluster.now)
  expect(remove.map(({ name }) => name)).toEqual(removed)
  expect(apply.map(({ object }) => object.metadata.name)).toEqual(applied)
  cluster.stored.delete('statefulsets/t-m')
  expect(cluster.plan().apply.map(({ object }) => object.metadata.name)).toEqual(['t-m'])
})

test('there is one event for each transition', () => {
  const cluster = new FakeCluster(spec(miners()))
  const notes: string[] = []
  const tick = () => {
    notes.push(...cluster.plan().notices.map(({ type, reason }) => `${type} ${reason}`))
    cluster.tick()
  }
  for (let ticks = 0; ticks < 12; ticks++) tick()
  cluster.split.add('m-1')
  for (let ticks = 0; ticks < 6; ticks++) tick()
  cluster.split.clear()
  for (let ticks = 0; ticks < 6; ticks++) tick()
  expect(notes).toEqual([
    'Normal Starting',
    'Normal Provisioned',
    'Normal Converged',
    'Normal Finalizing',
    'Warning HeadsDiffer',
    'Normal Converged',
  ])
})

/** Set TRELLIS_PLAN_RUNS for a longer search. */
const RUNS = Number(process.env.TRELLIS_PLAN_RUNS ?? 8)

describe('after any changes and interruptions of the operator', () => {
  const group = fc.record({
    count: fc.integer({ min: 1, max: 4 }),
    image: fc.constantFrom(undefined, 'trellis/node:2', 'trellis/node:3'),
  })
  const change = fc.record({
    m: group,
    f: fc.option(group, { nil: undefined }),
    suspend: fc.boolean(),
    /** Number of writes after which each of the next reconciliations is interrupted. */
    cuts: fc.array(fc.integer({ min: 0, max: 6 }), { maxLength: 4 }),
    ticks: fc.integer({ min: 0, max: 6 }),
  })
  const groupsOf = ({ m, f, suspend }: { m: object; f?: object | undefined; suspend: boolean }) => ({
    ...spec(miners(m), ...(f ? [{ name: 'f', role: 'full', ...f }] : [])),
    suspend,
  })

  test('the end state is the same as without them, and the next plan is empty', {
    tags: 'gate',
    timeout: 600_000,
  }, async () => {
    await fc.assert(
      fc.property(fc.array(change, { minLength: 1, maxLength: 2 }), changes => {
        const cluster = new FakeCluster(spec(miners()))
        cluster.tick()
        const undisturbed = new FakeCluster(spec(miners()))
        undisturbed.tick()
        for (const { cuts, ticks, ...each } of changes) {
          cluster.edit(groupsOf(each))
          undisturbed.edit(groupsOf(each))
          for (const cut of cuts) cluster.tick(cut)
          for (let tick = 0; tick < ticks; tick++) cluster.tick()
          undisturbed.settle()
        }
        cluster.settle()
        expect(normal(cluster)).toEqual(normal(undisturbed))
        const { apply, remove } = new Planner(settings).plan(cluster.world(), cluster.now)
        expect([apply, remove]).toEqual([[], []])
      }),
      { numRuns: RUNS },
    )
  })
})

const TESTNET_MAP = 'configmaps/t--testnet'
const testnetJson = (cluster: FakeCluster): string =>
  (cluster.stored.get(TESTNET_MAP) as { data?: Record<string, string> }).data?.['testnet.json'] ?? ''
const withData = (cluster: FakeCluster, text: string) =>
  ({ ...cluster.stored.get(TESTNET_MAP)!, data: { 'testnet.json': text } }) as KubeObject

/** The object without fields that depend on its history. */
function normal(cluster: FakeCluster) {
  const objects = [...cluster.stored].sort().map(([key, object]) => {
    const { metadata, status: _, ...rest } = object as typeof object & { status?: unknown }
    return [key, { ...rest, annotations: metadata.annotations, labels: metadata.labels }]
  })
  return { objects, images: cluster.images() }
}
