import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Roster } from '../../api/configs/node-config.ts'
import { standingLinks } from './standing.ts'

const lossy = { drop: false, delayMs: 40, jitterMs: 2, loss: 0.01, rate: 1e6 }
const roster: Roster = {
  roster: [
    { name: 'a-0', peerId: 'A0', region: 'east', host: '10.0.0.1' },
    { name: 'a-1', peerId: 'A1', region: 'east' },
    { name: 'b-0', peerId: 'B0', region: 'west', host: '10.0.0.3' },
    { name: 'c-0', peerId: 'C0', region: 'north' },
  ],
  links: [
    { from: 'east', to: 'west', link: lossy },
    { from: 'east', to: 'north', link: lossy },
    { from: 'west', to: 'east', link: { drop: false, delayMs: 45 } },
    { from: 'east', to: 'nowhere', link: { drop: false, delayMs: 1 } },
  ],
}

test('equal links share a class, each direction has its own, and peers carry their known addresses', () => {
  expect(standingLinks({ name: 'a-0', region: 'east' }, roster)).toEqual([
    {
      direction: 'out',
      link: lossy,
      peers: [
        { name: 'b-0', host: '10.0.0.3', peerId: 'B0' },
        { name: 'c-0', host: '', peerId: 'C0' },
      ],
    },
  ])
  expect(standingLinks({ name: 'b-0', region: 'west' }, roster)).toEqual([
    {
      direction: 'out',
      link: { drop: false, delayMs: 45 },
      peers: [
        { name: 'a-0', host: '10.0.0.1', peerId: 'A0' },
        { name: 'a-1', host: '', peerId: 'A1' },
      ],
    },
  ])
  expect(standingLinks({ name: 'c-0', region: 'north' }, roster)).toEqual([])
})

test('a link within a region is between its nodes, not with oneself', () => {
  const within = { ...roster, links: [{ from: 'east', to: 'east', link: { drop: false, delayMs: 1 } }] }
  const [only] = standingLinks({ name: 'a-0', region: 'east' }, within)
  expect(only?.peers.map(({ name }) => name)).toEqual(['a-1'])
})

test('every pair has the link of its regions and its direction, once', async () => {
  const region = fc.constantFrom('x', 'y', 'z')
  const rows = fc.uniqueArray(
    fc.record({
      from: region,
      to: region,
      link: fc.record({
        drop: fc.constant(false),
        delayMs: fc.integer({ min: 1, max: 3 }),
        loss: fc.constantFrom(0.1, 0.2),
      }),
    }),
    { selector: ({ from, to }) => `${from} ${to}` },
  )
  await fc.assert(
    fc.property(fc.array(region, { minLength: 1, maxLength: 8 }), rows, (regions, links) => {
      const nodes = regions.map((at, index) => ({ name: `n-${index}`, peerId: `p-${index}`, region: at }))
      for (const self of nodes) {
        const classes = standingLinks(self, { roster: nodes, links })
        for (const other of nodes) {
          const of = classes.filter(({ peers }) => peers.some(({ name }) => name === other.name))
          const row = links.find(({ from, to }) => from === self.region && to === other.region)
          const expected = row && other !== self ? [row.link] : []
          expect(of.map(({ link }) => link)).toEqual(expected)
        }
        expect(classes.length).toBeLessThanOrEqual(links.length)
      }
    }),
  )
})
