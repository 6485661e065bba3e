import { expect, test } from 'vitest'
import { freeSubnets, hostIn } from './namespace-plan.ts'

test.each([
  ['routes to everywhere', ['default', '128.0.0.0/1', '10.0.0.0/24'], '198.19.255.1'],
  ['another testnet', ['198.19.255.0/24'], '198.18.0.1'],
  ['single hosts', ['198.19.255.7', '198.18.0.128/30'], '198.18.1.1'],
  ['a proxy that takes the whole range', ['198.18.0.0/15'], undefined],
])('chooses a subnet beside %s', (_, routes, host) => {
  expect(freeSubnets(routes, 511).map(subnet => hostIn(subnet, 1))[0]).toBe(host)
})
