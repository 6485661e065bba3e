// How address book, relay table and policy treat peers behind NAT.
import { expect, test } from 'vitest'
import { withNatMark } from '../../api/configs/nat-address.ts'
import { seededRng } from '../../foundation/math/random.ts'
import type { PeerAddress, PeerInfo } from '../port/stack.ts'
import { type KeeperInit, PeerKeeper } from './keeper.ts'
import { MAX_PUNCHES } from './policy.ts'
import { RELAY_REST_MS } from './relay-table.ts'

const NOW = 1_000_000
const reachable = (id: string): PeerAddress => ({ id, addresses: [`/dns/${id}/tcp/1`] })
const behindNat = (id: string): PeerAddress => ({ id, addresses: [withNatMark(`/dns/${id}/tcp/1`)] })
const homes = Array.from({ length: 20 }, (_, index) => behindNat(`home-${index}`))
const peer = (id: string, connectedAt = NOW): PeerInfo => ({
  id,
  host: id,
  address: '',
  direction: 'outbound',
  connectedAt,
  latencyMs: 1,
})
const keeperOf = (outbound: number, more: Partial<KeeperInit> = {}) =>
  new PeerKeeper({
    self: 'self',
    bootstrap: [reachable('boot')],
    static: [],
    limits: { outbound, inbound: 8, perHost: 8 },
    rng: seededRng('nat'),
    canPunch: true,
    ...more,
  })
const dialled = (keeper: PeerKeeper, ...connected: string[]): string[] =>
  keeper
    .plan(
      connected.map(id => peer(id)),
      NOW,
    )
    .connect.map(dial => dial.peer.id)

test('dials peers behind NAT only once a relay is connected, and a few at a time', () => {
  const keeper = keeperOf(8)
  keeper.discovered(homes, 'exchange', 'gone')
  expect(dialled(keeper)).toEqual(['boot'])
  keeper.dialEnded('boot', true, NOW)
  expect(dialled(keeper, 'boot')).toHaveLength(MAX_PUNCHES)
  keeper.discovered([reachable('server')], 'exchange', 'boot')
  expect(dialled(keeper, 'boot')).toEqual(['server'])
})

test('never dials them if it cannot punch, or if they are static peers', () => {
  const light = keeperOf(8, { canPunch: false })
  light.discovered(homes, 'exchange', 'boot')
  expect(dialled(light, 'boot')).toEqual([])
  expect(dialled(keeperOf(8, { static: homes }), 'boot')).toEqual([])
})

test('seeks a lost reachable peer at once, however many peers behind NAT it has lost', () => {
  const keeper = keeperOf(1)
  const lost = [...homes, reachable('server')]
  keeper.discovered(lost, 'exchange', 'boot')
  for (const { id } of lost) keeper.disconnected(peer(id), NOW)
  expect(dialled(keeper, 'boot')).toEqual(['server', expect.stringMatching(/^home/)])
})

test('returns to a bootstrap node when it has enough peers but has lost one behind NAT', () => {
  const keeper = keeperOf(1)
  keeper.discovered(homes, 'exchange', 'gone')
  expect(dialled(keeper, 'home-0')).toEqual([])
  keeper.disconnected(peer('home-1'), NOW)
  expect(dialled(keeper, 'home-0')).toEqual(['boot'])
})

test('asks the peer that reported an address first, and rests a relay that failed until it reconnects', () => {
  const keeper = keeperOf(8)
  const { relays } = keeper
  keeper.discovered(homes, 'exchange', 'home-1')
  const connected = ['boot', 'home-1', 'home-2'].map(id => peer(id))
  expect(relays.choose('home-0', connected, NOW)).toEqual(['home-1', 'boot'])
  relays.failed('home-0', 'home-1', NOW)
  expect(relays.choose('home-0', connected, NOW + 1)).toEqual(['boot'])
  expect(relays.choose('home-0', [peer('home-1', NOW + 1)], NOW + 1)).toEqual(['home-1'])
  expect(relays.choose('home-0', connected, NOW + RELAY_REST_MS)).toEqual(['boot', 'home-1'])
})
