import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Rng } from '../../foundation/math/random.ts'
import { compareDistance, KademliaTable } from '../peers/kademlia-table.ts'
import { type BlockGossip, blockGossip, type GossipEffect, maxTries, type Relay, stepGossip } from './block-gossip.ts'

const range = (count: number) => Array.from({ length: count }, (_, index) => `p${index}`)
const seeded = (seed: number): Rng => {
  let state = (seed % 2_147_483_646) + 1
  return () => {
    state = (state * 48_271) % 2_147_483_647
    return state / 2_147_483_647
  }
}

/** Runs to the end; `answer` is the answer of an asked peer. */
function run(peers: readonly string[], relay: Relay, answer: (peer: string) => boolean, rng = seeded(1)) {
  const state: BlockGossip = blockGossip(peers, relay)
  const asked: string[] = []
  const queue: GossipEffect[] = stepGossip(state, { kind: 'start' }, rng)
  let end: Extract<GossipEffect, { kind: 'finished' }> | undefined
  while (queue.length > 0) {
    const [effect] = queue.splice(Math.floor(rng() * queue.length), 1)
    if (effect!.kind === 'finished') {
      end = effect as typeof end
      continue
    }
    const { peer } = effect as { peer: string }
    asked.push(peer)
    queue.push(...stepGossip(state, { kind: 'answered', peer, isNew: answer(peer) }, rng))
  }
  return { asked, end: end! }
}

test.each([
  // The seed: "a relay factor of 5 and a relay saturation of 80% then it's enough to try and send to 25 nodes maximum".
  [5, 0.8, 25],
  [3, 0.8, 15],
  [2, 0.9, 20],
  [3, 0.985, 200],
  [5, 0, 5],
])('a relay factor of %d and a saturation of %d ask at most %d peers', (factor, saturation, tries) => {
  const relay = { factor, saturation }
  expect(maxTries(relay)).toBe(tries)
  const { asked, end } = run(range(200), relay, () => false)
  expect(asked).toHaveLength(tries)
  expect(end).toEqual({ kind: 'finished', reason: 'saturated', relayed: 0 })
})

describe('BlockGossip', () => {
  const relay = { factor: 5, saturation: 0.8 }

  test('one success in each group: near and far peers receive an item alike', () => {
    for (let seed = 1; seed < 20; seed++) {
      const { asked, end } = run(range(50), relay, () => true, seeded(seed))
      expect(asked.map(peer => Math.floor(Number(peer.slice(1)) / 10)).sort()).toEqual([0, 1, 2, 3, 4])
      expect(end).toEqual({ kind: 'finished', reason: 'relayed', relayed: 5 })
    }
  })

  test('a group without a success asks its next peer, others do not', () => {
    const { asked, end } = run(range(10), relay, peer => peer !== 'p0' && peer !== 'p1')
    expect(asked).toHaveLength(6)
    expect(end).toEqual({ kind: 'finished', reason: 'exhausted', relayed: 4 })
  })

  test.each([
    [0, 0],
    [1, 1],
    [3, 3],
  ])('%d peers: all are asked, and it ends', (count, relayed) => {
    expect(run(range(count), relay, () => true).end).toEqual({ kind: 'finished', reason: 'exhausted', relayed })
  })

  test('answers of strangers, second answers and answers after the end change nothing', () => {
    const state = blockGossip(['p0'], relay)
    stepGossip(state, { kind: 'start' }, seeded(1))
    expect(stepGossip(state, { kind: 'answered', peer: 'stranger', isNew: true }, seeded(1))).toEqual([])
    expect(stepGossip(state, { kind: 'answered', peer: 'p0', isNew: true }, seeded(1))).toHaveLength(1)
    expect(stepGossip(state, { kind: 'answered', peer: 'p0', isNew: true }, seeded(1))).toEqual([])
    expect(state.relayed).toBe(1)
  })

  test('asks no peer twice, keeps its bounds, and ends, whatever the answers', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 0, max: 120 }),
        fc.integer({ min: 1, max: 12 }),
        fc.integer({ min: 0, max: 95 }),
        fc.array(fc.boolean(), { minLength: 1, maxLength: 50 }),
        fc.integer(),
        (peers, factor, percent, answers, seed) => {
          const options = { factor, saturation: percent / 100 }
          let index = 0
          let taken = 0
          const { asked, end } = run(
            range(peers),
            options,
            () => {
              const answer = answers[index++ % answers.length]!
              if (answer === true) taken++
              return answer
            },
            seeded(Math.abs(seed)),
          )
          expect(new Set(asked).size).toBe(asked.length)
          expect(asked.length).toBeLessThanOrEqual(maxTries(options))
          expect(taken).toBeLessThanOrEqual(factor)
          expect(end.relayed).toBe(taken)
        },
      ),
    )
  })
})

describe('in a network whose nodes track so many a bucket', () => {
  test.each([
    [8, 20],
    [24, 20],
    [40, 20],
    [50, 10],
  ])('%i nodes, %i a bucket: the item reaches the intended share of the network', (nodes, bucketSize) => {
    for (let seed = 1; seed <= 5; seed++) {
      const { reached, asked } = spread(nodes, bucketSize, seed)
      expect(reached).toBeGreaterThanOrEqual(0.8)
      expect(asked).toBeLessThanOrEqual(Math.min(nodes - 1, 25))
    }
  })

  test('the messages a node sends do not grow with the network beyond its limit', () => {
    const asked = [32, 40, 160].map(nodes => spread(nodes, 20, 1).asked)
    expect(Math.max(...asked) / Math.min(...asked)).toBeLessThan(1.15)
  })
})

/** Share of the nodes that an item reaches, and how many others each node asks. */
function spread(nodes: number, bucketSize: number, seed: number): { reached: number; asked: number } {
  const rng = seeded(seed * 7_919)
  const ids = Array.from({ length: nodes }, () =>
    Array.from({ length: 16 }, () => Math.floor(rng() * 16).toString(16)).join(''),
  )
  const has = new Set([ids[0]!])
  const relays = [ids[0]!]
  let asked = 0
  for (let node = relays.shift(); node !== undefined; node = relays.shift()) {
    const table = new KademliaTable(node, bucketSize)
    for (const other of ids) if (other !== node) table.seen({ id: other })
    const peers = table.closest(node).map(({ id }) => id)
    expect(peers).toEqual([...peers].sort((a, b) => compareDistance(node!, a, b)))
    const answer = (peer: string) => {
      if (has.has(peer)) return false
      has.add(peer)
      relays.push(peer)
      return true
    }
    asked += run(peers, { factor: 5, saturation: 0.8 }, answer, rng).asked.length
  }
  return { reached: has.size / nodes, asked: asked / nodes }
}
