import { expect, test } from 'vitest'
import { HANDSHAKE_PLACE_MS, MAX_PENDING_INBOUND, PendingHandshakes } from './handshakes.ts'

test.each([
  { hosts: 33, handshakeShares: true, hasRoom: true },
  { hosts: 34, handshakeShares: true, hasRoom: false },
  { hosts: 1, handshakeShares: false, hasRoom: false },
])('$hosts hosts with silent connections leave room: $hasRoom', ({ hosts, handshakeShares, hasRoom }) => {
  const handshakes = new PendingHandshakes({ handshakeShares })
  const silent = Array.from({ length: hosts * MAX_PENDING_INBOUND }, () => new EventTarget())
  for (const [index, connection] of silent.entries())
    handshakes.admit(connection, `10.0.0.${Math.floor(index / MAX_PENDING_INBOUND)}`, 0)
  expect(handshakes.admit(new EventTarget(), '10.1.0.1', 0)).toBe(hasRoom)
  silent[0]!.dispatchEvent(new Event('close'))
  expect(handshakes.admit(new EventTarget(), '10.1.0.2', 0)).toBe(true)
  expect(handshakes.admit(new EventTarget(), '10.1.0.3', HANDSHAKE_PLACE_MS)).toBe(true)
})
