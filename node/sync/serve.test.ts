import { expect, test } from 'vitest'
import { hashNetwork, nextBlock, signTransaction } from '../../test/fixtures/node/chain.ts'
import { Chain, decodeHeaders, encodeBody } from '../chain/index.ts'
import { poolFilterOf } from '../gossip/pool-filter.ts'
import { HALF_LIFE_MS } from '../peers/score.ts'
import { RequestRefused } from '../port/stack.ts'
import { HEADERS_PER_FRAME, MAX_BODIES_ANSWER_BYTES } from './bounds.ts'
import { defaultQuotas, MAX_REFUSALS, RequestLimits, type ServedMethod } from './limits.ts'
import {
  decodeBodyFrame,
  decodeStatus,
  encodeBodiesRequest,
  encodeHeadersRequest,
  encodePoolRequest,
  encodeStatus,
  type Status,
} from './messages.ts'
import { ReputationBudget, sharedRate } from './reputation-budget.ts'
import { type ServeContext, serve } from './serve.ts'

const network = hashNetwork(2, 1)
const chain = new Chain(network.genesis)
const bodies = new Map<string, Uint8Array>()
for (let i = 0; i < 150; i++) {
  const block = nextBlock(chain, network.validators)
  chain.insert(block)
  bodies.set(chain.head.hash, encodeBody(block.transactions))
}
const transaction = signTransaction(network.accounts[0]!, chain.domain, { payload: new Uint8Array(60_000) })
const status: Status = {
  protocolVersion: 1,
  genesisHash: chain.genesisHash,
  chainId: 'test',
  head: chain.head,
  justified: chain.justified,
  finalized: chain.finalized,
  name: 'server',
  capabilities: [],
}

function server(quotas = defaultQuotas, reputation?: ReputationBudget) {
  const punished: string[] = []
  const heard: Status[] = []
  const context: ServeContext = {
    readers: {
      status: () => status,
      headersAfter: (locator, max) => chain.headersAfter(locator, max),
      body: hash => bodies.get(hash),
      certificates: () => [],
      transaction: () => transaction,
      bestTransactions: () => Array.from({ length: 1_000 }, () => transaction),
    },
    limits: new RequestLimits(quotas),
    reputation,
    now: () => 0,
    punish: (_, offence) => punished.push(offence),
    onStatus: (_, theirs) => heard.push(theirs) > 0,
  }
  const ask = async (method: ServedMethod, bytes: Uint8Array) => {
    const frames: Uint8Array[] = []
    for await (const frame of serve(context, method, bytes, 'peer')) frames.push(frame)
    return frames
  }
  return { ask, punished, heard }
}

test('headers come in frames, after the shared block, and no more than requested', async () => {
  const { ask } = server()
  const frames = await ask('headers', encodeHeadersRequest({ locator: ['ee'.repeat(32), chain.genesisHash], max: 100 }))
  const headers = frames.flatMap(frame => decodeHeaders(frame))
  expect(frames).toHaveLength(Math.ceil(100 / HEADERS_PER_FRAME))
  expect(headers.map(({ message }) => message.height)).toEqual(Array.from({ length: 100 }, (_, i) => i + 1))
  expect(await ask('headers', encodeHeadersRequest({ locator: [chain.head.hash], max: 100 }))).toEqual([])
  expect(await ask('headers', encodeHeadersRequest({ locator: [], max: 100 }))).toEqual([])
})

test('bodies come in the requested order, with a mark for missing ones', async () => {
  const hashes = [chain.head.hash, 'ee'.repeat(32), chain.mainAt(3)!.hash]
  const frames = (await server().ask('bodies', encodeBodiesRequest(hashes))).map(decodeBodyFrame)
  expect(frames).toEqual([bodies.get(hashes[0]!), undefined, bodies.get(hashes[2]!)])
})

test('a bodies answer ends after its byte limit', async () => {
  const big = new Uint8Array(MAX_BODIES_ANSWER_BYTES / 4)
  const hashes = Array.from({ length: 20 }, (_, i) => i.toString(16).padStart(64, '0'))
  for (const hash of hashes) bodies.set(hash, big)
  expect(await server().ask('bodies', encodeBodiesRequest(hashes))).toHaveLength(4)
})

test('a pool answer is bounded in bytes', async () => {
  const frames = await server().ask('pool', encodePoolRequest([]))
  expect(frames.length).toBeLessThanOrEqual(18)
})

test('a pool answer omits what is in the filter', async () => {
  const answerTo = (filtered: (typeof transaction)[]) => server().ask('pool', poolFilterOf(filtered, Math.random))
  expect(await answerTo([transaction])).toHaveLength(0)
  expect(await answerTo([])).not.toHaveLength(0)
})

test('takes a status and answers with its own', async () => {
  const { ask, heard } = server()
  const [frame] = await ask('status', encodeStatus({ ...status, name: 'asker' }))
  expect(decodeStatus(frame!)).toEqual({
    ...status,
    head: { hash: chain.head.hash, height: 150, work: chain.head.work },
  })
  expect(heard.map(({ name }) => name)).toEqual(['asker'])
})

test('a malformed request is refused and punished', async () => {
  const { ask, punished } = server()
  await expect(ask('headers', new Uint8Array(3))).rejects.toMatchObject({ code: 'malformed' })
  expect(punished).toEqual(['sync-malformed-request'])
})

test('ten thousand requests are punished, and served in bounded number', async () => {
  const { ask, punished } = server({ ...defaultQuotas, bodies: { perSecond: 10, burst: 20 } })
  let served = 0
  for (let i = 0; i < 10_000; i++) {
    try {
      await ask('bodies', encodeBodiesRequest([chain.head.hash]))
      served++
    } catch (error) {
      expect(error).toBeInstanceOf(RequestRefused)
    }
  }
  expect(served).toBe(20)
  expect(punished.length).toBeGreaterThan(9_000)
  expect(new Set(punished)).toEqual(new Set(['sync-rate-limited']))
})

test.each([
  { peer: 'in good standing', score: 0, height: 150, served: 40, isPunished: false },
  { peer: 'with a low score', score: -10, height: 150, served: 0, isPunished: false },
  { peer: 'that fetches the chain a third time', score: 0, height: 3, served: 7, isPunished: true },
])(
  'once others have spent the shared budget, a peer $peer gets $served bodies',
  async ({ score, height, served, isPunished }) => {
    const reputation = new ReputationBudget({ scoreOf: peer => (peer === 'peer' ? score : -15), height: () => height })
    reputation.sent('other', 'headers', 2 * sharedRate.burst, 0)
    const { ask, punished } = server(defaultQuotas, reputation)
    const request = encodeBodiesRequest([...bodies.keys()].slice(0, 4))
    let frames = 0
    for (let i = 0; i < 10; i++) frames += (await ask('bodies', request).catch(() => [])).length
    expect([frames, punished.length > 0]).toEqual([served, isPunished])
    expect(await ask('status', encodeStatus(status))).toHaveLength(1)
  },
)

test('the bodies that a peer has fetched count less as time passes', () => {
  const reputation = new ReputationBudget({ scoreOf: () => 0, height: () => 3 })
  for (let body = 0; body < 10; body++) reputation.sent('peer', 'bodies', 1, 0)
  expect([1_000, HALF_LIFE_MS].map(now => reputation.isGreedy('peer', now))).toEqual([true, false])
})

test('a flood stays an offence while the chain grows, until the peer connects again', () => {
  let height = 3
  const reputation = new ReputationBudget({ scoreOf: () => 0, height: () => height })
  for (let body = 0; body < 10; body++) reputation.sent('peer', 'bodies', 1, 0)
  height = 30
  reputation.sent('peer', 'bodies', 1, 0)
  expect(reputation.isFlooding('peer')).toBe(true)
  reputation.connected('peer')
  expect(reputation.isFlooding('peer')).toBe(false)
})

test('a greedy peer is punished although the shared budget begins each of its answers', async () => {
  let now = 0
  const reputation = new ReputationBudget({ scoreOf: () => 0, height: () => 0 })
  const punished: string[] = []
  const context = {
    readers: { body: () => new Uint8Array(sharedRate.burst) },
    limits: new RequestLimits(),
    reputation,
    now: () => now,
    punish: (_: string, offence: string) => punished.push(offence),
  } as unknown as ServeContext
  for (let request = 0; request <= MAX_REFUSALS + 1; request++, now += 1_100)
    expect(
      await Array.fromAsync(serve(context, 'bodies', encodeBodiesRequest([chain.head.hash]), 'peer')),
    ).toHaveLength(1)
  expect(punished).toContain('sync-rate-limited')
})
