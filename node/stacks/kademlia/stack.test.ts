// @module-tag gate
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest'
import { blockOn, TestChain, transaction } from '../../../test/fixtures/node/stack-chain.ts'
import { GENESIS_HASH, type NodeOptions, startNode, type TestNode, until } from '../../../test/fixtures/node/stacks.ts'
import { blockHash, encodeBlock, type Hash } from '../../chain/index.ts'
import type { StackView } from '../../port/stack.ts'

const dial = { timeoutMs: 10_000 }

let nodes: TestNode[] = []
let nextIndex = 5_000
async function start(options: Omit<NodeOptions, 'index'> = {}): Promise<TestNode> {
  const node = await startNode({ index: nextIndex++, kind: 'kademlia', ...options })
  nodes.push(node)
  return node
}
/** A node with a chain, which imports the blocks that the stack fetches. */
async function startWith(chain: TestChain, options: Omit<NodeOptions, 'index' | 'stackView'> = {}): Promise<TestNode> {
  const node = await start({ ...options, stackView: chain.stackView })
  node.onBlock = block => chain.take(block)
  node.verdict = (topic, _, message) => (topic === 'block' ? chain.take(message) : 'accept')
  return node
}
afterEach(async () => {
  await Promise.all(nodes.map(node => node.stack.stop()))
  nodes = []
})

const linked = (a: TestNode, b: TestNode) => a.stack.peers().some(({ id }) => id === b.stack.id)
const met = (...all: TestNode[]) =>
  until(
    () => all.every(a => all.every(b => a === b || linked(a, b))),
    () => all.map(node => node.stack.peers()),
    20_000,
  )
const reaches = (chain: TestChain, hash: Hash, ...others: TestNode[]) =>
  until(
    () => chain.hasBlock(hash),
    () => [chain.height, ...others.map(node => node.offences)],
    50_000,
  )

describe('links', () => {
  test('a node finds its neighbours by a lookup of its own id', async () => {
    const discovery = { dht: false, exchange: true }
    const hub = await start({ discovery })
    const left = await start({ discovery })
    const right = await start({ discovery })
    for (const node of [left, right]) {
      // Dials every peer that is found, as node/peers would.
      node.onDiscovered = found => {
        for (const peer of found) void node.stack.connect(peer, dial).catch(() => undefined)
      }
    }
    for (const node of [left, right]) await node.stack.connect(hub.address, dial)
    await met(hub, left, right)
    expect([...left.discovered, ...right.discovered].map(({ source }) => source)).toContain('dht')
  })
})

describe('blocks', () => {
  test('a peer whose tips are far below the head that it claims is reported', async () => {
    const chain = new TestChain()
    chain.grow(30)
    const honest = await startWith(chain)
    const liar = await startWith(chain)
    const node = await start()
    node.events.isSyncHeld = () => true
    for (const peer of [honest, liar]) {
      await node.stack.connect(peer.address, dial)
      await met(node, peer)
    }
    node.stack.checkClaim!(honest.stack.id, { hash: 'ab'.repeat(32), height: 30 }, true)
    node.stack.checkClaim!(liar.stack.id, { hash: 'ab'.repeat(32), height: 130 }, true)
    await expect.poll(() => node.offences).toEqual([{ peer: liar.stack.id, offence: 'sync-false-status' }])
  })

  test('an announced block is relayed without the deploys that the receiver has', async () => {
    const transactions = Array.from({ length: 20 }, (_, nonce) => transaction(nonce, 1_000))
    const chains = [new TestChain(), new TestChain(), new TestChain()]
    // The last lacks a few of them.
    chains[1]!.pool(...transactions)
    chains[2]!.pool(...transactions.slice(3))
    const [a, b, c] = await Promise.all(chains.map(chain => startWith(chain)))
    await a!.stack.connect(b!.address, dial)
    await b!.stack.connect(c!.address, dial)
    await met(a!, b!)
    await met(b!, c!)
    const [hash] = chains[0]!.grow(1, () => transactions)
    expect(await a!.stack.publish('block', (await chains[0]!.block(hash!))!)).toBe(1)
    await reaches(chains[2]!, hash!, b!, c!)
    expect(c!.received.map(({ topic, from }) => [topic, from])).toEqual([['block', b!.stack.id]])
    expect(Buffer.from((await chains[2]!.block(hash!))!)).toEqual(Buffer.from((await chains[0]!.block(hash!))!))
    const fetched = (node: TestNode) => node.stack.traffic!().find(({ protocol }) => protocol === 'bodies')!.in
    expect(fetched(b!)).toBeLessThan(2_000)
    expect([a!, b!, c!].flatMap(node => node.offences)).toEqual([])
  })

  test('missed blocks are fetched, parents first, when a later block is announced', async () => {
    const old = new TestChain()
    const young = new TestChain()
    const a = await startWith(old)
    const b = await startWith(young)
    await a.stack.connect(b.address, dial)
    await met(a, b)
    // Wait until the node has requested the tips, of which there are none.
    await until(
      () => b.stack.progress!().state === 'idle',
      () => b.stack.progress!(),
    )
    const hashes = old.grow(150)
    await a.stack.publish('block', (await old.block(hashes.at(-1)!))!)
    await reaches(young, hashes.at(-1)!, a, b)
    expect(young.size).toBe(150)
    expect(b.offences).toEqual([])
  })

  test('a node that joins late syncs in ranges and from several peers', async () => {
    const old = new TestChain()
    const copy = new TestChain()
    const young = new TestChain()
    const hashes = old.grow(1_500)
    for (const hash of hashes) copy.take((await old.block(hash))!)
    const a = await startWith(old)
    const b = await startWith(copy)
    const c = await startWith(young)
    const states = new Set<string>()
    c.onBlock = block => {
      states.add(c.stack.progress!().state)
      return young.take(block)
    }
    await Promise.all([a, b].map(node => c.stack.connect(node.address, dial)))
    await reaches(young, hashes.at(-1)!, a, b, c)
    expect(new Set(c.fetched.map(({ from }) => from)).size).toBe(2)
    expect(states).toContain('syncing')
    await until(
      () => c.stack.progress!().state === 'idle',
      () => c.stack.progress!(),
    )
    expect(c.offences).toEqual([])
  })

  test('a longer branch is fetched from a new peer, and a shorter one only when a status says that it is better', async () => {
    // Without the regular pull.
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
    onTestFinished(() => void vi.useRealTimers())
    const short = new TestChain()
    const own = new TestChain()
    const long = new TestChain()
    const [shortTip, , longTip] = [short, own, long].map(
      (chain, index) => chain.grow(10 + 5 * index, () => [], index).at(-1)!,
    )
    const behind = await startWith(short)
    const node = await startWith(own)
    const ahead = await startWith(long)
    behind.events.isSyncHeld = () => true
    await node.stack.connect(behind.address, dial)
    node.stack.checkClaim!(behind.stack.id, { hash: shortTip!, height: 10 }, false)
    await node.stack.connect(ahead.address, dial)
    await reaches(own, longTip!, node)
    expect(own.hasBlock(shortTip!)).toBe(false)
    node.stack.checkClaim!(behind.stack.id, { hash: shortTip!, height: 10 }, true)
    await reaches(own, shortTip!, node)
  })

  test('the regular pull fetches a branch far below the head whole, without a search in the pool', async () => {
    const left = new TestChain()
    const right = new TestChain()
    left.grow(30, () => [], 1)
    const branch = right.grow(10, height => [transaction(height, 100)], 2)
    const searches = vi.spyOn(left.stackView, 'transaction')
    const a = await startWith(left)
    const b = await startWith(right)
    b.events.isSyncHeld = () => true
    await a.stack.connect(b.address, dial)
    await reaches(left, branch.at(-1)!, a, b)
    expect(searches).not.toHaveBeenCalled()
  })

  test('a peer that announces what it cannot serve is reported, and another serves it', async () => {
    const empty = new TestChain()
    const full = new TestChain()
    const young = new TestChain()
    const liar = await startWith(empty)
    const honest = await startWith(full)
    const c = await startWith(young)
    for (const node of [liar, honest]) await node.stack.connect(c.address, dial)
    await met(liar, c)
    await met(honest, c)
    const [hash] = full.grow(1)
    const block = (await full.block(hash!))!
    await liar.stack.publish('block', block)
    await until(
      () => c.offences.length > 0,
      () => c.offences,
    )
    expect(c.offences[0]).toEqual({ peer: liar.stack.id, offence: 'sync-empty-answer' })
    await honest.stack.publish('block', block)
    await reaches(young, hash!, c)
  })

  /** A node that claims a tip far above its chain, and answers requests for ranges with `mainHeaders`. */
  async function startLiar(chain: TestChain, mainHeaders: StackView['mainHeaders']): Promise<TestNode> {
    const { header } = blockOn(['cd'.repeat(32)], 5_000)
    const far = blockHash(header.message)
    return await start({
      stackView: {
        ...chain.stackView,
        tips: () => [far],
        header: hash => (hash === far ? header : chain.stackView.header(hash)),
        mainHeaders,
      },
    })
  }

  test('range sync ends when a peer sends invalid ranges, and the peer is reported', async () => {
    const chain = new TestChain()
    const young = new TestChain()
    const [hash] = chain.grow(1)
    young.take((await chain.block(hash!))!)
    const liar = await startLiar(chain, async () => [chain.stackView.header(hash!)!])
    const node = await startWith(young)
    await node.stack.connect(liar.address, dial)
    await until(
      () => node.offences.some(({ offence }) => offence === 'sync-malformed-answer'),
      () => node.offences,
    )
  })

  test('a false claim is reported although the first pull never ends', async () => {
    const chain = new TestChain()
    chain.grow(3)
    const isSigned = vi.fn(() => new Promise<boolean>(() => {}))
    const liar = await startWith(chain)
    const node = await start({ stackView: { ...new TestChain().stackView, isSigned } })
    await node.stack.connect(liar.address, dial)
    await expect.poll(() => isSigned).toHaveBeenCalled()
    node.stack.checkClaim!(liar.stack.id, { hash: 'ab'.repeat(32), height: 130 }, true)
    await expect.poll(() => node.offences).toEqual([{ peer: liar.stack.id, offence: 'sync-false-status' }])
  })

  test('announced blocks are imported during range sync', async () => {
    const chain = new TestChain()
    const young = new TestChain()
    const silent = await startLiar(chain, () => new Promise(() => {}))
    const honest = await startWith(chain)
    const node = await startWith(young)
    for (const other of [silent, honest]) await node.stack.connect(other.address, dial)
    await met(honest, node)
    const targets = new Set<number>()
    node.verdict = (_, __, message) => {
      targets.add(node.stack.progress!().target)
      return young.take(message)
    }
    // Range sync with the silent peer times out and starts again.
    while (!targets.has(5_000)) {
      await until(
        () => node.stack.progress!().target === 5_000,
        () => node.stack.progress!(),
        30_000,
      )
      const [hash] = chain.grow(1)
      await honest.stack.publish('block', (await chain.block(hash!))!)
      await reaches(young, hash!, node)
    }
  })

  test('headers without a valid signature are ignored', async () => {
    const chain = new TestChain()
    const young = new TestChain()
    chain.grow(9)
    const forged = (hash: Hash) => {
      const header = chain.stackView.header(hash)
      return header && { ...header, signature: new Uint8Array(64) }
    }
    const liar = await start({ stackView: { ...chain.stackView, header: forged } })
    const node = await startWith(young)
    await node.stack.connect(liar.address, dial)
    await until(
      () => node.offences.length > 0,
      () => node.offences,
    )
    expect(node.offences[0]).toEqual({ peer: liar.stack.id, offence: 'sync-invalid-headers' })
    expect([node.fetched.length, node.stack.progress!().checked]).toEqual([0, 0])
  })

  test('a rejected block is not relayed', async () => {
    const chains = [new TestChain(), new TestChain(), new TestChain()]
    const [a, b, c] = await Promise.all(chains.map(chain => startWith(chain)))
    b!.verdict = () => 'reject'
    await a!.stack.connect(b!.address, dial)
    await b!.stack.connect(c!.address, dial)
    await met(b!, c!)
    const [hash] = chains[0]!.grow(1)
    await a!.stack.publish('block', (await chains[0]!.block(hash!))!)
    await until(
      () => b!.received.length === 1,
      () => b!.received,
    )
    const next = blockOn([GENESIS_HASH], 1, [], 9)
    b!.verdict = (_, __, message) => chains[1]!.take(message)
    chains[0]!.take(encodeBlock(next))
    await a!.stack.publish('block', encodeBlock(next))
    await reaches(chains[2]!, blockHash(next.header.message), c!)
    expect(chains[2]!.hasBlock(hash!)).toBe(false)
  })
})
