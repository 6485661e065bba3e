import { once } from 'node:events'
import { Agent, createServer, get, request, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { createMethodFilter } from './method-filter.ts'

const host = '127.0.0.1'

async function listen(server: Server): Promise<number> {
  await once(server.listen({ host, port: 0 }), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  return (server.address() as AddressInfo).port
}

/** Sends a GET, a POST and an upgrade through a filter. Returns the answer to the first, and how many arrived. */
async function send(path: string) {
  let arrived = 0
  const port = await listen(createServer((_, response) => response.end(`answer ${++arrived}`)))
  const filter = createMethodFilter({ host, port, closedMethods: ['greet', 'own_*', 'say/hello'] })
  const url = `http://${host}:${await listen(filter)}${path}`
  const answer = await (await fetch(url)).text()
  await fetch(url, { method: 'POST', body: '{"method":"status"}' })
  await once(new WebSocket(url), 'error')
  return { answer, arrived }
}

test.each(['/greet', '/own_name?a=1', '/v1//greet/', '/%67reet', '/Greet.json', '/say/hello', '/?id=1&method=greet'])(
  'refuses %s, which names a closed method',
  async path => {
    expect(await send(path)).toEqual({ answer: expect.stringContaining('is closed to applications'), arrived: 0 })
  },
)

test.each(['/', '/greeting', '/status?word=greet', '/100%'])('forwards %s', async path => {
  expect(await send(path)).toEqual({ answer: 'answer 1', arrived: 3 })
})

/** Sends a body through a filter. Returns what the client has received, or else the refusal. */
async function post(body: string): Promise<string> {
  const port = await listen(createServer((request, response) => request.pipe(response)))
  const filter = createMethodFilter({ host, port, closedMethods: ['debug_*'], openMethods: ['debug_getBadBlocks'] })
  return await (await fetch(`http://${host}:${await listen(filter)}`, { method: 'POST', body })).text()
}

test.each([
  '{"method":"debug_getBadBlocks","params":[]}',
  '{"method":"createwallet","params":["mine",false,false,"a/passphrase"]}',
  '[{"method":"a","params":[100000000000000000000001]},{"method":"b"}]',
  '{"query":"{ block { number } }"}',
  '\u0001\u0011\u0001\u0001binary',
])('passes the body %j on', async body => {
  expect(await post(body)).toBe(body)
})

test.each([
  ['{"method":"debug_getBadBlocks","params":["bad.json"]}', 'when it gets a path'],
  ['{"method":"createwallet","params":["/home/me/wallet"]}', 'when it gets a path'],
  ['{"method":"createwallet","params":{"wallet_name":"../wallet"}}', 'when it gets a path'],
  ['[{"method":"a"},{"method":"debug_goTrace"}]', 'debug_goTrace is closed'],
  ['{"params":[]', 'expected a JSON-RPC request'],
  ['{"Method":"a"}', 'expected a JSON-RPC request'],
])('refuses the body %j', async (body, why) => {
  expect(await post(body)).toContain(why)
})

test.each([
  [false, 'page.example'],
  [true, host],
])('with isInPod: %s, the client sees the host %s, and one connection for all calls', async (isInPod, seen) => {
  const client = createServer((request, response) =>
    response.end(`${request.headers.host} ${request.socket.remotePort}`),
  )
  const port = await listen(createMethodFilter({ host, port: await listen(client), closedMethods: ['a'], isInPod }))
  const agent = new Agent({ keepAlive: true })
  onTestFinished(() => agent.destroy())
  const ask = async () =>
    text((await once(get({ host, port, agent, headers: { host: 'page.example' } }), 'response'))[0])
  const first = await ask()
  expect([first.split(/[: ]/)[0], await ask()]).toEqual([seen, first])
})

test("answers a call that offers HTTP/2, as Java's HttpClient sends it", async () => {
  const client = createServer((call, response) => call.pipe(response))
  const port = await listen(createMethodFilter({ host, port: await listen(client), closedMethods: ['a'] }))
  const headers = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': 'AAMAAABk' }
  const call = async (body: string) =>
    text((await once(request({ host, port, method: 'POST', headers }).end(body), 'response'))[0])
  expect(await call('{"method":"b"}')).toBe('{"method":"b"}')
  expect(await call('{"method":"a"}')).toContain('is closed to applications')
})
