import { expect, test } from 'vitest'
import type { PeerInfo } from '../port/stack.ts'
import { type KeeperInit, PeerKeeper } from './keeper.ts'

const at = (id: string, host: string) => ({ id, addresses: [`/ip4/${host}/tcp/1`] })
const connection = (id: string, host: string): PeerInfo => ({
  id,
  host,
  address: '',
  direction: 'outbound',
  connectedAt: 0,
  latencyMs: null,
})
const keeperWith = (init: Partial<KeeperInit>): PeerKeeper =>
  new PeerKeeper({
    self: 'me',
    bootstrap: [],
    static: [],
    limits: { inbound: 8, outbound: 1, perHost: 8 },
    rng: () => 0.5,
    ...init,
  })

test('backs off from a static peer that closes every connection at once, until one lasts', () => {
  const keeper = keeperWith({ static: [at('fixed', '10.1.0.1')] })
  const peer = connection('fixed', '10.1.0.1')
  let dials = 0
  for (let now = 0; now < 60_000; now += 50) {
    if (keeper.plan([], now).connect.length === 0) continue
    dials++
    keeper.connected(peer, now)
    keeper.dialEnded(peer.id, true, now)
    keeper.disconnected(peer, now + 5)
  }
  expect(dials).toBeGreaterThan(10)
  expect(dials).toBeLessThan(25)
  keeper.connected(peer, 60_000)
  keeper.disconnected(peer, 62_000)
  expect(keeper.plan([], 62_000).connect).toHaveLength(1)
})

test.each([true, false])('bans an offender only with scores: %s', hasScores => {
  const keeper = keeperWith({ defences: { scores: hasScores } })
  keeper.offended('peer', 'wrong-network', 0)
  expect(keeper.denies('peer', 0)).toBe(hasScores)
})
