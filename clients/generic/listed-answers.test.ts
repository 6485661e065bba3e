import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import type { ApiSettings } from '../../api/client/client-api.ts'
import { listedAnswers } from './listed-answers.ts'

/** Asks a server about block 7, and returns the requests of the answers and the errors. */
async function askAboutBlock(compare: ApiSettings['compare']): Promise<string[]> {
  const server = createServer((request, response) =>
    response.writeHead(request.url?.startsWith('/gone') ? 404 : 200).end('{"result":1}'),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  const client = { host: '127.0.0.1', api: (server.address() as AddressInfo).port, speaks: { compare } }
  const seen: string[] = []
  await listedAnswers(client).survey(
    { height: 7, hash: 'B7' },
    {
      ask: (_, send) => send().catch(error => void seen.push(error.message)),
      add: (_, request) => void seen.push(request),
    },
  )
  return seen
}

test('notes each request so that a user can repeat it', async () => {
  const requests = await askAboutBlock({
    rewards: { get: '/rewards/{height}' },
    events: { post: '/events', body: { block: '$hash' } },
    receipts: { rpc: 'receipts', params: ['$height'] },
  })
  expect(requests).toEqual(['GET /rewards/7', 'POST /events {"block":"B7"}', 'receipts [7]'])
})

test('does not blame the file for an error of the node', async () => {
  expect(await askAboutBlock({ rewards: { get: '/gone/{height}' } })).toEqual([
    'api.compare.rewards: GET /gone/7 answered HTTP 404 {"result":1}',
  ])
})
