import type { MultiaddrConnection } from '@libp2p/interface'
import { multiaddr } from '@multiformats/multiaddr'
import { expect, test } from 'vitest'
import type { ConnectionTable } from '../connections.ts'
import { connectionGater } from './gater.ts'

test.each([
  ['10.0.0.1', true],
  // Shared by all nodes of a machine without other loopback addresses.
  ['127.0.0.1', false],
])('with as many connections from %s as one host may have, another is refused: %s', async (host, refused) => {
  const gater = connectionGater({
    connections: { inbound: () => 8 } as unknown as ConnectionTable,
    limits: { inbound: 125, perHost: 8 },
    deny: () => false,
    identified: () => undefined,
    dialling: new Map(),
  })
  const connection = Object.assign(new EventTarget(), {
    remoteAddr: multiaddr(`/ip4/${host}/tcp/1`),
  }) as MultiaddrConnection
  expect(await gater.denyInboundConnection!(connection)).toBe(refused)
})
