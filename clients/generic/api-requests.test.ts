import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { objectsOf } from '../../api/parsing/parse.ts'
import { ApiRequests } from './api-requests.ts'

const ADDRESS = `0x${'0'.repeat(39)}1`

test.each([
  [`{ rpc: a, params: [${ADDRESS}, 9223372036854775807, 1.0] }`, `"params":["${ADDRESS}",9223372036854775807,1.0]`],
  ['{ post: /a, body: { amount: 1000000000000000000000001 } }', '{"amount":1000000000000000000000001}'],
  ['{ post: /a, body: 1e18 }', '1e18'],
])('sends the numbers of %s as typed', async (written, sent) => {
  await using server = createServer(async (request, response) => {
    response.setHeader('connection', 'close').end(JSON.stringify({ result: await text(request) }))
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const { request } = JSON.parse(JSON.stringify(objectsOf(`request: ${written}`, 'a.yaml')[0]?.data))
  const { value } = await new ApiRequests({ speaks: { url } }).send('request', request)
  expect(request.rpc ? value : Object(value).result).toContain(sent)
})
