// A status on the stream must say what GET /status would say at that moment, and be silent when that would be.

import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { connect } from 'node:net'
import { Registry } from 'prom-client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { WATCH_PROTOCOL } from '../../api/observing/status-change.ts'
import { requestText } from '../../foundation/net/http-request.ts'
import { HttpError } from '../../runtime/http/errors.ts'
import { startPublicServer } from '../../runtime/http/public.ts'
import type { NodeReader } from '../../runtime/http/view.ts'
import { Events } from '../../runtime/observe/events.ts'
import { SimulatedChain } from '../../test/support/simulated-chain.ts'
import { NodeClient } from './node-client.ts'
import { NodeWatcher } from './node-watcher.ts'

const options = { signal: new AbortController().signal }
const usual = new SimulatedChain(1).status('v-0', 'net', {})

async function startNode(startedAt = 1) {
  const events = new Events()
  const status = vi.fn(() => ({ ...usual, startedAt }))
  const server = await startPublicServer({
    host: '127.0.0.1',
    port: 0,
    onDefect: error => expect.fail(String(error)),
    view: { status } as unknown as NodeReader,
    metrics: { registry: new Registry(), scrape: async () => '' },
    events: { events, startedAt },
  })
  onTestFinished(server.close)
  events.emit({ kind: 'timeout', reason: '' })
  const requests: IncomingMessage[] = []
  server.listening.on('request', request => requests.push(request))
  return { server, events, status, requests, url: `http://127.0.0.1:${server.port}` }
}

async function follow(statusUrl: string) {
  const endpoint = { name: 'v-0', statusUrl, adminUrl: '' }
  const stop = new AbortController()
  const client = new NodeClient(endpoint)
  const onEvent = vi.fn()
  const onGap = vi.fn()
  onTestFinished(() => stop.abort())
  void client.follow({ signal: stop.signal, history: true, onEvent, onGap })
  await expect.poll(() => onEvent).toHaveBeenCalledOnce()
  return { endpoint, client, onEvent, onGap }
}

test('statuses and refusals need no further request, and are checked', async () => {
  const { url, status, requests } = await startNode()
  const { client } = await follow(url)
  expect(await client.status(options)).toEqual(status())
  status.mockThrowOnce(new HttpError('busy', 'no answer yet'))
  await expect(client.status(options)).rejects.toMatchObject({
    name: 'NodeRefused',
    status: 503,
    message: 'no answer yet',
  })
  status.mockReturnValueOnce({ ...usual, pid: -1 })
  await expect(client.status(options)).rejects.toThrow('its status is invalid: pid')
  expect(await client.status(options)).toEqual(status())
  expect(requests).toHaveLength(1)
})

test('the listeners and the rounds of a watcher share one connection, which ends with the last listener', async () => {
  const { url, server, events, status, requests } = await startNode()
  const watcher = new NodeWatcher()
  const listeners = [vi.fn(), vi.fn()]
  const stops = listeners.map(listener => watcher.listen('a', ['v-0'], () => url, listener)!)
  const asking = { testnet: 'net', maxRecent: 1, withinMs: 5_000 }
  const ask = async (port = server.port) =>
    (await watcher.round('a', [{ name: 'v-0', host: '127.0.0.1', port }], asking)).get('v-0')
  await expect.poll(() => requests).toHaveLength(1)
  events.emit({ kind: 'timeout', reason: '' })
  for (const listener of listeners) await expect.poll(() => listener).toHaveBeenCalledOnce()
  stops[0]!()
  expect(await ask()).toMatchObject({ status: { startedAt: 1 } })
  status.mockThrowOnce(new HttpError('bad-answer', 'no hash'))
  expect(await ask()).toMatchObject({ error: 'no hash', isMistake: true })
  expect(await ask((await startNode(2)).server.port)).toMatchObject({ status: { startedAt: 2 } })
  expect(requests).toHaveLength(1)
  stops[1]!()
  await expect.poll(() => requests[0]!.socket.destroyed).toBe(true)
  expect(await ask()).toMatchObject({ status: { startedAt: 1 } })
})

test('an overdue status is never taken for a later one, and its connection does not keep the node silent', async () => {
  const { url, status, requests } = await startNode()
  const { client } = await follow(url)
  const { socket } = requests[0]!
  socket.cork()
  await expect(client.status({ ...options, timeoutMs: 50 })).rejects.toMatchObject({ name: 'TimeoutError' })
  status.mockReturnValue({ ...usual, now: 7 })
  expect(await client.status(options)).toMatchObject({ now: 7 })
  socket.uncork()
  for (let count = 0; count < 3; count++) expect(await client.status(options)).toEqual(status())
  expect(requests.length).toBeLessThan(5)
})

test('a status that is too long for the stream is read without it from then on', async () => {
  const { url, status, requests } = await startNode()
  const { client, onGap } = await follow(url)
  status.mockReturnValue({ ...usual, problem: 'x'.repeat(2_000_000) })
  expect(await client.status(options)).toMatchObject({ name: 'v-0' })
  await expect.poll(() => requests, { timeout: 10_000 }).toHaveLength(3)
  for (let count = 0; count < 2; count++) await client.status(options)
  expect(requests.findLast(({ url }) => url !== '/status')?.socket.destroyed).toBe(false)
  expect(onGap).not.toHaveBeenCalled()
})

test('a node at a new address answers immediately, and its restart is a gap', async () => {
  const before = await startNode(1)
  const after = await startNode(2)
  const { endpoint, client, onEvent, onGap } = await follow(before.url)
  endpoint.statusUrl = after.url
  expect(await client.status(options)).toMatchObject({ startedAt: 2 })
  await before.server.close()
  await expect.poll(() => onEvent, { timeout: 10_000 }).toHaveBeenCalledTimes(2)
  expect(onGap).toHaveBeenCalledOnce()
  await after.server.close()
  await expect(client.status(options)).rejects.toThrow()
})

test('a connection that is not upgraded, as behind a proxy, still gives events and statuses', async () => {
  const { url, status, server, requests } = await startNode()
  Object.assign(server.listening, { shouldUpgradeCallback: () => false })
  const { client } = await follow(url)
  expect(await client.status(options)).toEqual(status())
  expect(requests.at(-1)?.url).toBe('/status')
})

test.each([
  ['h2c', '/status', 200],
  ['trellis-watch', '/v1/events?kinds=none', 400],
])('an upgrade to %s on %s gets the usual answer', async (upgrade, path, status) => {
  const request = { headers: { connection: 'upgrade', upgrade }, withinMs: 5_000, maxBytes: 65_536 }
  expect(await requestText((await startNode()).url + path, request)).toMatchObject({ status })
})

test('a refused upgrade ends its connection, although the client keeps it open', async () => {
  const { server, requests } = await startNode()
  const socket = connect({ host: '127.0.0.1', port: server.port, allowHalfOpen: true }).resume()
  onTestFinished(() => void socket.destroy())
  socket.write(`GET /none HTTP/1.1\r\nhost: node\r\nconnection: upgrade\r\nupgrade: ${WATCH_PROTOCOL}\r\n\r\n`)
  await once(socket, 'end')
  // The idle limit would end it after 30 s, but the supervisor of a pod has none.
  await expect.poll(() => requests[0]!.socket.destroyed, { timeout: 15_000 }).toBe(true)
})
