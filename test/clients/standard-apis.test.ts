// The Beacon API and Substrate's RPC, with answers that were recorded from Lodestar 1.5.1 and Chopsticks 1.5.1.
import { once } from 'node:events'
import { appendFileSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { expect, onTestFinished, test } from 'vitest'
import type { StandardApi } from '../../api/exec.ts'
import { beaconApi } from '../../clients/companion/beacon-api.ts'
import type { StandardApiParts } from '../../clients/companion/standard-api.ts'
import { substrateApi } from '../../clients/companion/substrate-api.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'

const genesisHash = 'a'.repeat(64)

/** `change` edits the JSON of the record, which has the answers by the body or path of their request. */
async function replay(api: StandardApi, change = (json: string) => json): Promise<StandardApiParts> {
  const json = gunzipSync(readFileSync(new URL(`records/${api}-answers.json.gz`, import.meta.url))).toString()
  const answers = JSON.parse(change(json)) as Record<string, unknown>
  const server = createServer(async (request, response) => {
    response.end(JSON.stringify(answers[(await text(request)) || request.url!] ?? { message: 'not found' }))
  })
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const client = { host: '127.0.0.1', api: (server.address() as AddressInfo).port }
  const { root: dataDir, remove } = temporaryRoot()
  onTestFinished(remove)
  return { config: { genesisHash, client, dataDir }, peerAt: port => `behind ${port}`, connections: () => [] }
}

test('beacon blocks have consecutive heights although slots are empty, and the times of their slots', async () => {
  const api = beaconApi(await replay('beacon'))
  const { hash, height, finalized } = await api.head()
  expect([height, finalized]).toEqual([28, undefined])
  const blocks = await api.blocks(1, height)
  expect(blocks.map(({ parent }) => parent)).toEqual([genesisHash, ...blocks.slice(0, -1).map(block => block.hash)])
  // Slot 61.
  expect(blocks[27]).toMatchObject({ hash, timestamp: 1_798_187_820_000 })
  expect(await api.peers()).toMatchObject([{ id: 'behind 17500', direction: 'outbound' }])
})

test('a restarted companion does not count the blocks again, also after a crash cut its file off', async () => {
  const parts = await replay('beacon')
  let requests = 0
  const [before, after] = [beaconApi(parts), beaconApi(parts)]
  const head = await before.head(() => requests++)
  expect(requests).toBe(28)
  appendFileSync(`${parts.config.dataDir}/counted-blocks.txt`, `\n29 1 ${head.hash} 12`)
  expect(await after.head(() => requests++)).toEqual(head)
  expect(requests).toBe(28)
  expect(await after.blocks(1, 28)).toEqual(await before.blocks(1, 28))
})

test('an old beacon block is read again by its slot', async () => {
  const other = 'b'.repeat(64)
  // The record has the header of slot 61 as that of the head.
  const withSlot = (json: string): string => {
    const answers = JSON.parse(json)
    const { data } = answers['/eth/v1/beacon/headers/head']
    return JSON.stringify({ ...answers, '/eth/v1/beacon/headers/61': { data: { ...data, root: `0x${other}` } } })
  }
  const api = beaconApi(await replay('beacon', withSlot))
  await api.head()
  const [below, newest] = await api.blocks(27, 28)
  expect(await api.reread!(newest!)).toEqual({ ...newest, hash: other })
  await expect(api.reread!(below!)).rejects.toThrow('not found')
})

test('a finalized checkpoint gets the height of its block', async () => {
  const hash = '2582baad4d55ebb584a600c87697a7978f4c957358d15d030d3c9d0fd773ddfe'
  const api = beaconApi(await replay('beacon', json => json.replace(/(?<="finalized":\{[^}]*"0x)0{64}/, hash)))
  expect((await api.head()).finalized).toEqual({ hash, height: 27 })
})

test('an optimistic head is no answer', async () => {
  const api = beaconApi(await replay('beacon', json => json.replaceAll('optimistic":false', 'optimistic":true')))
  await expect(api.head()).rejects.toThrow('has not validated its head')
})

test('Substrate has a head, a finalized block, and blocks with the times of their states', async () => {
  const api = substrateApi(await replay('substrate'))
  const { hash, height, finalized } = await api.head()
  expect(finalized).toEqual({ hash, height: 3 })
  expect(await api.blocks(1, height)).toMatchObject([
    { height: 1, parent: genesisHash, timestamp: 1_798_187_445_102 },
    { height: 2 },
    { height: 3, hash, timestamp: 1_798_187_457_102 },
  ])
})

test('the answer of another API is quoted', async () => {
  const api = substrateApi(await replay('beacon'))
  await expect(api.head()).rejects.toThrow('unexpected answer to system_version: {"message":"not found"}')
})
