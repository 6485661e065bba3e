import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Rng } from '../../foundation/math/random.ts'
import type { PeerInfo } from '../port/stack.ts'
import { BOOTSTRAP_GRACE_MS, FREE_BOOTSTRAP_DISCONNECTS, FREE_EARLY_DISCONNECTS } from './address-book.ts'
import { BACKOFF_CAP_MS, backoffMs, isDue, URGENT_CAP_MS } from './backoff.ts'
import { chooseEviction, leastUseful } from './eviction.ts'
import { PeerKeeper } from './keeper.ts'
import {
  FEELER_INTERVAL_MS,
  type Limits,
  MAX_BOOTSTRAP_PEERS,
  MAX_DIALS,
  MAX_VISITORS,
  OUTBOUND_SLACK,
  type PeerPlan,
  SEEK_INTERVAL_MS,
  TRIM_AFTER_MS,
} from './policy.ts'

const limits: Limits = { outbound: 8, inbound: 12, perHost: 4 }
const seeded = (seed: number): Rng => {
  let state = seed % 2_147_483_646 || 1
  return () => {
    state = (state * 48_271) % 2_147_483_647
    return state / 2_147_483_647
  }
}
const hostOfPeer = (n: number) => `10.${n % 40}.0.${n % 200}`
const address = (n: number) => ({ id: `p${n}`, addresses: [`/ip4/${hostOfPeer(n)}/tcp/1`] })
const range = (count: number, from = 0) => Array.from({ length: count }, (_, i) => from + i)

/** A network of which some peers answer, driven in virtual time. */
class World {
  readonly keeper: PeerKeeper
  readonly up = new Map<string, PeerInfo>()
  readonly dialling = new Map<string, number>()
  reachable: (id: string) => boolean = () => true
  now = 1_000_000
  readonly #rng: Rng

  constructor(seed: number, bootstrap = 3, known = 40, own: Limits = limits) {
    this.#rng = seeded(seed)
    this.keeper = new PeerKeeper({
      self: 'self',
      bootstrap: range(bootstrap).map(address),
      static: [],
      limits: own,
      rng: this.#rng,
    })
    for (const n of range(known, bootstrap)) this.keeper.discovered([address(n)], 'dht', `teller${n}`)
  }

  info(id: string, direction: 'inbound' | 'outbound'): PeerInfo {
    const host = hostOfPeer(Number(id.slice(1)))
    return {
      id,
      host,
      address: `/ip4/${host}/tcp/1`,
      direction,
      connectedAt: this.now,
      latencyMs: this.#rng() * 200,
    }
  }

  open(id: string, direction: 'inbound' | 'outbound'): void {
    const info = this.info(id, direction)
    this.up.set(id, info)
    this.keeper.connected(info, this.now)
  }

  close(id: string): void {
    const info = this.up.get(id)
    if (info === undefined) return
    this.up.delete(id)
    this.keeper.disconnected(info, this.now)
  }

  step(ms: number): PeerPlan {
    this.now += ms
    for (const [id, endsAt] of [...this.dialling]) {
      const ok = this.reachable(id)
      if (!ok && endsAt > this.now) continue
      this.dialling.delete(id)
      if (ok && !this.up.has(id)) this.open(id, 'outbound')
      this.keeper.dialEnded(id, ok, this.now)
    }
    const plan = this.keeper.plan([...this.up.values()], this.now)
    for (const { peer, timeoutMs } of plan.connect) {
      // AbortSignal.timeout takes no fraction.
      expect(Number.isInteger(timeoutMs), `${timeoutMs} ms`).toBe(true)
      this.dialling.set(peer.id, this.now + timeoutMs)
    }
    for (const { peer } of plan.disconnect) this.close(peer)
    return plan
  }

  run(ms: number): void {
    for (const _ of range(ms / 250)) this.step(250)
  }

  outbound(): number {
    return [...this.up.values()].filter(peer => peer.direction === 'outbound').length
  }
}

describe('policy', () => {
  test('fills its outbound slots from different network groups', () => {
    const world = new World(1, 0, 40)
    for (const _ of range(8)) world.step(250)
    expect(world.outbound()).toBe(limits.outbound)
    expect(new Set([...world.up.values()].map(peer => peer.host)).size).toBe(limits.outbound)
  })

  test('an isolated node is back within about a second of the heal, however long it was cut', () => {
    for (const cutMs of [10_000, 120_000, 1_800_000]) {
      const world = new World(7)
      for (const _ of range(20)) world.step(250)
      world.reachable = () => false
      for (const id of [...world.up.keys()]) world.close(id)
      for (let t = 0; t < cutMs; t += 250) world.step(250)
      expect(world.up.size).toBe(0)
      world.reachable = () => true
      const healedAt = world.now
      while (world.up.size === 0 && world.now - healedAt < 60_000) world.step(50)
      expect(world.now - healedAt, `after a cut of ${cutMs} ms`).toBeLessThanOrEqual(URGENT_CAP_MS + 300)
    }
  })

  test('a side of a partition that has filled its slots still seeks the other side', () => {
    const world = new World(3, 0, 60)
    for (const _ of range(20)) world.step(250)
    const lost = [...world.up.keys()].slice(0, 4)
    world.reachable = id => !lost.includes(id)
    for (const id of lost) world.close(id)
    for (const _ of range(240)) world.step(250)
    expect(world.outbound()).toBeGreaterThanOrEqual(limits.outbound)
    world.reachable = () => true
    const healedAt = world.now
    while (!lost.some(id => world.up.has(id)) && world.now - healedAt < 60_000) world.step(250)
    expect(world.now - healedAt).toBeLessThanOrEqual(2 * SEEK_INTERVAL_MS)
  })

  test('excess outbound peers are disconnected one at a time, and do not count as lost', () => {
    const world = new World(5, 0, 0)
    for (const n of range(11)) {
      world.keeper.discovered([address(n)], 'dht', 't')
      world.open(`p${n}`, 'outbound')
    }
    const dropped: string[] = []
    for (const _ of range(16)) dropped.push(...world.step(TRIM_AFTER_MS / 4).disconnect.map(drop => drop.peer))
    expect(dropped).toHaveLength(3)
    expect(world.outbound()).toBe(limits.outbound)
    for (const id of dropped) expect(world.keeper.book.get(id)!.lostAt).toBeNull()
  })

  test('static peers are dialled beside full slots', () => {
    const rng = seeded(9)
    const keeper = new PeerKeeper({
      self: 'self',
      bootstrap: [],
      static: [address(99)],
      limits: { ...limits, outbound: 0 },
      rng,
    })
    expect(keeper.plan([], 0).connect).toMatchObject([{ peer: { id: 'p99' }, reason: 'static' }])
  })

  test('eviction protects near peers, old peers and rare networks, and takes one of the largest group', () => {
    const peer = (id: string, host: string, connectedAt: number, latencyMs: number): PeerInfo => {
      return { id, host, address: host, direction: 'inbound', connectedAt, latencyMs }
    }
    const honest = range(12).map(n => peer(`honest${n}`, `10.${n}.0.1`, n, 10 + n))
    const sybils = range(20).map(n => peer(`sybil${n}`, `66.6.0.${n}`, 1_000 + n, 100 + n))
    let all = [...honest, ...sybils]
    for (const _ of range(16)) {
      const gone = chooseEviction(all, new Map())!
      expect(gone.id).toMatch(/^sybil/)
      all = all.filter(other => other !== gone)
    }
  })

  test('disconnects the slowest outbound peer of the most crowded region, so that regions and networks stay', () => {
    const peer = (id: string, host: string, latencyMs: number | null): PeerInfo => {
      return { id, host, address: host, direction: 'outbound', connectedAt: 0, latencyMs }
    }
    expect(leastUseful([])).toBeNull()
    const near = range(4).map(n => peer(`near${n}`, `127.0.0.${n}`, 2 + n / 10))
    const far = range(3).map(n => peer(`far${n}`, `127.0.1.${n}`, 80 + n))
    const order: string[] = []
    for (let left = [...far, ...near]; left.length > 0; left = left.filter(({ id }) => id !== order.at(-1)))
      order.push(leastUseful(left)!.id)
    expect(order).toEqual(['near3', 'far2', 'near2', 'far1', 'near1', 'far0', 'near0'])
    // Three of one network and distance, and a slower one that is alone in its own.
    const crowd = range(3).map(n => peer(`crowd${n}`, `10.1.${n}.1`, 10 + n))
    expect(leastUseful([...crowd, peer('alone', '10.2.0.1', 200)])!.id).toBe('crowd2')
    expect(leastUseful([...crowd, ...range(3).map(n => peer(`silent${n}`, `10.1.9.${n}`, null))])!.id).toBe('silent0')
  })

  test('backoff grows, is capped, and an urgent one stays below a second', () => {
    expect([1, 2, 3, 4].map(failures => backoffMs(failures, 1, false))).toEqual([250, 500, 1_000, 2_000])
    expect(backoffMs(1_000, 1, false)).toBe(60_000)
    expect(backoffMs(1_000, 1, true)).toBe(URGENT_CAP_MS)
  })

  test('with random events no limit is exceeded, and no blocked or backed-off peer is dialled', async () => {
    const step = fc.record({
      kind: fc.constantFrom('wait', 'wait', 'inbound', 'lose', 'offend', 'cut', 'heal'),
      n: fc.nat(80),
      ms: fc.integer({ min: 10, max: 5_000 }),
    })
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 1e9 }), fc.array(step, { maxLength: 120 }), (seed, steps) => {
        const world = new World(seed)
        for (const { kind, n, ms } of steps) {
          const id = `p${n}`
          if (kind === 'inbound' && !world.up.has(id) && !world.keeper.denies(id, world.now)) world.open(id, 'inbound')
          if (kind === 'lose') world.close(id)
          if (kind === 'offend') world.keeper.offended(id, 'rejected-block', world.now)
          if (kind === 'cut') world.reachable = other => Number(other.slice(1)) % 2 === n % 2
          if (kind === 'heal') world.reachable = () => true
          const before = new Map(world.keeper.book.entries().map(entry => [entry.id, { ...entry }]))
          const running = new Set(world.dialling.keys())
          const plan = world.step(kind === 'wait' ? ms : 10)
          expect(world.dialling.size).toBeLessThanOrEqual(MAX_DIALS)
          for (const dial of plan.connect) {
            expect(world.keeper.denies(dial.peer.id, world.now)).toBe(false)
            expect(world.up.has(dial.peer.id)).toBe(false)
            const entry = world.keeper.book.get(dial.peer.id)!
            const same = entry.failures === before.get(entry.id)?.failures
            if (same && running.has(entry.id)) expect.unreachable(`${entry.id} is dialled twice`)
            expect(isDue(entry, world.now, true)).toBe(true)
          }
          const inbound = [...world.up.values()].filter(peer => peer.direction === 'inbound')
          expect(inbound.length).toBeLessThanOrEqual(limits.inbound)
          for (const [, peers] of Map.groupBy(inbound, peer => peer.host))
            expect(peers.length).toBeLessThanOrEqual(limits.perHost)
          expect(world.outbound()).toBeLessThanOrEqual(limits.outbound + OUTBOUND_SLACK)
          for (const peer of world.up.keys()) expect(world.keeper.denies(peer, world.now)).toBe(false)
        }
      }),
      { numRuns: 150 },
    )
  })
})

test.each([
  [true, [0, 1]],
  [false, [1, 1]],
])(
  'a full node keeps a new peer until it has had time to ask for addresses, if bootstrap is %s',
  (isBootstrap, dropped) => {
    const world = new World(1)
    const keeper = new PeerKeeper({ self: 'self', bootstrap: [], static: [], limits, rng: seeded(1), isBootstrap })
    const peers = range(limits.inbound).map(n => world.info(`p${n}`, 'inbound'))
    world.now += 60_000
    peers.push(world.info('p30', 'inbound'))
    expect(
      [BOOTSTRAP_GRACE_MS - 1, BOOTSTRAP_GRACE_MS].map(ms => keeper.plan(peers, world.now + ms).disconnect.length),
    ).toEqual(dropped)
  },
)

test('a full bootstrap node evicts at once when it has more than a few visitors', () => {
  const world = new World(1)
  const keeper = new PeerKeeper({ self: 'self', bootstrap: [], static: [], limits, rng: seeded(1), isBootstrap: true })
  const peers = range(limits.inbound).map(n => world.info(`p${n}`, 'inbound'))
  world.now += 60_000
  peers.push(...range(MAX_VISITORS + 2).map(n => world.info(`p${30 + n}`, 'inbound')))
  expect(keeper.plan(peers, world.now).disconnect).toHaveLength(2)
})

test('a new node takes few slots of the bootstrap nodes, and finds those that answer', () => {
  const world = new World(1, 10, 0)
  for (const _ of range(8)) world.step(250)
  expect(world.outbound()).toBe(MAX_BOOTSTRAP_PEERS)

  const unlucky = new World(1, 10, 0)
  unlucky.reachable = id => id === 'p7'
  for (const _ of range(120)) unlucky.step(250)
  expect([...unlucky.up.keys()]).toEqual(['p7'])
})

test('a node that is cut off from its bootstrap nodes tries others, and returns to the lost ones', () => {
  const world = new World(1, 6, 0)
  const reached = new Set<string>()
  for (const _ of range(3)) {
    for (const __ of range(40)) world.step(250)
    expect(world.outbound()).toBe(MAX_BOOTSTRAP_PEERS)
    for (const id of [...world.up.keys()]) {
      reached.add(id)
      world.close(id)
    }
    world.reachable = id => !reached.has(id)
  }
  world.reachable = () => true
  for (const _ of range(40)) world.step(250)
  expect(world.outbound()).toBe(Math.min(6, limits.outbound))
})

/** Steps the world while the peers that are `full` close each connection after `keptMs`. Returns how often they were dialled. */
function dialsOfFull(world: World, isFull: (id: string) => boolean, keptMs: number, seconds: number): number {
  let dials = 0
  for (const _ of range(4 * seconds)) {
    for (const { id, connectedAt } of world.up.values())
      if (isFull(id) && world.now - connectedAt >= keptMs) world.close(id)
    dials += world.step(250).connect.filter(({ peer }) => isFull(peer.id)).length
  }
  return dials
}

describe('peers without a free slot', () => {
  test.each([0, BOOTSTRAP_GRACE_MS])(
    'a node that has joined does not return to bootstrap nodes that kept it %i ms',
    keptMs => {
      const world = new World(1, 3, 40)
      const isFull = (id: string) => world.keeper.kindOf(id) === 'bootstrap'
      expect(dialsOfFull(world, isFull, keptMs, 100)).toBeLessThanOrEqual(3 * (FREE_BOOTSTRAP_DISCONNECTS + 1))
      expect(world.outbound()).toBe(limits.outbound)
      expect(world.keeper.lost(world.now)).toBe(0)
    },
  )

  test('a node with enough peers stops dialling one that evicts it each time', () => {
    const world = new World(1, 0, 40)
    world.run(10_000)
    const [full] = world.up.keys()
    expect(dialsOfFull(world, id => id === full, 0, 100)).toBe(FREE_EARLY_DISCONNECTS + 1)
    expect(world.outbound()).toBe(limits.outbound)
  })

  test.each(range(10, 1))('a node without addresses finds the one bootstrap node with room (seed %i)', seed => {
    const world = new World(seed, 10, 0)
    dialsOfFull(world, id => id !== 'p7', BOOTSTRAP_GRACE_MS, 35)
    expect(world.up.has('p7')).toBe(true)
  })

  test('a node with free slots visits ever more rarely, and stays when there is room', () => {
    const world = new World(1, 1, 2)
    const isFull = (id: string) => id === 'p0'
    expect(dialsOfFull(world, isFull, BOOTSTRAP_GRACE_MS, 30)).toBeGreaterThan(5)
    dialsOfFull(world, isFull, BOOTSTRAP_GRACE_MS, 90)
    expect(dialsOfFull(world, isFull, BOOTSTRAP_GRACE_MS, 600)).toBe(600_000 / BACKOFF_CAP_MS)
    world.run(BACKOFF_CAP_MS + 1_000)
    expect([...world.up.keys()].sort()).toEqual(['p0', 'p1', 'p2'])
  })

  test('a node with enough peers tests a full bootstrap node with its feelers', () => {
    const world = new World(1, 1, limits.outbound)
    dialsOfFull(world, id => id === 'p0', BOOTSTRAP_GRACE_MS, 30)
    world.run(FEELER_INTERVAL_MS)
    expect(world.up.has('p0')).toBe(true)
  })

  test('a bootstrap node that dies right after the dial is not taken for full', () => {
    const world = new World(1, 1, 40)
    world.run(1_000)
    world.reachable = id => id !== 'p0'
    world.close('p0')
    world.run(20_000)
    world.reachable = () => true
    world.run(2_000)
    expect(world.up.has('p0')).toBe(true)
  })

  test('a full bootstrap node that stops answering is sought like a lost peer', () => {
    const world = new World(1, 1, limits.outbound)
    dialsOfFull(world, id => id === 'p0', BOOTSTRAP_GRACE_MS, 30)
    world.reachable = id => id !== 'p0'
    world.run(FEELER_INTERVAL_MS)
    world.reachable = () => true
    world.run(7_000)
    expect(world.up.has('p0')).toBe(true)
  })

  test('a bootstrap node that the node may not dial does not reserve its last slot', () => {
    const world = new World(1, MAX_BOOTSTRAP_PEERS + 1, 1, { ...limits, outbound: MAX_BOOTSTRAP_PEERS + 1 })
    world.run(2_000)
    world.reachable = id => id !== 'p3'
    world.close('p3')
    world.run(10_000)
    world.reachable = () => true
    world.run(6_000)
    expect(world.up.has('p3')).toBe(true)
  })

  test('a node that is cut off sends no scout to a full bootstrap node', () => {
    const world = new World(1, 1, 30)
    dialsOfFull(world, id => id === 'p0', BOOTSTRAP_GRACE_MS, 30)
    const scouts = range(20).flatMap(
      step => world.keeper.plan([...world.up.values()], world.now + 1_000 * step, true).connect,
    )
    expect(scouts.map(({ reason }) => reason)).toContain('scout')
    expect(scouts.map(({ peer }) => peer.id)).not.toContain('p0')
  })

  test('dead peers do not keep a node from a bootstrap node that was full and then cut off', () => {
    const world = new World(1, 1, 3, { ...limits, outbound: 1 })
    for (const id of ['p1', 'p2', 'p3']) world.keeper.book.succeeded(id, world.now)
    world.reachable = id => id === 'p0'
    dialsOfFull(world, id => id === 'p0', BOOTSTRAP_GRACE_MS, 60)
    world.reachable = () => false
    world.close('p0')
    world.run(60_000)
    world.reachable = id => id === 'p0'
    world.run(60_000)
    expect(world.up.has('p0')).toBe(true)
  })
})
