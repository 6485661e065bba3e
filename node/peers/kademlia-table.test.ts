import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { endless } from '../../test/fixtures/endless.ts'
import { artificialKey, commonPrefix, compareDistance, KademliaTable } from './kademlia-table.ts'

const id = fc.string({ unit: fc.constantFrom(...'0123456789abcdef'), minLength: 8, maxLength: 8 })
const node = (nodeId: string, port = 0) => ({ id: nodeId, port })

test.each([
  ['00', '00', 8],
  ['00', '01', 7],
  ['00', '80', 0],
  ['f0', 'f8', 4],
  ['f0', 'e0', 3],
])('%s and %s begin with the same %d bits', (a, b, bits) => {
  expect(commonPrefix(a, b)).toBe(bits)
})

test('distance is the exclusive or, as a number', async () => {
  await fc.assert(
    fc.property(id, id, id, (target, a, b) => {
      const distance = (other: string) => Number.parseInt(target, 16) ^ Number.parseInt(other, 16)
      const difference = (distance(a) >>> 0) - (distance(b) >>> 0)
      expect(Math.sign(compareDistance(target, a, b))).toBe(Math.sign(difference))
    }),
  )
})

test('50 nodes and a k of 10: of the 25 in the other half 15 are never tracked', () => {
  const table = new KademliaTable('00', 10)
  const other = Array.from({ length: 25 }, (_, index) => (0x80 + index).toString(16))
  for (const far of other) table.seen(node(far))
  expect(table.closest('00')).toHaveLength(10)
  expect(other.filter(far => table.get(far) === undefined)).toHaveLength(15)
})

test('the oldest is pinged before it is replaced', () => {
  const table = new KademliaTable('00', 2)
  for (const far of ['80', '81']) expect(table.seen(node(far))).toBeUndefined()
  const first = table.seen(node('82'))!
  expect(first).toEqual({ oldest: node('80'), newcomer: node('82') })
  // Until then no other node of the bucket is pinged, and another bucket has room.
  expect(table.seen(node('83'))).toBeUndefined()
  expect(table.seen(node('40'))).toBeUndefined()
  table.settle(first, true)
  expect(table.get('82')).toBeUndefined()
  // It answered, so it was seen last: the next to be pinged is the other.
  const second = table.seen(node('83'))!
  expect(second.oldest).toEqual(node('81'))
  table.settle(second, false)
  expect([table.get('81'), table.get('83')]).toEqual([undefined, node('83')])
})

test('a place that another node took during the ping is not given away again', () => {
  const table = new KademliaTable('00', 1)
  table.seen(node('80'))
  const first = table.seen(node('81'))!
  table.remove('80')
  table.seen(node('82'))
  table.settle(first, false)
  expect(table.closest('00')).toEqual([node('82')])
  expect(table.seen(node('83'))).toEqual({ oldest: node('82'), newcomer: node('83') })
})

test('a node seen again keeps one place, with its newest address', () => {
  const table = new KademliaTable('00', 1)
  table.seen(node('80', 1))
  expect(table.seen(node('80', 2))).toBeUndefined()
  expect(table.closest('00')).toEqual([node('80', 2)])
})

test('never has our own id or more than k nodes a bucket, and orders by distance', async () => {
  await fc.assert(
    fc.property(id, fc.array(id, { maxLength: 60 }), id, endless(fc.boolean()), (self, ids, target, alive) => {
      const table = new KademliaTable(self, 3)
      for (const other of ids) {
        const challenge = table.seen(node(other))
        if (challenge !== undefined) table.settle(challenge, alive.next().value)
      }
      const held = table.closest(target).map(({ id }) => id)
      expect(held).not.toContain(self)
      expect(new Set(held).size).toBe(held.length)
      expect(held).toHaveLength(table.size)
      expect(held).toEqual([...held].sort((a, b) => compareDistance(target, a, b)))
      for (const bucket of Map.groupBy(held, other => commonPrefix(self, other)).values())
        expect(bucket.length).toBeLessThanOrEqual(3)
    }),
  )
})

test('an artificial key shares exactly the bits it should', async () => {
  await fc.assert(
    fc.property(
      id,
      fc.integer({ min: 0, max: 31 }),
      fc.double({ min: 0, max: 0.999, noNaN: true }),
      (self, prefix, draw) => {
        const key = artificialKey(self, prefix, () => draw)
        expect(key).toHaveLength(self.length)
        expect(commonPrefix(self, key)).toBe(prefix)
      },
    ),
  )
})

test('a sparse key is where the fewest nodes are, not where none can be', () => {
  const table = new KademliaTable('00000000', 4)
  expect(
    commonPrefix(
      '00000000',
      table.sparseKey(() => 0.5),
    ),
  ).toBe(0)
  for (const near of ['80000000', '90000000', '40000000', '20000000', '30000000', '18000000']) table.seen(node(near))
  const prefixes = new Set(
    Array.from({ length: 20 }, (_, i) =>
      commonPrefix(
        '00000000',
        table.sparseKey(() => i / 20),
      ),
    ),
  )
  expect([...prefixes]).toEqual([4])
})
