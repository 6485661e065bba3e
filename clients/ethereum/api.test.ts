import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import type { ChainApiParts } from '../observer/chain-api.ts'
import { ethereumApi } from './api.ts'

/** Serves one unlocked account, whose pool and nonce the test changes at will. */
async function start() {
  const client = { nonce: 0, pool: new Map<string, number>() }
  const server = createServer(async (request, response) => {
    const { method, params } = JSON.parse(await text(request))
    const results: Record<string, () => unknown> = {
      eth_accounts: () => ['0x01'],
      eth_getTransactionReceipt: () => null,
      eth_getTransactionCount: () => `0x${client.nonce}`,
      eth_getTransactionByHash: () =>
        client.pool.has(params[0]) ? { nonce: `0x${client.pool.get(params[0])}` } : null,
      eth_sendTransaction() {
        const nonce = client.nonce + client.pool.size
        const id = `0x${`${nonce}${params[0].data.slice(2)}`.padStart(64, '0')}`
        client.pool.set(id, nonce)
        return id
      },
    }
    response.end(JSON.stringify({ result: results[method] ? results[method]() : '0x0' }))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  const { port } = server.address() as AddressInfo
  const config = { name: 'a', nodes: [{ name: 'a' }], client: { host: '127.0.0.1', api: port } }
  const api = ethereumApi({ config } as unknown as ChainApiParts)
  const send = async (index: number) => ((await api.submit!(Buffer.from(`trellis-1-${index}`))) as { id: string }).id
  return { client, api, send }
}

test('a canary that the client has dropped stays lost when the next one takes its nonce', async () => {
  const { client, api, send } = await start()
  const lost = await send(0)
  client.pool.clear()
  expect(await send(1)).not.toBe(lost)
  client.nonce = 1
  expect(await api.transaction!(lost)).toBeUndefined()
})

test('a canary whose nonce a transaction of another node has taken is displaced', async () => {
  const { client, api, send } = await start()
  const id = await send(0)
  expect(await api.transaction!(id)).toMatchObject({ state: 'pending' })
  client.pool.clear()
  expect(await api.transaction!(id)).toBeUndefined()
  client.nonce = 1
  await expect(api.transaction!(id)).rejects.toMatchObject({ status: 410 })
})
