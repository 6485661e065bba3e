import { expect, test } from 'vitest'
import { MAX_UNKEPT } from '../../gossip/promises.ts'
import type { PeerLink } from './peer-links.ts'
import { Relays } from './relays.ts'

test.each([
  ['blocks', 'hash', ['broken-promise']],
  ['votes and deploys', null, []],
])('a peer that calls every item new and fetches none: %s', async (_, block, expected) => {
  const lies: string[] = []
  const relays = new Relays({
    relay: { factor: 5, saturation: 0.8 },
    neighbours: () => [{ contact: { peer: 'a' } } as PeerLink],
    rng: () => 0,
    onLie: (_, lie) => lies.push(lie),
  })
  for (let announced = 0; announced < MAX_UNKEPT; announced++)
    expect(await relays.spread(block, [], async () => ({ isNew: true }))).toBe(1)
  expect(lies).toEqual(expected)
})

test('a block is announced once to every neighbour, although the first five call it new', async () => {
  const peers = [...'abcdefghijkl']
  const announced: string[] = []
  const relays = new Relays({
    relay: { factor: 5, saturation: 0.8 },
    neighbours: () => peers.map(peer => ({ contact: { peer } }) as PeerLink),
    sweepDelayMs: () => 1,
    rng: () => 0,
    onLie: () => undefined,
  })
  await relays.spread('hash', ['a'], async ({ contact }) => ({ isNew: announced.push(contact.peer) > 0 }))
  expect(announced).toHaveLength(5)
  await expect.poll(() => announced.toSorted()).toEqual(peers.slice(1))
})
