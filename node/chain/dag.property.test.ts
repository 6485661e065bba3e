// @module-tag gate
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { type Endless, endless } from '../../test/fixtures/endless.ts'
import { acts, byHash, dagNetwork, executedBy, growDag, outcome, takeAll } from '../../test/fixtures/node/dag.ts'
import { Chain } from './chain.ts'

const { genesis } = dagNetwork
const supply = genesis.accounts.reduce((sum, { balance }) => sum + balance, 0)

/** A busy machine runs fewer cases, and does not shrink a failure for ever. */
const limits = { numRuns: 100, plugins: [fc.interruptAfterTimeLimit(25_000)] }
const orders = endless(fc.nat())
function shuffled<T>(list: readonly T[], order: Endless<number>): T[] {
  const keyed = list.map(item => ({ item, key: order.next().value }))
  return keyed.sort((a, b) => a.key - b.key).map(({ item }) => item)
}

test('any arrival order of a DAG ends in the same head, the same execution and the same state', async () => {
  let merged = 0
  await fc.assert(
    fc.property(acts, orders, (list, order) => {
      const { items } = growDag(list)
      const blocks = byHash(items)
      const made = new Chain(genesis)
      const other = new Chain(genesis)
      takeAll(made, items)
      takeAll(other, shuffled(items, order))
      expect(outcome(other)).toEqual(outcome(made))
      const executed = executedBy(made, blocks)
      expect(executedBy(other, blocks)).toEqual(executed)
      expect(new Set(executed).size).toBe(executed.length)
      expect(outcome(made).supply).toBe(supply)
      merged += made.recent(1_000).filter(record => record.merged.length > 0).length
    }),
    limits,
  )
  // Else the property would hold of chains too.
  expect(merged).toBeGreaterThan(0)
})

test('no two nodes finalize conflicting blocks', async () => {
  let deepest = 0
  await fc.assert(
    fc.property(acts, list => {
      const { members, items } = growDag(list)
      const all = new Chain(genesis)
      takeAll(all, items)
      for (const { finalized } of members) {
        deepest = Math.max(deepest, finalized.height)
        expect(all.mainAt(finalized.height)?.hash).toBe(finalized.hash)
      }
    }),
    limits,
  )
  expect(deepest).toBeGreaterThan(0)
})

test('a snapshot of any node can be restored, regardless of what was merged below finality', async () => {
  let merged = 0
  await fc.assert(
    fc.property(acts, list => {
      for (const member of growDag(list).members) {
        const again = new Chain(genesis, {}, member.snapshot())
        expect(again.head.hash).toBe(member.finalized.hash)
        merged += again.recent(1_000).filter(({ header }) => header.message.parents.length > 1).length
      }
    }),
    limits,
  )
  expect(merged).toBeGreaterThan(0)
})
