import { once } from 'node:events'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { MAX_BROWSER_MESSAGE_BYTES } from './connection.ts'
import { listenWithLibp2p } from './libp2p-listener.ts'

/** Starts a listener, and returns the function that opens a socket to it. */
async function listening(): Promise<(origin?: string) => Promise<WebSocket>> {
  const id = '01'.repeat(32)
  const end = { key: id, genesisHash: id, maxBlockBytes: 65_536, onConnection() {}, async *onRequest() {} }
  const { address, close } = await listenWithLibp2p(end, 'websocket')
  onTestFinished(close)
  return async (origin = 'http://127.0.0.1:7470') => {
    const socket = new WebSocket(`ws://127.0.0.1:${/tcp\/(\d+)/.exec(address)![1]}`, { origin })
    await once(socket, 'open')
    onTestFinished(() => socket.terminate())
    return socket
  }
}

test('admits pages of this machine only', async () => {
  const open = await listening()
  await open('http://localhost:7470')
  await expect(open('https://example.org')).rejects.toThrow('401')
})

test('a message above our limit ends its connection and nothing else', async () => {
  const open = await listening()
  const socket = await open()
  socket.send(new Uint8Array(MAX_BROWSER_MESSAGE_BYTES + 1))
  await once(socket, 'close')
  expect((await open()).readyState).toBe(WebSocket.OPEN)
})
