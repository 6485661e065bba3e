// The Beacon API, with answers that were recorded from Lodestar 1.5.1.
import { once } from 'node:events'
import { appendFileSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { gunzipSync } from 'node:zlib'
import { expect, onTestFinished, test } from 'vitest'
import type { Genesis } from '../../api/configs/node-config.ts'
import { type BeaconApiParts, beaconApi } from '../../clients/ethereum/beacon-api.ts'
import { temporaryRoot } from '../local/testnet-folder.ts'

const genesisHash = 'a'.repeat(64)
/** What the sidecar reads of it. */
const genesis = {
  blockIntervalMs: 3_000,
  checkpointInterval: 8,
  validators: ['a', 'b'].map(publicKey => ({ publicKey, weight: 16 })),
} as Genesis

/** `change` edits the JSON of the record, which has the answers by the body or path of their request. */
async function replay(change = (json: string) => json): Promise<BeaconApiParts> {
  const json = gunzipSync(readFileSync(new URL('records/beacon-answers.json.gz', import.meta.url))).toString()
  const answers = JSON.parse(change(json)) as Record<string, unknown>
  const server = createServer(async (request, response) => {
    response.end(JSON.stringify(answers[(await text(request)) || request.url!] ?? { message: 'not found' }))
  })
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const client = { host: '127.0.0.1', api: (server.address() as AddressInfo).port }
  const { root: dataDir, remove } = temporaryRoot()
  onTestFinished(remove)
  return { config: { genesis, genesisHash, client, dataDir }, peerAt: port => `behind ${port}` }
}

/** The record ends at height 111 in slot 131, a minute after the node `b` was killed. */
async function lookAtBeacon(change?: (json: string) => string, chain: Partial<Genesis> = {}) {
  const parts = await replay(change)
  const api = beaconApi({ ...parts, config: { ...parts.config, genesis: { ...genesis, ...chain } } })
  const head = await api.head()
  return { api, head, blocks: await api.blocks(1, head.height) }
}
const slotAt = (slot: number): number => 1_798_430_759_000 + 3_000 * slot

test('beacon blocks have consecutive heights although slots are empty, and the times of their slots', async () => {
  const { api, head, blocks } = await lookAtBeacon()
  expect(head).toEqual({
    version: 'Lodestar/v1.5.1/2115aa7',
    height: 111,
    hash: blocks[110]!.hash,
    finalized: { hash: blocks[81]!.hash, height: 82 },
  })
  expect(blocks.map(({ parent }) => parent)).toEqual([genesisHash, ...blocks.slice(0, -1).map(block => block.hash)])
  expect(blocks[110]).toMatchObject({ timestamp: slotAt(131), producer: 'a' })
  expect(await api.peers()).toMatchObject([{ id: expect.stringMatching(/^behind .*17500/), direction: 'outbound' }])
})

test('beacon blocks say who missed a slot, who did not vote, and who was slashed', async () => {
  const { blocks } = await lookAtBeacon()
  // The client no longer served the proposers of earlier epochs.
  expect(blocks.flatMap(({ missed = [] }) => missed)).toEqual([{ at: slotAt(129), producer: 'b' }])
  expect(blocks[89]!.participation).toEqual({ epoch: 10, beganAt: slotAt(80), share: 1, absent: [] })
  expect(blocks[103]!.participation).toEqual({ epoch: 13, beganAt: slotAt(104), share: 0.5, absent: ['b'] })
  expect(blocks.flatMap(({ equivocations = [] }) => equivocations)).toEqual([
    { producer: 'a', height: 95 },
    { producer: 'b', height: 95 },
  ])
})

test('votes are absent, and not complete, when a beacon node serves no states', async () => {
  const { head, blocks } = await lookAtBeacon(json => json.replaceAll('/debug/', '/other/'))
  expect(head.height).toBe(111)
  expect(blocks.filter(block => 'participation' in block || 'unsigned' in block)).toEqual([])
})

test('no node is blamed when the weights do not add up to the validators', async () => {
  const { blocks } = await lookAtBeacon(undefined, {
    validators: genesis.validators.map(each => ({ ...each, weight: 1 })),
  })
  expect(blocks.filter(({ producer, missed }) => producer !== '' || missed)).toEqual([])
  expect(blocks[103]!.participation).toStrictEqual({ epoch: 13, beganAt: slotAt(104), share: 0.5 })
  expect(blocks[94]!.equivocations!.map(({ producer }) => producer)).toEqual(['validator 3', 'validator 20'])
})

test('a restarted sidecar does not count the blocks again, also after a crash cut its file off', async () => {
  const parts = await replay()
  const before = beaconApi(parts)
  const after = beaconApi(parts)
  const head = await before.head()
  appendFileSync(`${parts.config.dataDir}/counted-blocks.txt`, `\n112 132 1 ${head.hash} 12`)
  expect(await after.head(() => expect.unreachable('it counts again'))).toEqual(head)
  expect(await before.blocks(1, 111)).toMatchObject([...(await after.blocks(1, 111))])
})

test('an old beacon block is read again by its slot', async () => {
  const other = 'b'.repeat(64)
  const withSlot = (json: string): string => {
    const answers = JSON.parse(json)
    const { data } = answers['/eth/v1/beacon/headers/head']
    return JSON.stringify({ ...answers, '/eth/v1/beacon/headers/131': { data: { ...data, root: `0x${other}` } } })
  }
  const { api, blocks } = await lookAtBeacon(withSlot)
  const [below, newest] = blocks.slice(-2)
  expect(await api.reread!(newest!)).toEqual({ ...newest, nextProposer: undefined, hash: other })
  await expect(api.reread!(below!)).rejects.toThrow('not found')
})

test.each([
  ['_optimistic":false', '_optimistic":true', 'its head is optimistic'],
  ['"0","is_syncing":false', '"9","is_syncing":true', 'it is syncing, 9 slots behind'],
  ['"is_syncing"', '"el_offline":true,"is_syncing"', 'its execution client is offline'],
  ['"SECONDS_PER_SLOT":"3"', '"SECONDS_PER_SLOT":"12"', 'write `blockInterval: 12s`'],
  ['"SLOTS_PER_EPOCH":"8"', '"SLOTS_PER_EPOCH":"32"', 'write `finality: { checkpointInterval: 32 }`'],
])('a beacon node that answers %s with %s has a problem', async (usual, answer, problem) => {
  const { head } = await lookAtBeacon(json => json.replaceAll(usual, answer))
  expect(head).toMatchObject({ height: 111, problem: expect.stringContaining(problem) })
  expect(head.isCatchingUp === true).toBe(/optimistic|syncing/.test(problem))
})

test('the answer of another API is quoted', async () => {
  await expect(beaconApi(await replay(() => '{}')).head()).rejects.toThrow(
    /^unexpected answer to .*: {"message":"not found"}$/,
  )
})
