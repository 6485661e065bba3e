import { expect, test } from 'vitest'
import type { Link } from '../control/link.ts'
import { regionLink } from './regions.ts'
import { testnetSpecSchema } from './testnet.ts'

const network = testnetSpecSchema.parse({
  groups: [{ name: 'miner', role: 'miner' }],
  network: {
    regions: [{ name: 'frankfurt' }, { name: 'tokyo' }, { name: 'lab', latitude: 0, longitude: 0 }],
    links: [
      { loss: '0.5%', rate: '10Mbit/s' },
      { from: 'frankfurt', to: 'tokyo', delay: '120ms', jitter: '3ms', correlation: '25%' },
      { from: 'tokyo', to: 'frankfurt', loss: '2%' },
      { from: 'lab', to: 'lab', delay: '1ms' },
    ],
  },
}).network
const all = { drop: false, loss: 0.005, rate: 1_250_000 }

test.each<[what: string, from: string, to: string, link: Link]>([
  [
    'an entry, and what it leaves open from that of all links',
    'frankfurt',
    'tokyo',
    { ...all, delayMs: 120, jitterMs: 3, correlation: 0.25, loss: 0.02 },
  ],
  [
    'its own before those of the way back',
    'tokyo',
    'frankfurt',
    { ...all, delayMs: 120, jitterMs: 3, correlation: 0.25, loss: 0.02 },
  ],
  ['an entry within a region', 'lab', 'lab', { ...all, delayMs: 1 }],
  ['no delay within a region', 'tokyo', 'tokyo', all],
])('%s', (_what, from, to, link) => expect(regionLink(network, from, to)).toEqual(link))

test('a delay that no entry gives follows from the map', () => {
  const { delayMs = 0, ...rest } = regionLink(network, 'tokyo', 'lab')
  expect(delayMs).toBeGreaterThan(50)
  expect(rest).toEqual(all)
})
