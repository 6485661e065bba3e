import { setImmediate } from 'node:timers/promises'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { ed25519Key, ed25519Network, signTransaction } from '../../test/fixtures/node/chain.ts'
import {
  Chain,
  decodeBody,
  encodeBody,
  encodeTransaction,
  type SignedTransaction,
  transactionId,
} from '../chain/index.ts'
import { Pool } from '../chain/pool.ts'
import { MAX_TRANSACTION_MESSAGE_BYTES } from '../port/stack.ts'
import {
  MAX_BYTES_IN_PROGRESS,
  MAX_RETURNED,
  MAX_UNVERIFIED,
  MAX_WAITING_GOSSIP_BYTES,
  MAX_WAITING_PULLS,
  Mempool,
  splitIntoMessages,
} from './mempool.ts'
import { Verifier } from './verifier.ts'

const network = await ed25519Network(1, 2)
const [rich] = network.accounts
const stranger = await ed25519Key('nobody')

function setUp() {
  const chain = new Chain(network.genesis)
  const pool = new Pool(chain.domain)
  const sent: Uint8Array[] = []
  const outcomes: string[] = []
  let verified = 0
  class Counting extends Verifier {
    override verify(...[jobs, options]: Parameters<Verifier['verify']>) {
      verified += jobs.length
      return super.verify(jobs, options)
    }
  }
  const mempool = new Mempool({
    pool,
    verifier: new Counting(),
    domain: chain.domain,
    blockIntervalMs: 1_000,
    account: address => chain.account(address),
    publish: async (_topic, bytes) => sent.push(bytes),
    offered: (source, outcome) => outcomes.push(`${source} ${outcome}`),
  })
  const pay = (nonce: number, payloadBytes = 0): SignedTransaction =>
    signTransaction(rich!, chain.domain, { nonce, payload: new Uint8Array(payloadBytes) })
  return { chain, pool, mempool, sent, pay, outcomes, verified: () => verified }
}

test('publishes again what its own clients have waited for during three blocks, and nothing newer', async () => {
  const { chain, pool, mempool, sent, pay } = setUp()
  const add = (nonce: number) => pool.add(pay(nonce), address => chain.account(address))
  const repeatedAt = (height: number): number[] => {
    mempool.repeatStalled(height)
    return sent.splice(0).flatMap(bytes => decodeBody(bytes).map(({ message }) => message.nonce))
  }
  await mempool.submit(pay(0), 'http')
  mempool.stop()
  pool.add(signTransaction(network.accounts[1]!, chain.domain, { nonce: 0 }), address => chain.account(address))
  add(1)
  expect(repeatedAt(10)).toEqual([])
  add(2)
  expect(repeatedAt(12)).toEqual([])
  expect(repeatedAt(13)).toEqual([0, 1])
  expect(repeatedAt(16)).toEqual([0, 1, 2])
})

test('no message exceeds the limit of peers, whatever the size of the transactions', () => {
  const { pay } = setUp()
  for (const bytes of [0, 200, 1_024, 20_000, 65_536]) {
    const all = Array.from({ length: 300 }, (_, nonce) => pay(nonce, bytes))
    const messages = [...splitIntoMessages(all)]
    expect(messages.flat()).toEqual(all)
    for (const message of messages) {
      expect(encodeBody(message).length).toBeLessThanOrEqual(MAX_TRANSACTION_MESSAGE_BYTES)
      expect(message.length).toBeLessThanOrEqual(256)
    }
  }
})

test('transactions returned by a reorg are sent in such messages, after the missed blocks', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const { chain, pool, mempool, sent, pay } = setUp()
  const all = Array.from({ length: 200 }, (_, nonce) => pay(nonce, 1_024))
  for (const transaction of all) pool.add(transaction, address => chain.account(address))
  mempool.respread(pool.all().map(signed => transactionId(signed, new Chain(network.genesis).domain)))
  expect(sent).toEqual([])
  vi.runAllTimers()
  expect(sent.flatMap(bytes => decodeBody(bytes))).toHaveLength(200)
  for (const bytes of sent) expect(bytes.length).toBeLessThanOrEqual(MAX_TRANSACTION_MESSAGE_BYTES)
})

test('a peer that reconnects again and again waits for one pull, and none outlives the stop', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const { mempool } = setUp()
  const stack = { request: vi.fn() }
  for (const peer of ['a', 'a', 'a', 'b']) mempool.pull(stack, peer, [])
  vi.runAllTimers()
  mempool.pull(stack, 'a', [])
  mempool.stop()
  vi.runAllTimers()
  expect(stack.request.mock.calls.map(([peer]) => peer).sort()).toEqual(['a', 'b'])
})

test('the pulls and the returned transactions that wait are bounded, and neither keeps the other out', () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const { chain, pool, mempool, sent, pay } = setUp()
  const stack = { request: vi.fn() }
  for (let peer = 0; peer <= MAX_WAITING_PULLS; peer++) mempool.pull(stack, String(peer), [])
  const returned = [pay(0), pay(1)]
  for (const transaction of returned) pool.add(transaction, address => chain.account(address))
  mempool.respread(returned.map(signed => transactionId(signed, chain.domain)))
  mempool.respread(Array.from({ length: MAX_RETURNED - 1 }, (_, evicted) => String(evicted)))
  vi.runAllTimers()
  expect(stack.request).toHaveBeenCalledTimes(MAX_WAITING_PULLS)
  expect(sent.flatMap(bytes => decodeBody(bytes)).map(({ message }) => message.nonce)).toEqual([1])
})

describe('gossip', () => {
  test('is forwarded only when the pool took something', async () => {
    const { mempool, pay } = setUp()
    const message = encodeBody([pay(0), pay(1)])
    expect(await mempool.onGossip(message)).toBe('accept')
    expect(await mempool.onGossip(message)).toBe('ignore')
    expect(await mempool.onGossip(encodeBody([pay(1), pay(2)]))).toBe('accept')
  })

  test('transactions of empty accounts are neither verified nor forwarded', async () => {
    const { chain, mempool, outcomes, verified } = setUp()
    const broke = Array.from({ length: 100 }, (_, nonce) => signTransaction(stranger, chain.domain, { nonce }))
    expect(await mempool.onGossip(encodeBody(broke))).toBe('ignore')
    expect(await mempool.submit(broke[0]!, 'http')).toMatchObject({ kind: 'refused', code: 'insufficient-balance' })
    expect(verified()).toBe(0)
    expect(new Set(outcomes)).toEqual(new Set(['gossip insufficient-balance', 'http insufficient-balance']))
  })

  test('a forged transaction is its sender’s fault, and the rest is not verified', async () => {
    const { mempool, pay, verified, pool } = setUp()
    const forged = Array.from({ length: 256 }, (_, nonce) => ({ ...pay(nonce), signature: new Uint8Array(64) }))
    expect(await mempool.onGossip(encodeBody(forged))).toBe('reject')
    expect(verified()).toBeLessThan(32)
    expect(pool.count).toBe(0)
  })

  test('a burst is read over many turns of the event loop, and none of it is lost', async () => {
    const { mempool, pay, pool, verified } = setUp()
    const messages = Array.from({ length: 100 }, (_, nonce) => encodeBody([pay(nonce, 32_768)]))
    const verdicts = Promise.all(messages.map(message => mempool.onGossip(message)))
    for (; pool.count < messages.length; await setImmediate())
      expect(verified() - pool.count).toBeLessThanOrEqual(MAX_BYTES_IN_PROGRESS / 32_768)
    expect(new Set(await verdicts)).toEqual(new Set(['accept']))
  })

  test('a burst that needs no verification is spread over turns too', async () => {
    const { mempool, pay, outcomes } = setUp()
    const message = encodeBody([pay(10_000, 32_768)])
    const verdicts = Promise.all(Array.from({ length: 100 }, () => mempool.onGossip(message)))
    await setImmediate()
    expect(outcomes.length).toBeLessThanOrEqual((2 * MAX_BYTES_IN_PROGRESS) / 32_768)
    await verdicts
    expect(outcomes).toHaveLength(100)
  })

  test('messages beyond those that may wait are ignored unread', async () => {
    const { mempool, pay, outcomes } = setUp()
    const message = encodeBody([pay(10_000, 32_768)])
    await Promise.all(Array.from({ length: 400 }, () => mempool.onGossip(message)))
    expect(outcomes).toHaveLength(
      Math.ceil(MAX_BYTES_IN_PROGRESS / message.length) + Math.floor(MAX_WAITING_GOSSIP_BYTES / message.length),
    )
  })

  test('malformed bytes are the sender’s fault', async () => {
    const { mempool, pay } = setUp()
    expect(await mempool.onGossip(encodeTransaction(pay(0)))).toBe('reject')
    expect(await mempool.onGossip(encodeBody([]))).toBe('reject')
  })
})

test('the first batch leaves after 100 ms, and the next half a block interval later', async () => {
  const { mempool, sent, pay } = setUp()
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
  onTestFinished(() => void vi.useRealTimers())
  for (let nonce = 0; nonce < 6; nonce++) {
    await mempool.submit(pay(nonce), 'load')
    vi.advanceTimersByTime(100)
  }
  expect(sent.map(batch => decodeBody(batch).length)).toEqual([1, 5])
})

test('takes few bytes from empty accounts, and the paying transactions beside them', async () => {
  const { chain, mempool, pay, outcomes, sent } = setUp()
  const free = (nonce: number, bytes: number) =>
    signTransaction(stranger, chain.domain, { nonce, amount: 0, fee: 0, payload: new Uint8Array(bytes) })
  expect(await mempool.onGossip(encodeBody([free(0, 100)]))).toBe('accept')
  expect(await mempool.onGossip(encodeBody([free(1, 20_000)]))).toBe('ignore')
  expect(await mempool.onGossip(encodeBody([free(1, 100), pay(0, 20_000)]))).toBe('ignore')
  expect(sent.map(bytes => decodeBody(bytes).length)).toEqual([1])
  expect(outcomes.slice(1)).toEqual(['gossip free-limit', 'gossip free-limit', 'gossip accepted'])
})

test('refuses a client while too many transactions wait for their verification, and takes it afterwards', async () => {
  const { mempool, pay } = setUp()
  onTestFinished(() => mempool.stop())
  const first = pay(0)
  const second = pay(1)
  const waiting = Array.from({ length: MAX_UNVERIFIED }, () => mempool.submit(first, 'http'))
  expect(await mempool.submit(second, 'http')).toMatchObject({ kind: 'refused', code: 'overloaded' })
  await Promise.all(waiting)
  expect(await mempool.submit(second, 'http')).toMatchObject({ kind: 'accepted' })
})
