// A node starts from a snapshot: with a lying peer, kills, peers that need old blocks, and a wallet.
// @module-tag full

import { afterAll, beforeAll, expect, test } from 'vitest'
import { Chain, decodeHeader, encodeHeader } from '../../node/chain/index.ts'
import { Store } from '../../node/store/store.ts'
import { Network, until } from '../support/network.ts'
import { type PreparedChain, prepareChain } from '../support/prepared-chain.ts'

const joiner = 'full-0'
const liar = 'full-1'
const honest = 'full-2'
const second = 'full-3'
const thorough = 'full-4'
/** Its headers take two parts. */
const BASE = 520
const { signal } = new AbortController()

let chain: PreparedChain
let network: Network
beforeAll(async () => {
  chain = await prepareChain({ blocks: BASE + 10, transactionsPerBlock: 1, fullNodes: 5 })
  network = await Network.create(chain.yaml, {
    configure: config => ([joiner, second].includes(config.name) ? { ...config, sync: 'snapshot' } : config),
  })
  for (const name of [liar, honest]) await chain.copyTo(network.node(name).dataDir)
  await forgeFirstHeader(network.node(liar).dataDir)
})
afterAll(async () => {
  await network?.stop()
  await chain?.remove()
})

async function forgeFirstHeader(dataDir: string): Promise<void> {
  const store = await Store.open(dataDir, new Chain(chain.expanded.genesis).genesisHash)
  const hash = (await store.mainAt(1))!
  const { message } = decodeHeader((await store.header(hash))!)
  await store.putHeaders([{ hash, header: encodeHeader({ message, signature: message.ticket }) }])
  await store.close()
}

/** The sum of the series of a metric whose labels match the pattern. */
async function metric(name: string, series: string, labels = ''): Promise<number> {
  const text = await (await fetch(`${network.node(name).client.endpoint.statusUrl}/metrics`)).text()
  const lines = text.matchAll(new RegExp(`^trellis_node_${series}\\{.*${labels}.* (\\S+)$`, 'gm'))
  return lines.reduce((sum, [, value]) => sum + Number(value), 0)
}

const eventually = (name: string, what: string, condition: () => Promise<boolean>) =>
  until(`${name} ${what}`, 150_000, condition, 200, () => network.log(name))

const caughtUp = (name: string) =>
  eventually(name, 'to catch up', async () => {
    const { head, justified } = await network.status(name)
    return head.hash === chain.head.hash && justified.height > BASE
  })

test('penalises the peer that lies about the last part, and installs nothing', async () => {
  await network.start(liar, joiner)
  await eventually(joiner, 'to see the lie', async () => (await metric(joiner, 'offences_total', 'wrong-snapshot')) > 0)
  expect(await metric(joiner, 'sync_requests_total', 'snapshot.*answered')).toBe(3)
  expect(await network.status(joiner)).toMatchObject({ head: { height: 0 }, sync: { state: 'syncing' } })
})

test('starts again after a kill in the middle, and executes only the blocks above the checkpoint', async () => {
  await Promise.all([network.kill(joiner), network.kill(liar)])
  await network.start(honest, joiner)
  await caughtUp(joiner)
  expect(await network.status(joiner)).toMatchObject({
    head: { work: `${chain.head.work}` },
    finalized: { height: BASE },
    reorgs: { count: 0 },
  })
  expect(await metric(joiner, 'blocks_imported_total')).toBe(chain.head.height - BASE)
})

test('its wallet cannot tell what is below the snapshot, and agrees with the others above it', async () => {
  const resultsAt = async (name: string, height: number) =>
    network.wallet(name).results((await network.node(honest).client.blocks(height, 1, { signal }))[0]!)
  const below = (await resultsAt(honest, BASE))!
  const above = (await resultsAt(honest, BASE + 1))!
  expect([await resultsAt(joiner, BASE), await resultsAt(joiner, BASE + 1)]).toEqual([null, above])
  const ids = [below.transactions[0]!.id, above.transactions[0]!.id, 'ab'.repeat(32)]
  const lookUp = (name: string) => network.wallet(name).query(ids.map(id => ({ kind: 'lookup', id })))
  expect(await lookUp(honest)).toMatchObject([{ height: BASE }, { height: BASE + 1 }, { found: 'nowhere' }])
  expect(await lookUp(joiner)).toMatchObject([{ outcome: 'unknown' }, { height: BASE + 1 }, { outcome: 'unknown' }])
})

test('keeps its chain over a kill, and serves the snapshot itself', async () => {
  await Promise.all([network.kill(joiner), network.kill(honest)])
  await network.start(joiner, second)
  await caughtUp(second)
  for (const name of [joiner, second]) expect(await metric(name, 'base_height')).toBe(BASE)
  await network.kill(second)
})

test('a node that executes everything does not ask it for the blocks that it lacks', async () => {
  const served = await metric(joiner, 'served_requests_total', 'bodies')
  await network.start(thorough)
  await eventually(thorough, 'to have headers', async () => (await network.status(thorough)).sync.state === 'syncing')
  expect(await metric(joiner, 'served_requests_total', 'bodies')).toBe(served)
  await network.start(honest)
  await caughtUp(thorough)
  expect(await metric(thorough, 'offences_total', 'sync-empty-answer')).toBe(0)
})
