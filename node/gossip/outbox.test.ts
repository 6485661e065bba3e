import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { type Lane, type LaneLimits, lanes, Outbox } from './outbox.ts'

const wide: LaneLimits = {
  consensus: { items: 100, bytes: 1_000 },
  block: { items: 100, bytes: 1_000 },
  answer: { items: 100, bytes: 1_000 },
  transaction: { items: 100, bytes: 1_000 },
}

const drain = (outbox: Outbox<string>): string[] => {
  const taken: string[] = []
  for (let item = outbox.take(); item !== undefined; item = outbox.take()) taken.push(item)
  return taken
}

test('votes, then blocks; answers and transactions take turns behind them', () => {
  const outbox = new Outbox<string>(wide)
  for (const lane of ['transaction', 'answer', 'block', 'consensus'] as const) {
    for (const number of [1, 2, 3]) outbox.offer(lane, `${lane} ${number}`, 1)
  }
  expect(drain(outbox)).toEqual([
    'consensus 1',
    'consensus 2',
    'consensus 3',
    'block 1',
    'block 2',
    'block 3',
    'answer 1',
    'transaction 1',
    'answer 2',
    'transaction 2',
    'answer 3',
    'transaction 3',
  ])
})

test('a full lane refuses, the others do not', () => {
  const outbox = new Outbox<string>({ ...wide, transaction: { items: 2, bytes: 10 } })
  expect(outbox.offer('transaction', 'large', 11)).toBe(false)
  expect(outbox.offer('transaction', 'a', 8)).toBe(true)
  expect(outbox.offer('transaction', 'b', 3)).toBe(false)
  expect(outbox.offer('transaction', 'c', 2)).toBe(true)
  expect(outbox.offer('transaction', 'd', 0)).toBe(false)
  expect(outbox.offer('block', 'e', 500)).toBe(true)
  expect(drain(outbox)).toEqual(['e', 'a', 'c'])
  expect(outbox.offer('transaction', 'f', 10)).toBe(true)
})

test('returns every accepted item once and in the order of its lane, and keeps its bounds', async () => {
  const room: LaneLimits = {
    consensus: { items: 4, bytes: 20 },
    block: { items: 2, bytes: 50 },
    answer: { items: 3, bytes: 30 },
    transaction: { items: 5, bytes: 25 },
  }
  const offer = fc.record({ lane: fc.constantFrom<Lane>(...lanes), bytes: fc.nat(30) })
  await fc.assert(
    fc.property(fc.array(fc.oneof(offer, fc.constant('take' as const)), { maxLength: 200 }), steps => {
      const outbox = new Outbox<{ lane: Lane; number: number }>(room)
      const kept: { lane: Lane; number: number }[] = []
      const sent: { lane: Lane; number: number }[] = []
      for (const [number, step] of steps.entries()) {
        if (step === 'take') {
          const waiting = kept.length > sent.length
          const item = outbox.take()
          expect(item !== undefined).toBe(waiting)
          if (item !== undefined) sent.push(item)
        } else {
          const item = { lane: step.lane, number }
          if (outbox.offer(step.lane, item, step.bytes)) kept.push(item)
        }
        for (const lane of lanes) {
          expect(outbox.waiting(lane).items).toBeLessThanOrEqual(room[lane].items)
          expect(outbox.waiting(lane).bytes).toBeLessThanOrEqual(room[lane].bytes)
        }
      }
      for (let item = outbox.take(); item !== undefined; item = outbox.take()) sent.push(item)
      expect(outbox.isEmpty).toBe(true)
      for (const lane of lanes) {
        expect(sent.filter(item => item.lane === lane)).toEqual(kept.filter(item => item.lane === lane))
        expect(outbox.waiting(lane)).toEqual({ items: 0, bytes: 0 })
      }
    }),
  )
})
