import type { RequestListener } from 'node:http'
import { expect, onTestFinished, test } from 'vitest'
import { listen } from './http-listener.ts'
import { requestText } from './http-request.ts'

const limits = { withinMs: 30_000, maxBytes: 8 }

async function serve(handler: RequestListener): Promise<string> {
  const server = await listen(handler, { host: '127.0.0.1', port: 0 })
  onTestFinished(() => server.close())
  return `http://127.0.0.1:${server.port}`
}

test('requests share a connection, also when the signal of an answered one aborts', async () => {
  const url = await serve((request, response) => response.end(`${request.socket.remotePort}`))
  const stop = new AbortController()
  const { text } = await requestText(url, { ...limits, signal: stop.signal })
  stop.abort()
  expect((await requestText(url, limits)).text).toBe(text)
})

test("an abort rejects with the signal's reason", async () => {
  const stop = new AbortController()
  const url = await serve(() => stop.abort('enough'))
  await expect(requestText(url, { ...limits, signal: stop.signal })).rejects.toBe('enough')
})

test('an answer that is cut off is an error', async () => {
  const url = await serve((_, response) => response.write('half', () => response.destroy()))
  await expect(requestText(url, limits)).rejects.toMatchObject({ code: 'ECONNRESET' })
})

test('a stream may have any length, and ends when it is silent', async () => {
  const url = await serve((_, response) => response.write('more than eight bytes'))
  const seen: string[] = []
  const stream = { silenceMs: 1_000, onOpen: () => seen.push('open: '), onText: (text: string) => seen.push(text) }
  await expect(requestText(url, { ...limits, stream })).rejects.toMatchObject({ name: 'TimeoutError' })
  expect(seen.join('')).toBe('open: more than eight bytes')
})

test('a refusal is no stream', async () => {
  const url = await serve((_, response) => response.writeHead(503).end('busy'))
  const stream = { silenceMs: 1_000, onOpen: () => expect.unreachable(), onText: () => {} }
  expect(await requestText(url, { ...limits, stream })).toMatchObject({ status: 503, text: 'busy' })
})
