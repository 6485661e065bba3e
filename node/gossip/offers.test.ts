import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { MAX_COMING, MAX_OFFERING_PEERS, MAX_SETTLED, Offers } from './offers.ts'

test('an item is fetched from one peer, then from the next, and never again', () => {
  const offers = new Offers()
  expect(offers.offered('a', ['x', 'y'])).toEqual({ isNew: true, fetch: ['x', 'y'] })
  expect(offers.offered('b', ['x'])).toEqual({ isNew: true, fetch: [] })
  expect(offers.missed(['x', 'y'])).toEqual(new Map([['b', ['x']]]))
  expect(offers.settle(['x'], 7)).toEqual(['a', 'b'])
  expect(offers.offered('c', ['x'])).toEqual({ isNew: false, fetch: [] })
  expect([offers.settledAt('x'), offers.settledAt('y')]).toEqual([7, undefined])
  // No other peer had the second item: the next one that offers it is asked.
  expect(offers.offered('c', ['y'])).toEqual({ isNew: true, fetch: ['y'] })
})

test('every item finishes, no peer is asked twice for one, and none is fetched from two peers at once', async () => {
  const peers = ['a', 'b', 'c', 'd']
  const step = fc.tuple(fc.constantFrom(...peers), fc.subarray(['1', '2', '3', '4', '5']), fc.boolean())
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), steps => {
      const offers = new Offers()
      const running = new Map<string, string>()
      const asked = new Map<string, string[]>()
      const ask = (peer: string, items: readonly string[]) => {
        for (const item of items) {
          expect(running.has(item)).toBe(false)
          expect(asked.get(item) ?? []).not.toContain(peer)
          running.set(item, peer)
          asked.set(item, [...(asked.get(item) ?? []), peer])
        }
      }
      const end = (item: string, good: boolean) => {
        running.delete(item)
        if (good) offers.settle([item], 0)
        else {
          const next = offers.missed([item])
          if (next.size === 0) asked.delete(item)
          for (const [peer, items] of next) ask(peer, items)
        }
      }
      for (const [peer, items, good] of steps) {
        ask(peer, offers.offered(peer, items).fetch)
        const [first] = running.keys()
        if (first !== undefined) end(first, good)
      }
      for (let rounds = 0; running.size > 0; rounds++) {
        expect(rounds).toBeLessThan(100)
        end([...running.keys()][0]!, false)
      }
      expect(offers.size).toBe(0)
    }),
  )
})

test('its memory is bounded', () => {
  const offers = new Offers()
  const many = Array.from({ length: MAX_COMING + 10 }, (_, index) => `i${index}`)
  expect(offers.offered('a', many).fetch).toHaveLength(MAX_COMING)
  expect(offers.offered('b', many.slice(-1))).toEqual({ isNew: false, fetch: [] })
  for (let index = 0; index < 20; index++) offers.offered(`p${index}`, ['i0'])
  expect(offers.settle(['i0'], 0)).toHaveLength(MAX_OFFERING_PEERS)
  offers.settle(
    Array.from({ length: MAX_SETTLED }, (_, index) => `s${index}`),
    0,
  )
  expect(offers.offered('b', ['i0']).isNew).toBe(true)
})
