// @module-tag gate
import { afterEach, describe, expect, test } from 'vitest'
import { blockOn, TestChain, transaction } from '../../../test/fixtures/node/stack-chain.ts'
import { collect, type NodeOptions, startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { blockHash, encodeBlock } from '../../chain/index.ts'

const bytes = (text: string) => new TextEncoder().encode(text)
const dial = { timeoutMs: 10_000 }

let nodes: TestNode[] = []
let nextIndex = 4_000
async function start(options: Omit<NodeOptions, 'index'> = {}): Promise<TestNode> {
  const node = await startNode({ index: nextIndex++, kind: 'casper', ...options })
  nodes.push(node)
  return node
}
afterEach(async () => {
  await Promise.all(nodes.map(node => node.stack.stop()))
  nodes = []
})

const met = (...all: TestNode[]) =>
  until(
    () => all.every(node => node.stack.peers().length === all.length - 1),
    () => all.map(node => node.stack.peers()),
    20_000,
  )

const transactions = [0, 1, 2, 3].map(nonce => transaction(nonce, nonce))
const blockAt = (height: number) => blockOn(['04'.repeat(32)], height, transactions)
/** A node that has some of the transactions in its pool. */
function startWithPool(pooled: typeof transactions): Promise<TestNode> {
  const chain = new TestChain()
  chain.pool(...pooled)
  return start({ stackView: { transaction: chain.stackView.transaction } })
}

describe('connections', () => {
  test('nodes find each other by gossiped addresses, and then send votes directly to all', async () => {
    const discovery = { dht: false, exchange: true }
    const hub = await start({ discovery })
    const others = [await start({ discovery }), await start({ discovery }), await start({ discovery })]
    for (const node of [hub, ...others]) {
      // Dials every peer that is found, as node/peers would.
      node.onDiscovered = found => {
        for (const peer of found) void node.stack.connect(peer, dial).catch(() => undefined)
      }
    }
    for (const node of others) await node.stack.connect(hub.address, dial)
    await met(hub, ...others)
    expect(others[0]!.discovered.map(({ source }) => source)).toContain('exchange')
    await until(
      () => hub.discovered.length >= 3,
      () => hub.discovered,
    )
    expect(await hub.stack.publish('vote', bytes('vote'))).toBe(3)
    await until(
      () => others.every(node => node.received.length === 1),
      () => others.map(node => node.received),
    )
  })
})

describe('gossip', () => {
  test('a block is sent as the ids of its transactions; a node fetches those it lacks from the sender', async () => {
    const a = await start()
    const b = await startWithPool(transactions)
    const c = await startWithPool(transactions.slice(1, 3))
    await a.stack.connect(b.address, dial)
    await b.stack.connect(c.address, dial)
    const block = encodeBlock(blockAt(1))
    await a.stack.publish('block', block)
    await until(
      () => c.received.length === 1,
      () => [b.received, c.received],
    )
    const text = new TextDecoder().decode(block)
    expect([b, c].map(node => node.received)).toEqual([
      [{ topic: 'block', text, from: a.stack.id }],
      [{ topic: 'block', text, from: b.stack.id }],
    ])
    expect([a, b, c].flatMap(node => node.offences)).toEqual([])
  })

  test('a block with a missing parent is offered to others once the node has imported it', async () => {
    const held = new Map<string, Uint8Array>()
    const a = await start()
    const c = await start()
    const b = await start({ stackView: { hasBlock: hash => held.has(hash), block: async hash => held.get(hash) } })
    await a.stack.connect(b.address, dial)
    await b.stack.connect(c.address, dial)
    b.verdict = () => 'ignore'
    const block = blockAt(2)
    await a.stack.publish('block', encodeBlock(block))
    await until(
      () => b.received.length === 1,
      () => b.received,
    )
    expect(c.received).toEqual([])
    held.set(blockHash(block.header.message), encodeBlock(block))
    b.stack.blockImported!()
    await until(
      () => c.received.length === 1,
      () => c.received,
    )
  })

  test('a slow peer does not delay messages to others', async () => {
    const a = await start()
    const b = await start()
    const slow = await start()
    await a.stack.connect(b.address, dial)
    await a.stack.connect(slow.address, dial)
    slow.onRequest = async function* () {
      await new Promise(() => undefined)
    }
    const waiting = collect(a.stack.request(slow.stack.id, 'bodies', bytes('q'), { timeoutMs: 3_000 }))
    for (let i = 0; i < 500; i++) await a.stack.publish('transaction', bytes(`payment ${i}`))
    await until(
      () => b.received.length === 500,
      () => b.received.length,
    )
    await expect(waiting).rejects.toMatchObject({ code: 'timeout' })
  })
})
