import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { composeLinks, type Link, openLink } from '../../../api/control/link.ts'
import { active, rowOf } from '../../../test/fixtures/chaos/agent-rows.ts'
import { partsOf } from '../parts.ts'
import { needsShaping, steer } from './steering.ts'

test('at any time an address is in the class for exactly the parts that have not ended', async () => {
  const hosts = ['10.0.0.1', '10.0.0.2', 'fd00::1']
  const links: fc.Arbitrary<Partial<Link>> = fc.record(
    {
      drop: fc.boolean(),
      delayMs: fc.constantFrom(0.1, 0.2, 0.7, 50, 100),
      jitterMs: fc.constantFrom(3, 4),
      correlation: fc.constantFrom(0.25, 0.5),
      reordering: fc.constantFrom(0.1, 0.25),
      loss: fc.constant(0.1),
      rate: fc.constantFrom(1_000, 50_000),
    },
    { requiredKeys: [] },
  )
  // Reordering needs a delay; rows without one are refused.
  const link = links.map(({ reordering, ...rest }) => (rest.delayMs && reordering ? { ...rest, reordering } : rest))
  const row = fc.record({ link, end: fc.integer({ min: 1, max: 6 }), hosts: fc.subarray(hosts, { minLength: 1 }) })
  await fc.assert(
    fc.property(fc.array(row, { maxLength: 6 }), rows => {
      const parts = partsOf(rows.map(({ link, end, hosts }, i) => active(rowOf(`r${i}`, 'out', link, ...hosts), end)))
      const classes = steer(parts)
      for (const host of hosts) {
        for (let at = 0.5; at < 7; at++) {
          const [first] = classes
            .flatMap(({ shape, members }) => ({ shape, ...members.get(host) }))
            .filter(({ end = 0 }) => end > at)
            .sort((a, b) => a.stage! - b.stage!)
          const alive = rows.filter(entry => entry.end > at && entry.hosts.includes(host))
          const whole = alive.reduce<Link>((sum, { link }) => composeLinks(sum, { drop: false, ...link }), openLink)
          // Parts that only drop or lose need no class.
          if (!needsShaping(whole)) {
            expect(first).toBeUndefined()
            continue
          }
          expect(first?.shape.delayMs).toBeCloseTo(whole.delayMs ?? 0, 6)
          expect(first?.shape.jitterMs).toBeCloseTo(whole.jitterMs ?? 0, 6)
          expect(first?.shape.reordering).toBeCloseTo(whole.reordering ?? 0, 6)
          expect(first?.shape.rate).toBe(whole.rate ?? Number.POSITIVE_INFINITY)
        }
      }
    }),
    { numRuns: 300 },
  )
})

test('any number of addresses with the same rows share a class', () => {
  const hosts = Array.from({ length: 1_000 }, (_, i) => `10.0.${i >> 8}.${i & 255}`)
  const half = hosts.slice(0, 500)
  const rows = [
    active(rowOf('a', 'out', { delayMs: 40 }, ...hosts), 5),
    active(rowOf('b', 'out', { delayMs: 60 }, ...half), 9),
  ]
  const sizes = new Map(steer(partsOf(rows)).map(({ shape, members }) => [shape.delayMs, members.size]))
  expect(sizes).toEqual(
    new Map([
      [100, 500],
      [60, 500],
      [40, 500],
    ]),
  )
})

test('all addresses of one node share its rate, and no others do', () => {
  const peers = ['a', 'a', 'b'].map((name, i) => ({ name, peerId: name, host: i === 0 ? 'fd00::1' : `10.0.0.${i}` }))
  const classes = [{ direction: 'out' as const, link: { drop: false, rate: 1_000 }, peers }]
  const found = steer(partsOf([active({ id: 'slow', endsAt: 1, classes }, 5)]))
  expect(found.map(({ members }) => [...members.keys()])).toEqual([['fd00::1', '10.0.0.1'], ['10.0.0.2']])
})
