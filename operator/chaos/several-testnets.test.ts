import { expect, test } from 'vitest'
import {
  chaosWorld,
  cut,
  experiment,
  planOfOne,
  T0,
  testnet,
  written,
} from '../../test/fixtures/operator/chaos-worlds.ts'
import { specLockOf } from './spec-lock.ts'
import type { ChaosWorld } from './world.ts'

const storedTestnet = testnet({}, { bridges: [{ name: 'way', to: 'hub', within: '1h', ibc: {} }] })
const onHub = experiment('a', { spec: { faults: [{ ...cut, select: { testnet: 'hub' } }] } })

function hub(ready: Parameters<typeof testnet>[0] = {}, more: Partial<ChaosWorld> = {}): ChaosWorld[] {
  const stored = testnet(ready)
  return [
    chaosWorld({
      testnet: 'hub',
      storedTestnet: { ...stored, metadata: { ...stored.metadata, name: 'hub', uid: 'u-hub' } },
      ...more,
    }),
  ]
}
const planWith = (linked: ChaosWorld['linked']) => planOfOne(T0, 'a', { storedTestnet, experiments: [onHub], linked })

test('a run locks all linked testnets, gets their tokens, and has the time for its transfers', () => {
  const planned = planWith(hub())
  expect(planned.status?.plan?.timetable).toEqual([expect.stringContaining('partition on 4 nodes')])
  expect(Date.parse(planned.status!.plan!.endsBy) - T0).toBeGreaterThan(2 * 3_600_000)
  expect(['net', 'hub'].map(name => specLockOf(written(planned), name)?.testnet.uid)).toEqual(['u-net', 'u-hub'])
  expect(JSON.stringify(planned.create.at(-1))).toContain('"secretName":"hub--testnet"')
})

const rival = experiment('b', { status: planWith(hub()).status! })
test.each<[string, ChaosWorld['linked'], RegExp]>([
  ['is not there yet', undefined, /^Pending no Testnet hub is linked with net/],
  ['is not ready', hub({ status: 'False', reason: 'HeadsDiffer' }), /^Pending Testnet hub is not Ready/],
  ['has an experiment of its own', hub({}, { experiments: [rival] }), /b uses testnet net/],
])('no runner starts while the other testnet %s', (_, linked, says) => {
  const { status, create } = planWith(linked)
  expect(`${status?.phase} ${status?.message}`).toMatch(says)
  expect(create).toEqual([])
})

test('a testnet whose bridge has lost its other end gets no run of its own', () => {
  const { status, create } = planOfOne(T0, 'a', { storedTestnet, experiments: [experiment('a')] })
  expect([status?.reason, create]).toEqual(['TestnetNotFound', []])
})

test('a matrix runs on linked testnets, and each of its runs is checked on the testnet that it hits', () => {
  const planMatrix = (select: object) => {
    const variations = { [`faults.${cut.name}.select.testnet`]: ['hub'] }
    const matrix = experiment('a', { spec: { faults: [{ ...cut, select }], variations } })
    return planOfOne(T0, 'a', { storedTestnet, experiments: [matrix], linked: hub() })
  }
  expect(JSON.stringify(planMatrix({}).create)).toContain('"select":{"testnet":"hub"}')
  expect(planMatrix({ names: ['nobody'] })).toMatchObject({ status: { reason: 'Invalid' }, create: [] })
})
