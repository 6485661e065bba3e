import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { certify, ed25519Network, makeBlock, signTransaction, type TestKey } from '../../test/fixtures/node/chain.ts'
import { type Block, blockHash, Chain, type ChainBounds, type Equivocation, type Reorg } from '../chain/index.ts'
import type { SignedTransaction } from '../chain/types.ts'
import { Store } from '../store/store.ts'
import { Importer, type ImportOutcome } from './importer.ts'
import { Verifier } from './verifier.ts'

const network = await ed25519Network(2, 2)
const [miner, rival] = network.validators
const [account] = network.accounts
const clock = { now: network.genesis.time + 86_400_000 }
const closers: (() => Promise<void>)[] = []

afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

async function setUp(bounds: Partial<ChainBounds> = {}, pooled?: SignedTransaction) {
  const directory = await mkdtemp(join(tmpdir(), 'trellis-importer-'))
  closers.push(() => rm(directory, { recursive: true }))
  const chain = new Chain(network.genesis, bounds)
  const store = await Store.open(directory, chain.genesisHash)
  closers.push(() => store.close())
  const events = {
    blocks: [] as string[],
    heads: [] as Reorg[],
    equivocations: [] as Equivocation[],
    orphans: [] as string[],
  }
  const verifier = new Verifier()
  const importer = new Importer({
    chain,
    store,
    verifier,
    now: () => clock.now,
    pooled: () => pooled,
    events: {
      onImported: record => events.blocks.push(record.hash),
      onHead: change => events.heads.push(change),
      onEquivocation: evidence => events.equivocations.push(evidence),
      onUnknownParent: () => undefined,
      onBadOrphan: ({ code }, from, visible) => events.orphans.push(`${code} ${from} ${visible}`),
      onFailure: error => {
        throw error
      },
    },
  })
  return { chain, store, importer, events, verifier }
}

const hashOf = (block: Block) => blockHash(block.header.message)
/** Checks and imports a block, as for gossip. */
async function receive(importer: Importer, block: Block): Promise<readonly [string, ImportOutcome | undefined]> {
  const checked = await importer.check(block, hashOf(block))
  return [
    checked.kind,
    checked.kind === 'ok' ? await importer.import(checked.block, hashOf(block), 'peer', 0) : undefined,
  ]
}

test('is settled when all blocks are executed that have arrived, in any state', async () => {
  const source = new Chain(network.genesis)
  const blocks = Array.from({ length: 6 }, () => {
    const block = makeBlock(source, miner!)
    source.insert(block)
    return block
  })
  const { chain, importer } = await setUp()
  const arrive = async (block: Block): Promise<void> => {
    const hash = hashOf(block)
    const checked = await importer.check(block, hash)
    if (checked.kind === 'ok') void importer.import(checked.block, hash, 'peer', 0)
    if (checked.kind === 'orphan')
      importer.keepOrphan({ at: clock.now, block, hash, parent: checked.parent, bytes: 1, from: 'peer' })
  }
  for (const block of blocks) void arrive(block)
  await importer.settled()
  expect(chain.head.height).toBe(blocks.length)
})

test('a valid header with another body is refused before it is forwarded, and does not block the right body', async () => {
  const { chain, importer } = await setUp()
  const paid = signTransaction(account!, chain.domain, {})
  const block = makeBlock(chain, miner!, { candidates: [paid] })
  const forged: Block = { header: block.header, transactions: [] }
  expect(await importer.check(forged, hashOf(block))).toMatchObject({ kind: 'invalid', code: 'wrong-body-root' })

  // Sync imports without that check. The genuine block, which arrives at the same time, is imported all the same.
  const wrong = importer.checkBodyAndImport(forged, hashOf(block), 'sync:liar', 0)
  const right = receive(importer, block)
  expect(await wrong).toMatchObject({ kind: 'invalid', code: 'wrong-body-root' })
  expect(await right).toEqual(['ok', { kind: 'imported' }])
  expect(chain.head.hash).toBe(hashOf(block))
})

test('a block with an invalid transaction is forwarded once, never stored, and ignored when it returns', async () => {
  const { chain, store, importer } = await setUp()
  const paid = signTransaction(account!, chain.domain, {})
  const forged = { ...paid, signature: new Uint8Array(64) }
  const block = makeBlock(chain, miner!, { candidates: [forged] })
  expect(await receive(importer, block)).toMatchObject(['ok', { kind: 'invalid', code: 'bad-signature' }])
  expect(Boolean(await store.header(hashOf(block)))).toBe(false)
  expect(chain.has(hashOf(block))).toBe(false)
  expect(await importer.check(block, hashOf(block))).toEqual({ kind: 'known' })
})

test('a vote for a branch with evicted states restores them before the new head is reported', async () => {
  const { chain, importer, events } = await setUp({ recentStates: 1, stateSpacing: 1_000, maxStates: 4 })
  const maker = new Chain(network.genesis)
  const grow = async (producer: TestKey, count: number) => {
    let parent = chain.genesisHash
    for (let i = 0; i < count; i++) {
      const block = makeBlock(maker, producer, { parent })
      maker.insert(block)
      expect(await importer.import(block, hashOf(block), 'peer', 0)).toEqual({ kind: 'imported' })
      parent = hashOf(block)
    }
    return parent
  }
  const branch = await grow(rival!, 4)
  const main = await grow(miner!, 80)
  expect([chain.head.hash, chain.stateAt(branch)]).toEqual([main, undefined])

  const vote = { source: chain.finalized, target: { hash: branch, height: 4 } }
  const result = chain.addCertificate(certify(network.validators, chain.domain, vote))
  if (result.kind !== 'counted' || !result.head) throw new Error(JSON.stringify(result))
  expect(chain.account(account!.publicKey).balance).toBeGreaterThan(0)
  await importer.headMoved(result.head)
  expect(chain.head.hash).toBe(branch)
  expect(chain.stateAt(branch)).toBeDefined()
  expect(events.heads.at(-1)).toMatchObject({ ancestor: { height: 0 } })
})

test('orphans are checked when their parent arrives, and a forged header is the fault of its sender', async () => {
  const { importer, events, chain } = await setUp()
  const maker = new Chain(network.genesis)
  const parent = makeBlock(maker, miner!)
  maker.insert(parent)
  const good = makeBlock(maker, rival!)
  const badHeader = makeBlock(maker, miner!)
  const forged = { ...badHeader, header: { ...badHeader.header, signature: new Uint8Array(64) } }
  const payment = { ...signTransaction(account!, chain.domain, {}), signature: new Uint8Array(64) }
  const badBody = makeBlock(maker, miner!, { candidates: [payment], lateMs: 1 })
  for (const [block, from] of [
    [good, 'honest'],
    [forged, 'forger'],
    [badBody, 'forwarder'],
  ] as const) {
    expect(await importer.check(block, hashOf(block))).toMatchObject({ kind: 'orphan' })
    importer.keepOrphan({ at: clock.now, block, hash: hashOf(block), parent: hashOf(parent), bytes: 1_000, from })
  }
  expect((await receive(importer, parent))[1]).toEqual({ kind: 'imported' })
  await vi.waitFor(() => {
    expect(chain.head.hash).toBe(hashOf(good))
    expect(events.orphans.sort()).toEqual(['bad-signature forger true', 'bad-signature forwarder false'])
  }, 30_000)
})

test('orphans whose parent never comes expire', async () => {
  const { importer } = await setUp()
  const maker = new Chain(network.genesis)
  const parent = makeBlock(maker, miner!)
  maker.insert(parent)
  const orphan = makeBlock(maker, miner!)
  importer.keepOrphan({
    at: clock.now,
    block: orphan,
    hash: hashOf(orphan),
    parent: hashOf(parent),
    bytes: 1_000,
    from: 'peer',
  })
  importer.expireOrphans()
  expect(importer.orphans).toBe(1)
  clock.now += 200_000
  importer.expireOrphans()
  expect(importer.orphans).toBe(0)
})

test('accepts two blocks of a producer that floods one parent', async () => {
  const { chain, importer, events } = await setUp()
  const blocks = Array.from({ length: 10 }, (_, lateMs) => makeBlock(chain, miner!, { lateMs }))
  const outcomes = await Promise.all(blocks.slice(0, 9).map(block => receive(importer, block)))
  expect(outcomes.filter(([kind]) => kind === 'ok')).toHaveLength(2)
  expect(await receive(importer, blocks[9]!)).toEqual(['known', undefined])
  expect(events.equivocations.length).toBeGreaterThan(0)
  // Synchronisation imports further ones, if a chain grows on them.
  expect(await importer.import(blocks[9]!, hashOf(blocks[9]!), 'sync:peer', 0)).toEqual({ kind: 'imported' })
  expect(await receive(importer, makeBlock(chain, rival!, { parent: chain.genesisHash }))).toMatchObject(['ok', {}])
})

test('a competing block needs no second verification of a transaction, unless its signature differs', async () => {
  const { chain, importer, verifier } = await setUp()
  const paid = signTransaction(account!, chain.domain, {})
  const forged = { ...paid, signature: new Uint8Array(64) }
  const [first, second] = [miner!, rival!].map(key => makeBlock(chain, key, { candidates: [paid] }))
  const wrong = [miner!, rival!].map(key => makeBlock(chain, key, { candidates: [forged] }))
  const verify = vi.spyOn(verifier, 'verify')
  for (const block of [first!, second!]) expect(await receive(importer, block)).toEqual(['ok', { kind: 'imported' }])
  expect(verify.mock.calls.flatMap(([jobs]) => jobs).filter(job => job.signature === paid.signature)).toHaveLength(1)
  for (const block of wrong) expect(await receive(importer, block)).toMatchObject(['ok', { code: 'bad-signature' }])
})

test('a transaction of the pool is verified again if a block has it with another signature', async () => {
  const paid = signTransaction(account!, new Chain(network.genesis).domain, {})
  const { chain, importer } = await setUp({}, paid)
  const block = makeBlock(chain, miner!, { candidates: [{ ...paid, signature: new Uint8Array(64) }] })
  expect(await receive(importer, block)).toMatchObject(['ok', { code: 'bad-signature' }])
})
