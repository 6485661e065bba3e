import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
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
    expect(await send(path)).toEqual({ answer: expect.stringContaining('is closed to other pods'), arrived: 0 })
  },
)

test.each(['/', '/greeting', '/status?word=greet', '/100%'])('forwards %s', async path => {
  expect(await send(path)).toEqual({ answer: 'answer 1', arrived: 3 })
})
