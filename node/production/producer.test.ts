import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { signingKey } from '../../foundation/secrets/ed25519.ts'
import { checked, ed25519Network, makeBlock } from '../../test/fixtures/node/chain.ts'
import { type Block, Chain } from '../chain/index.ts'
import { Producer } from './producer.ts'

const network = await ed25519Network(1, 0)
const key = signingKey(Buffer.from(network.validators[0]!.seed).toString('hex'))

beforeEach(() => {
  vi.useFakeTimers({ now: network.genesis.time + 1_000 })
})
afterEach(() => {
  vi.useRealTimers()
})

function setUp() {
  const chain = new Chain(network.genesis)
  const made: Block[] = []
  const deliver = async (block: Block) => {
    made.push(block)
  }
  let height = 0
  const checkedHeight = () => height
  let importing: Promise<void> = Promise.resolve()
  const settled = (): Promise<void> => importing
  const producer = new Producer({ chain, key, candidates: () => [], deliver, now: Date.now, checkedHeight, settled })
  const knowHeaders = (upTo: number) => {
    height = upTo
  }
  /** Blocks have arrived that are not executed yet. Returns what executes them. */
  const receive = () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    importing = promise
    return resolve
  }
  return { chain, made, producer, knowHeaders, receive }
}

test('builds one block on one head, however often the head moves there', async () => {
  const { chain, made, producer } = setUp()
  producer.start()
  await vi.advanceTimersByTimeAsync(600_000)
  expect(made).toHaveLength(1)
  // The block is still being imported, and a vote moved the head away and back.
  producer.headMoved()
  await vi.advanceTimersByTimeAsync(600_000)
  expect(made).toHaveLength(1)
  expect(chain.insert(checked(chain, made[0]!)).kind).toBe('inserted')
  producer.headMoved()
  await vi.advanceTimersByTimeAsync(600_000)
  expect(made).toHaveLength(2)
  producer.stop()
})

test('does not build beside a block of its own that it did not make in this process', async () => {
  const before = setUp()
  before.producer.start()
  await vi.advanceTimersByTimeAsync(600_000)
  before.producer.stop()
  const { chain, made, producer } = setUp()
  const { head } = chain
  chain.insert(checked(chain, before.made[0]!))
  // The parent is the head here, and the parent of a late draw in a DAG.
  vi.spyOn(chain, 'head', 'get').mockReturnValue(head)
  producer.start()
  await vi.advanceTimersByTimeAsync(600_000)
  expect(made).toEqual([])
  producer.stop()
})

test('executes the blocks that have arrived before it builds one', async () => {
  const { made, producer, receive } = setUp()
  const execute = receive()
  producer.start()
  await vi.advanceTimersByTimeAsync(600_000)
  expect(made).toEqual([])
  execute()
  await vi.advanceTimersByTimeAsync(0)
  expect(made).toHaveLength(1)
  producer.stop()
})

test('does not build on a head that a better chain has left behind, until that chain is dropped', async () => {
  const { made, producer, knowHeaders } = setUp()
  knowHeaders(3)
  producer.start()
  await vi.advanceTimersByTimeAsync(600_000)
  expect(made).toEqual([])
  knowHeaders(2)
  await vi.advanceTimersByTimeAsync(10_000)
  expect(made).toHaveLength(1)
  producer.stop()
})

describe('another block comes first', () => {
  /** Two validators: ours, and one whose block arrives `beforeMs` before our draw ends. */
  async function overtaken(consensus: 'dag' | undefined, beforeMs: number) {
    const { genesis, validators } = await ed25519Network(2, 0, consensus && { consensus })
    const [own, other] = validators
    const ownKey = signingKey(Buffer.from(own!.seed).toString('hex'))
    const chain = new Chain(genesis)
    const made: Block[] = []
    const deliver = async (block: Block) => void made.push(block)
    const parts = {
      chain,
      key: ownKey,
      candidates: () => [],
      deliver,
      now: Date.now,
      checkedHeight: () => 0,
      settled: async () => {},
    }
    const producer = new Producer(parts)
    const wait = chain.waitMs(own!.address, ownKey.sign(chain.ticketRoot()))
    producer.start()
    await vi.advanceTimersByTimeAsync(wait - beforeMs)
    expect(chain.insert(makeBlock(chain, other!)).kind).toBe('inserted')
    const first = chain.head.hash
    producer.headMoved()
    await vi.advanceTimersByTimeAsync(beforeMs)
    producer.stop()
    return { chain, first, beside: made.filter(block => block.header.message.height === 1) }
  }

  test('a draw that is nearly over is finished in a DAG, and the next block merges it', async () => {
    const { chain, first, beside } = await overtaken('dag', 100)
    expect(beside).toHaveLength(1)
    expect(chain.insert(checked(chain, beside[0]!)).kind).toBe('inserted')
    expect(chain.head.hash).toBe(first)
    expect(chain.tips()).toHaveLength(2)
  })

  test('of the draws that ended while blocks were executed, only the last is finished', async () => {
    const { genesis, validators } = await ed25519Network(2, 0, { consensus: 'dag' })
    const [own, other] = validators
    const chain = new Chain(genesis)
    const made: Block[] = []
    const executed = Promise.withResolvers<void>()
    const producer = new Producer({
      chain,
      key: signingKey(Buffer.from(own!.seed).toString('hex')),
      candidates: () => [],
      deliver: async block => void made.push(block),
      now: Date.now,
      checkedHeight: () => 0,
      settled: () => executed.promise,
    })
    producer.start()
    for (let count = 0; count < 3; count++) {
      await vi.advanceTimersByTimeAsync(60_000)
      expect(chain.insert(makeBlock(chain, other!)).kind).toBe('inserted')
      producer.headMoved()
    }
    await vi.advanceTimersByTimeAsync(60_000)
    executed.resolve()
    await vi.advanceTimersByTimeAsync(0)
    producer.stop()
    expect(made.map(block => block.header.message.height)).toEqual([3, 4])
  })

  test.each([
    ['in a chain', undefined, 100],
    ['in a DAG when much of it is left', 'dag', 501],
  ] as const)('a draw is given up %s', async (_, consensus, beforeMs) => {
    expect((await overtaken(consensus, beforeMs)).beside).toEqual([])
  })
})

test('a clock that is set back delays a block, and never makes it early', async () => {
  const { chain, made, producer } = setUp()
  producer.start()
  vi.setSystemTime(Date.now() - 30_000)
  await vi.advanceTimersByTimeAsync(25_000)
  expect(made).toHaveLength(0)
  await vi.advanceTimersByTimeAsync(600_000)
  expect(chain.insert(checked(chain, made[0]!)).kind).toBe('inserted')
  producer.stop()
})

test.each([
  ['a fast producer tries all candidates', 0, 5_000],
  ['a slow one stops after a fifth of the block interval', 1 / 10_000, 2_048],
  ['the slowest still tries some', 1, 1_024],
])('%s', async (_, intervalsPerCandidate, expected) => {
  const chain = new Chain(network.genesis)
  // Its sender has no funds, so it only takes time.
  const { publicKey } = key
  const message = {
    sender: new Uint8Array(32),
    recipient: publicKey,
    amount: 1,
    fee: 1,
    nonce: 0,
    payload: new Uint8Array(),
  }
  let tried = 0
  function* candidates() {
    for (tried = 1; tried < 5_000; tried++) yield { message, signature: new Uint8Array(64) }
  }
  const now = (): number => Date.now() + Math.round(tried * intervalsPerCandidate * network.genesis.blockIntervalMs)
  const idle = async (): Promise<void> => {}
  const producer = new Producer({ chain, key, candidates, deliver: idle, now, checkedHeight: () => 0, settled: idle })
  producer.start()
  await vi.advanceTimersByTimeAsync(600_000)
  producer.stop()
  expect(tried).toBe(expected)
})
