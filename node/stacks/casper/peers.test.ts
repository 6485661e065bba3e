// Which addresses a node dials when an unknown node connects to it.
import { Duplex } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { PeerAddress } from '../../port/stack.ts'
import { Channel } from './channel.ts'
import { laneLimits, laneLimitsOf } from './limits.ts'
import { Peers, SYMMETRY_DEADLINE_MS } from './peers.ts'

/** The addresses dialled until the deadline for a peer that connects from 10.0.0.2 and claims to listen on 10.9.9.9. */
async function dialledBack(known: readonly PeerAddress[]): Promise<string[]> {
  const dialled: string[] = []
  let now = 1_000_000
  const peers = new Peers({
    self: 'self',
    dial: async ({ addresses }) => {
      dialled.push(...addresses)
      throw new Error('connection refused')
    },
    limits: { inbound: 8, perHost: 8 },
    deny: () => false,
    now: () => now,
    onSymmetric: () => undefined,
    onLost: () => undefined,
    onOffence: () => undefined,
  })
  for (const peer of known) peers.learn(peer)
  const socket = new Duplex({ read: () => undefined })
  const channel = new Channel(socket, { maxBytes: laneLimits(1), room: laneLimitsOf(1), onTraffic: () => undefined })
  peers.accept({ peer: 'stranger', certificateId: '01', address: '/ip4/10.9.9.9/tcp/4001', host: '10.0.0.2', channel })
  for (const end = now + SYMMETRY_DEADLINE_MS; now <= end; now += 1_000) {
    await setImmediate()
    peers.tick()
  }
  expect(channel.closed.aborted).toBe(true)
  return dialled
}

test('an unknown peer is dialled back with backoff, at the host it connects from', async () => {
  const dialled = await dialledBack([{ id: 'another', addresses: ['/ip4/10.9.9.9/tcp/4001'] }])
  expect(new Set(dialled)).toEqual(new Set(['/ip4/10.0.0.2/tcp/4001']))
  expect(dialled.length).toBeGreaterThan(2)
  expect(dialled.length).toBeLessThan(8)
})

test('a peer is also dialled back at addresses from other sources', async () => {
  const dialled = await dialledBack([{ id: 'stranger', addresses: ['/ip4/10.9.9.9/tcp/4001'] }])
  expect(dialled.slice(0, 3)).toEqual(['/ip4/10.0.0.2/tcp/4001', '/ip4/10.9.9.9/tcp/4001', '/ip4/10.0.0.2/tcp/4001'])
})
