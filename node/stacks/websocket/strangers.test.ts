// Inbound connections that have passed TLS and are not peers yet.
// @module-tag gate
import { once } from 'node:events'
import { afterEach, expect, test } from 'vitest'
import { type NodeOptions, startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { introduce, silent, upgraded } from '../../../test/fixtures/node/websocket-peers.ts'
import { INBOUND_SLACK } from '../limits.ts'
import { MAX_VERSION_BYTES } from './limits.ts'
import { closeSocket } from './peer.ts'

const closers: (() => unknown)[] = []
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

let nextIndex = 4_301
async function victim(limits: NodeOptions['limits']): Promise<TestNode> {
  const node = await startNode({ index: nextIndex++, kind: 'websocket', ...(limits && { limits }) })
  closers.push(() => node.stack.stop())
  return node
}

test.runIf(process.platform === 'linux')(
  'a silent connection counts against the limit of its host, until its deadline',
  async () => {
    const node = await victim({ perHost: 1 })
    const first = await silent(node, '127.78.1.1')
    await expect(silent(node, '127.78.1.1')).rejects.toThrow()
    expect(first.destroyed).toBe(false)
    await until(
      () => first.destroyed,
      () => 'still open',
      30_000,
    )
    introduce(await upgraded(node, '127.78.1.1'))
    await until(
      () => node.connected.length === 1,
      () => node.connected,
    )
  },
)

test('of simultaneous connections only as many become peers as there are places', async () => {
  const node = await victim({ inbound: 0 })
  const sockets = await Promise.all(Array.from({ length: INBOUND_SLACK + 3 }, () => upgraded(node)))
  for (const socket of sockets) introduce(socket)
  const open = () => sockets.filter(({ readyState, OPEN }) => readyState === OPEN).length
  await until(
    () => open() === INBOUND_SLACK && node.connected.length === INBOUND_SLACK,
    () => [open(), node.connected.length],
  )
})

test('the limit per host does not apply to the loopback address that nodes share', async () => {
  const node = await victim({ perHost: 1 })
  for (let count = 1; count <= 3; count++) {
    introduce(await upgraded(node))
    await until(
      () => node.connected.length === count,
      () => node.connected,
    )
  }
})

test('a peer that sends nothing for four seconds is dropped, but not reported', async () => {
  const node = await victim({})
  introduce(await upgraded(node))
  await until(
    () => node.disconnected.length === 1,
    () => node.stack.peers(),
  )
  expect([node.disconnected[0]!.reason, node.offences]).toEqual(['dead link', []])
})

test('a long reason for closing is cut after a whole character', async () => {
  const socket = await upgraded(await victim({}))
  const closed = once(socket, 'close')
  closeSocket(socket, `a${'€'.repeat(100)}`)
  // The other end repeats the code and the reason in its answer.
  const [code, reason] = await closed
  expect([code, String(reason)]).toEqual([1000, `a${'€'.repeat(39)}`])
})

test('a long message before VERSION is refused before it is complete', async () => {
  const node = await victim({})
  const socket = await upgraded(node)
  socket.send('x'.repeat(MAX_VERSION_BYTES + 1), { binary: false, fin: false })
  await until(
    () => node.offences.length > 0,
    () => socket.readyState,
  )
  expect(node.offences.map(({ offence }) => offence)).toEqual(['malformed-frame'])
})
