// Every stack carries the largest objects that a Testnet allows.
// @module-tag full

import { createHash, randomBytes } from 'node:crypto'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { TRANSACTION_OVERHEAD_BYTES } from '../../api/check/chain.ts'
import { genesisSchema } from '../../api/configs/node-config.ts'
import { MAX_VALIDATORS } from '../../api/testnet/genesis-limits.ts'
import { stacks } from '../../api/testnet/stacks.ts'
import { blockOn, TestChain } from '../../test/fixtures/node/stack-chain.ts'
import { collect, GENESIS_HASH, startNode, type TestNode, until } from '../../test/fixtures/node/stacks.ts'
import {
  encodeBlock,
  encodeBody,
  encodeCertificate,
  encodeHeaders,
  encodeTransaction,
  MAX_PARENTS,
  MAX_PAYLOAD_BYTES,
  type SignedTransaction,
  VOTE_BYTES,
} from '../chain/index.ts'
import { MAX_TRANSACTION_MESSAGE_BYTES, type Method, type Topic } from '../port/stack.ts'
import {
  HEADERS_PER_FRAME,
  MAX_BODIES_PER_REQUEST,
  MAX_CERTIFICATES_PER_ANSWER,
  MAX_POOL_REQUEST,
} from '../sync/bounds.ts'
import { encodeBodyFrame } from '../sync/messages.ts'

const PATIENCE_MS = 90_000
const maxBlockBytes = genesisSchema.shape.maxBlockBytes.maxValue!
const digest = (bytes: Uint8Array) => `${bytes.length} ${createHash('sha256').update(bytes).digest('hex')}`
const repeated = <Item>(count: number, item: (index: number) => Item): Item[] =>
  Array.from({ length: count }, (_, index) => item(index))

/** Transactions that fill exactly `bytes` of a body, each with an incompressible payload of at most `payloadBytes`. */
function transactionsOf(bytes: number, payloadBytes: number): SignedTransaction[] {
  const transactions: SignedTransaction[] = []
  for (let room = bytes; room >= TRANSACTION_OVERHEAD_BYTES;) {
    const payload = randomBytes(Math.min(payloadBytes, room - TRANSACTION_OVERHEAD_BYTES))
    const rest = { recipient: randomBytes(32), amount: 1, fee: 1, nonce: transactions.length, payload }
    transactions.push({ message: { sender: randomBytes(32), ...rest }, signature: randomBytes(64) })
    room -= TRANSACTION_OVERHEAD_BYTES + payload.length
  }
  return transactions
}
const longest = transactionsOf(TRANSACTION_OVERHEAD_BYTES + MAX_PAYLOAD_BYTES, MAX_PAYLOAD_BYTES)
const fullBody = transactionsOf(maxBlockBytes, MAX_PAYLOAD_BYTES)

test('the full block has the maximum size of the schema', () => {
  expect(encodeBody(fullBody)).toHaveLength(maxBlockBytes)
})

let nodes: TestNode[] = []
let nextIndex = 7_000
// These tests are about sizes. A full block takes seconds of CPU time, so on a busy machine the deadlines of a stack would decide them.
const timeout = AbortSignal.timeout.bind(AbortSignal)
beforeEach(() => {
  vi.spyOn(AbortSignal, 'timeout').mockImplementation(ms => timeout(Math.max(ms, PATIENCE_MS)))
})
afterEach(async () => {
  // Before the stop, which may wait until its deadline for a connection to close.
  vi.restoreAllMocks()
  await Promise.all(nodes.map(node => node.stack.stop()))
  nodes = []
})

describe.each(stacks)('the stack %s carries', kind => {
  /** Two connected nodes, the first of them with a chain and a pool. */
  async function pair(chain = new TestChain()): Promise<[TestNode, TestNode]> {
    const all = await Promise.all(
      [chain.stackView, new TestChain().stackView].map(stackView =>
        startNode({ index: nextIndex++, kind, maxBlockBytes, stackView }),
      ),
    )
    nodes.push(...all)
    const [a, b] = all as [TestNode, TestNode]
    await a.stack.connect(b.address, { timeoutMs: 10_000 })
    await until(
      () => a.stack.mesh('block').includes(b.stack.id) && b.stack.mesh('block').includes(a.stack.id),
      () => [a.stack.peers(), b.stack.peers()],
    )
    return [a, b]
  }
  async function carries(topic: Topic, bytes: Uint8Array, chain?: TestChain): Promise<void> {
    const [a, b] = await pair(chain)
    const arrived: string[] = []
    b.verdict = (_topic, _text, received) => {
      arrived.push(digest(received))
      return 'accept'
    }
    expect(await a.stack.publish(topic, bytes)).toBe(1)
    await until(
      () => arrived.length > 0,
      () => [a, b].map(({ offences, disconnected }) => ({ offences, disconnected })),
      PATIENCE_MS,
    )
    expect(arrived).toEqual([digest(bytes)])
    expect([a, b].flatMap(({ offences }) => offences)).toEqual([])
  }

  test.each([
    ['long', fullBody],
    ['short', transactionsOf(maxBlockBytes, 0)],
  ])('a full block of %s transactions', async (_, transactions) => {
    const chain = new TestChain()
    const block = encodeBlock(blockOn([GENESIS_HASH], 1, transactions))
    chain.take(block)
    await carries('block', block, chain)
  })

  test.each([
    ['the longest transaction', longest],
    ['a full message of transactions', transactionsOf(MAX_TRANSACTION_MESSAGE_BYTES, 1_000)],
  ])('%s', async (_, transactions) => {
    const chain = new TestChain()
    chain.pool(...transactions)
    await carries('transaction', encodeBody(transactions), chain)
  })

  test('a vote', () => carries('vote', randomBytes(VOTE_BYTES)))

  const hashes = (count: number) => randomBytes(32 * count)
  const header = blockOn(
    repeated(MAX_PARENTS, () => randomBytes(32).toString('hex')),
    1,
  ).header
  const signatures = repeated(MAX_VALIDATORS, () => ({ validator: randomBytes(32), signature: randomBytes(64) }))
  const checkpoint = { hash: GENESIS_HASH, height: 1 }
  const certificate = encodeCertificate({ vote: { source: checkpoint, target: checkpoint }, signatures })
  test.each<[string, Method, number, number, Uint8Array]>([
    ['full bodies', 'bodies', MAX_BODIES_PER_REQUEST, 2, encodeBodyFrame(encodeBody(fullBody))],
    ['headers with all parents', 'headers', 64, 8, encodeHeaders(repeated(HEADERS_PER_FRAME, () => header))],
    ['certificates of all validators', 'finality', 1, MAX_CERTIFICATES_PER_ANSWER, certificate],
    ['the longest transactions of the pool', 'pool', MAX_POOL_REQUEST, 16, encodeTransaction(longest[0]!)],
  ])('%s in answer to a request', async (_, method, asked, count, frame) => {
    const [a, b] = await pair()
    const question = hashes(asked)
    b.onRequest = async function* (_method, request) {
      expect(digest(request)).toBe(digest(question))
      for (let sent = 0; sent < count; sent++) yield frame
    }
    const answer = await collect(a.stack.request(b.stack.id, method, question, { timeoutMs: 50_000 }))
    expect(answer.map(digest)).toEqual(repeated(count, () => digest(frame)))
    expect([a, b].flatMap(({ offences }) => offences)).toEqual([])
  })
})
