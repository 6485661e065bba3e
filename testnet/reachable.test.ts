import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkReachable } from '../api/check/built-in/reachable.ts'
import { testnetSchema } from '../api/testnet/testnet.ts'
import { testnetText } from '../test/fixtures/api/testnet-cases.ts'
import { expand } from './expand.ts'

const group = fc.record({
  count: fc.constantFrom(1, 1, 2),
  reachable: fc.boolean(),
  joins: fc.constantFrom(undefined, undefined, { height: 5 }, { after: '9s' }),
})

test('a static topology is refused exactly when it has a peering in which neither node can dial the other', async () => {
  const others = fc.array(group, { minLength: 2, maxLength: 4 })
  await fc.assert(
    fc.property(fc.constantFrom('full', 'ring', 'star'), others, fc.nat(4), (shape, drawn, at) => {
      const full: object[] = drawn.map((fields, index) => ({ name: `full${index}`, role: 'full', ...fields }))
      const groups = full.toSpliced(at, 0, { name: 'miner', role: 'miner' }, { name: 'light', role: 'light' })
      const testnet = testnetSchema.parse(JSON.parse(testnetText({ groups, network: { topology: { shape } } })))
      const undialled = expand(testnet).nodes.filter(({ reachable, role }) => reachable === false || role === 'light')
      const isImpossible = undialled.some(a => undialled.some(b => a.network.static.includes(b.name)))
      expect(checkReachable(testnet).length > 0).toBe(isImpossible)
    }),
  )
})
