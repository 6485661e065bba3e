import { describe, expect, test } from 'vitest'
import { FakeCluster, settings } from '../../../test/fixtures/operator/cluster.ts'
import { LockedSpecs } from './locked-specs.ts'
import { Planner } from './plan.ts'

const boot = { name: 'b', role: 'bootstrap' }
const miners = (more: object = {}) => ({ name: 'm', role: 'miner', count: 3, ...more })
const spec = (...groups: object[]) => ({ groups: [boot, ...groups] })

/** A settled testnet on which an experiment runs for ten minutes. */
function underExperiment(first: { groups: object[]; ttl?: string } = spec(miners())): FakeCluster {
  const cluster = new FakeCluster(first)
  cluster.settle()
  const { spec: planned, metadata } = cluster.testnet
  const testnet = { uid: metadata.uid ?? '', spec: JSON.stringify(planned) }
  cluster.experiment = { experiment: 'halves', testnet, until: cluster.now + 600_000 }
  return cluster
}

const tick = (cluster: FakeCluster, ticks = 30): void => {
  for (let count = 0; count < ticks; count++) cluster.tick()
}

/** The writes of the next minute, without those of the status. */
function writesOf(cluster: FakeCluster): string[] {
  const before = cluster.writes.length
  tick(cluster)
  return cluster.writes.slice(before).filter(write => write !== 'status')
}

describe('while an experiment runs', () => {
  test.each([
    [
      'scaling up',
      spec(miners({ count: 5 })),
      /^5 instead of 3 nodes in group m: waits until experiment halves is over/,
    ],
    ['scaling down', spec(miners({ count: 2 })), /^2 instead of 3 nodes in group m: /],
    ['a rollout', { ...spec(miners()), image: 'other:2' }, /^new settings: /],
    ['suspension', { ...spec(miners()), suspend: true }, /^suspend: /],
    ['a new group', spec(miners(), { name: 'x', role: 'full' }), /^new group x: /],
    [
      'a new group that joins later',
      spec(miners(), { name: 'x', role: 'full', joins: { after: '1s' } }),
      /^new group x: /,
    ],
    ['the removal of a group', spec(), /^removal of group m: /],
  ])('%s waits, and is carried out afterwards', (_, edit, message) => {
    const cluster = underExperiment()
    cluster.edit(edit)
    expect(writesOf(cluster)).toEqual([])
    expect(cluster.condition('Provisioned')).toMatchObject({ status: 'False', reason: 'ExperimentRunning', message })
    expect(cluster.condition('Ready')?.message).toContain('kubectl trellis chaos abort halves')
    expect(cluster.condition('Converged')?.status).toBe('True')
    expect(cluster.testnet.status?.nodes?.summary).toBe('4/4')
    cluster.experiment = undefined
    expect(writesOf(cluster)).not.toEqual([])
    cluster.settle()
    expect(cluster.condition('Provisioned')?.reason).not.toBe('ExperimentRunning')
  })

  test('a new image of the operator waits', () => {
    const cluster = underExperiment()
    const upgraded = new Planner({ ...settings, nodes: { ...settings.nodes, image: 'trellis/node:2' } })
    const { apply, remove, status } = upgraded.plan(cluster.world(), cluster.now)
    expect([apply, remove]).toEqual([[], []])
    expect(status?.conditions?.[0]?.message).toMatch(/^new image or settings of the operator: waits until/)
    cluster.experiment = undefined
    expect(upgraded.plan(cluster.world(), cluster.now).apply).not.toEqual([])
  })

  test('changes wait no longer than the run can take, even if its status never says that it is over', () => {
    const cluster = underExperiment()
    cluster.edit(spec(miners({ count: 5 })))
    tick(cluster, 299)
    expect(cluster.pods.size).toBe(4)
    cluster.settle()
    expect(cluster.pods.size).toBe(6)
  })

  test('pods that disappear are replaced, and deleted objects are restored', () => {
    const cluster = underExperiment()
    cluster.edit(spec(miners({ count: 5 })))
    cluster.pods.delete('t-m-1')
    cluster.stored.delete('services/t--nodes')
    expect(writesOf(cluster)).toEqual(['apply Service t--nodes'])
    expect([...cluster.pods.keys()].sort()).toEqual(['t-b-0', 't-m-0', 't-m-1', 't-m-2'])
  })

  test('a group of the plan still joins at its time', () => {
    const cluster = underExperiment(spec(miners(), { name: 'x', role: 'full', joins: { after: '5m' } }))
    expect(cluster.pods.size).toBe(4)
    cluster.edit(spec(miners({ count: 5 }), { name: 'x', role: 'full', joins: { after: '5m' } }))
    tick(cluster, 150)
    expect([...cluster.pods.keys()]).toContain('t-x-0')
    expect(cluster.pods.size).toBe(5)
  })

  test('the testnet can be deleted, also by a new ttl', () => {
    const cluster = underExperiment()
    cluster.edit({ ...spec(miners({ count: 5 })), ttl: '1s' })
    expect(cluster.plan().expire).toBe(true)
  })

  test('a change that is taken back leaves no trace', () => {
    const cluster = underExperiment()
    cluster.edit(spec(miners({ count: 5 })))
    tick(cluster)
    cluster.edit(spec(miners()))
    expect(writesOf(cluster)).toEqual([])
    expect(cluster.condition('Ready')?.status).toBe('True')
  })

  test('a plan that this operator cannot read holds no change of the Testnet back', () => {
    const cluster = underExperiment()
    cluster.experiment = { ...cluster.experiment!, testnet: { ...cluster.experiment!.testnet, spec: '{' } }
    cluster.edit(spec(miners({ count: 5 })))
    tick(cluster)
    expect(cluster.pods.size).toBe(6)
  })

  test('a plan with a spec that the Testnet never had changes nothing', () => {
    const cluster = underExperiment()
    const forged = JSON.stringify({ ...cluster.testnet.spec, image: 'other:1' })
    cluster.experiment = { ...cluster.experiment!, testnet: { ...cluster.experiment!.testnet, spec: forged } }
    expect(cluster.world().testnet.spec.image).toBeUndefined()
  })

  test('the next operator holds the changes back too', () => {
    const cluster = underExperiment()
    cluster.edit(spec(miners({ count: 5 })))
    tick(cluster)
    const { specLock } = new LockedSpecs().choose(cluster.testnet, cluster.experiment, cluster.now)
    expect(specLock?.changes).toEqual(['5 instead of 3 nodes in group m'])
  })

  test('a new testnet with the name of a deleted one gets its own spec', () => {
    const { experiment } = underExperiment()
    const next = new FakeCluster(spec(miners({ count: 5 })))
    next.experiment = { ...experiment!, testnet: { ...experiment!.testnet, uid: 'testnet-0' } }
    next.settle()
    expect(next.pods.size).toBe(6)
  })
})
