// Every kind of flood is reported as an offence of its sender; late answers are not.
// @module-tag gate
import { expect, onTestFinished, test } from 'vitest'
import type { WebSocket } from 'ws'
import { startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { introduce, sendTo, upgraded } from '../../../test/fixtures/node/websocket-peers.ts'
import { announcementOf, messageId } from './announcements.ts'
import { textOf } from './messages.ts'

let nextIndex = 4_401
/** The node's clock is stopped, so that no rate limit refills during a test. */
async function met(): Promise<{ node: TestNode; socket: WebSocket }> {
  const now = Date.now()
  const node = await startNode({ index: nextIndex++, kind: 'websocket', stack: { now: () => now } })
  onTestFinished(() => node.stack.stop())
  const socket = await upgraded(node)
  introduce(socket)
  await until(
    () => node.connected.length === 1,
    () => node.connected,
  )
  return { node, socket }
}

const object = new Uint8Array(10)
const block = announcementOf('block', messageId('block', object), object)
const answer = { request: 7, frames: [textOf(new Uint8Array(1_000_000))] }
test.each<[string, number, (socket: WebSocket) => void]>([
  ['duplicates', 510, socket => sendTo(socket, block)],
  ['requests', 2_010, socket => sendTo(socket, { type: 'PEER_DISCOVERY', request: 1 })],
  ['answers without a request', 70, socket => sendTo(socket, { type: 'BLOCK_RESPONSE', ...answer })],
  ['PONG messages', 2_010, socket => sendTo(socket, { type: 'PONG', nonce: 1 })],
  ['ping frames', 2_010, socket => socket.ping()],
  ['pong frames', 2_010, socket => socket.pong()],
])('a flood of %s is reported', async (_, times, send) => {
  const { node, socket } = await met()
  for (let sent = 0; sent < times; sent++) send(socket)
  await until(
    () => node.offences.length > 0,
    () => node.disconnected,
  )
  expect(node.offences).toEqual([{ peer: node.connected[0]!.id, offence: 'message-flood' }])
})

test('answers to cancelled requests are not reported', async () => {
  const { node, socket } = await met()
  for (let request = 0; request < 20; request++) {
    const given = new AbortController()
    const options = { timeoutMs: 5_000, signal: given.signal }
    const asked = node.stack.request(node.connected[0]!.id, 'status', object, options)[Symbol.asyncIterator]().next()
    given.abort()
    await expect(asked).rejects.toMatchObject({ code: 'closed' })
    sendTo(socket, { type: 'SYNC_RESPONSE', method: 'status', ...answer, request })
  }
  sendTo(socket, block)
  await until(
    () => node.received.length === 1,
    () => node.disconnected,
  )
  expect(node.offences).toEqual([])
})
