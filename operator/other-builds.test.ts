import { expect, test } from 'vitest'
import { SAME_BUILD } from '../api/cluster/conditions.ts'
import { FakeCluster, settings } from '../test/fixtures/operator/cluster.ts'
import { agentsOfOtherBuilds, buildIn } from './other-builds.ts'
import { Planner } from './testnet/planning/plan.ts'

/** Returns the condition that an operator of the build `new` gives a settled testnet whose nodes report these builds. */
function conditionFor(builds: Record<string, string>, miners: object = {}) {
  const cluster = new FakeCluster({
    groups: [
      { name: 'b', role: 'bootstrap' },
      { name: 'm', role: 'miner', count: 2, ...miners },
    ],
  })
  cluster.settle()
  const world = cluster.world()
  for (const [name, { status }] of world.rounds.latest)
    Object.assign(status ?? {}, { group: name[0], build: builds[name] })
  const { status = cluster.testnet.status } = new Planner(settings, 'new').plan(world, cluster.now)
  return status?.conditions?.find(({ type }) => type === SAME_BUILD)
}

test("a testnet of the operator's build has no condition about it", () => {
  expect(conditionFor({ 'b-0': 'new', 'm-0': 'new', 'm-1': 'new' })).toBeUndefined()
})

test('the condition names the nodes of another build, and those that report none', () => {
  expect(conditionFor({ 'b-0': 'old', 'm-0': 'new' })).toMatchObject({
    status: 'False',
    reason: 'StalePods',
    message: expect.stringMatching(
      /\(old, unknown\).* b-0, m-1; run `kubectl .* delete pods -l trellis.dev\/testnet=t,/,
    ),
  })
})

test('an image that the Testnet names excuses only the nodes that run it', () => {
  const miners = { image: 'mine:1' }
  expect(conditionFor({ 'b-0': 'new' }, miners)).toMatchObject({
    reason: 'OwnImage',
    message: expect.stringContaining('m-0, m-1'),
  })
  expect(conditionFor({}, miners)).toMatchObject({ reason: 'StalePods', message: expect.stringContaining('in b-0;') })
})

test('net agents of another build are named by their machines', () => {
  const current = { name: 'one', build: buildIn('{"status":"ok","build":"new"}') }
  const old = { name: 'two', build: buildIn('{"status":"ok"}') }
  expect(agentsOfOtherBuilds([current], 'new')).toBeUndefined()
  expect(agentsOfOtherBuilds([current, old], 'new')?.what).toMatch(/the net agent on two$/)
})
