import { expect, test } from 'vitest'
import { FakeCluster, settings } from '../../../test/fixtures/operator/cluster.ts'
import { connectsDirectly } from '../../build/connections.ts'
import type { OperatorConfig } from '../../config.ts'
import type { ConfigMap } from '../../runtime/resource.ts'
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

test.each([true, false])('a testnet keeps its connections when net agents come or go (direct: %s)', direct => {
  const withAgents = { ...settings, runner: { agentPort: 7075 } } as OperatorConfig
  const world = new FakeCluster({ chain: { protocol: 'cometbft' }, groups: [{ name: 'v', role: 'validator' }] }).world()
  const mapOf = (config: OperatorConfig, stored = world.stored) => {
    const { objects } = new Blueprints(config).of({ ...world, stored })
    return objects!.find(({ object }) => object.kind === 'ConfigMap')!.object as ConfigMap
  }
  const first = mapOf(direct ? withAgents : settings)
  const later = mapOf(direct ? settings : withAgents, new Map([[`configmaps/${first.metadata.name}`, first]]))
  expect([first, later].map(connectsDirectly)).toEqual([direct, direct])
})
