import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { actionOf, ByteCounter, type Influence, noBytes } from './byte-counter.ts'

const influence = (does: Influence['does']): Influence => ({ does, counts: noBytes() })

test('a delay does not count bytes that a drop on the same link holds, nor the reverse', () => {
  const slow = influence('delayedBytes')
  const cut = influence('heldBytes')
  const account = new ByteCounter(noBytes())
  account.count([slow], 10, 10)
  // The drop begins while those are on their way, and more come.
  account.count([slow, cut], 0, 10)
  account.count([slow, cut], 5, 15)
  expect([slow.counts.delayedBytes, slow.counts.heldBytes]).toEqual([10, 0])
  expect([cut.counts.delayedBytes, cut.counts.heldBytes]).toEqual([0, 15])
  // It ends: the held bytes are delayed now, of which the delay has counted 10 already.
  account.count([slow], 0, 15)
  expect(slow.counts.delayedBytes).toBe(15)
})

test('a drop that begins during another one counts the waiting bytes, although no more arrive', () => {
  const first = influence('heldBytes')
  const second = influence('heldBytes')
  const totals = noBytes()
  const account = new ByteCounter(totals)
  account.count([first], 8, 8)
  account.count([first, second], 0, 8)
  account.count([second], 0, 8)
  expect([first.counts.heldBytes, second.counts.heldBytes, totals.heldBytes]).toEqual([8, 8, 8])
})

test.each([
  [{ drop: true, delayMs: 5 }, 'heldBytes'],
  [{ drop: false, loss: 1 }, 'heldBytes'],
  [{ drop: false, loss: 0.99 }, 'delayedBytes'],
  [{ drop: false, rate: 1_000 }, 'delayedBytes'],
  [{ drop: false }, 'nothing'],
] as const)('%j: %s', (link, action) => expect(actionOf(link)).toBe(action))

test('a row counts each byte that it acts on once, however links change', async () => {
  const names = ['slow', 'thin', 'cut', 'lost'] as const
  const step = fc.record({
    arrive: fc.integer({ min: 0, max: 5 }),
    leave: fc.integer({ min: 0, max: 5 }),
    rows: fc.subarray([...names]),
  })
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), steps => {
      const rows = {
        slow: influence('delayedBytes'),
        thin: influence('delayedBytes'),
        cut: influence('heldBytes'),
        lost: influence('heldBytes'),
      }
      const met = new Map(names.map(name => [name, new Set<number>()]))
      const account = new ByteCounter(noBytes())
      let waiting: number[] = []
      let last = 0
      for (const { arrive, leave, rows: present } of steps) {
        const arrived = Array.from({ length: arrive }, () => last++)
        waiting = [...waiting.slice(leave), ...arrived]
        account.count(
          present.map(name => rows[name]),
          arrive,
          waiting.length,
        )
        const holding = present.filter(name => rows[name].does === 'heldBytes')
        for (const name of holding.length > 0 ? holding : present) for (const byte of waiting) met.get(name)!.add(byte)
      }
      for (const name of names) {
        const { heldBytes, delayedBytes } = rows[name].counts
        const expected = met.get(name)!.size
        expect([heldBytes, delayedBytes]).toEqual(rows[name].does === 'heldBytes' ? [expected, 0] : [0, expected])
      }
    }),
  )
})
