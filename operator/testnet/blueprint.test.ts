import { expect, test } from 'vitest'
import { FakeCluster, settings } from '../../test/fixtures/operator/cluster.ts'
import { Blueprints } from './blueprint.ts'

test('hundreds of small testnets that take turns are expanded once each', () => {
  const blueprints = new Blueprints(settings)
  const { testnet, ...world } = new FakeCluster({ groups: [{ name: 'm', role: 'miner' }] }).world()
  const worlds = Array.from({ length: 300 }, (_, index) => ({
    ...world,
    testnet: { ...testnet, metadata: { ...testnet.metadata, uid: `u-${index}` } },
  }))
  const first = worlds.map(each => blueprints.of(each))
  expect(worlds.every((each, index) => blueprints.of(each) === first[index])).toBe(true)
})
