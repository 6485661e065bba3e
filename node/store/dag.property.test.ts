// @module-tag gate
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { endless } from '../../test/fixtures/endless.ts'
import { ed25519Network } from '../../test/fixtures/node/chain.ts'
import {
  acts,
  byHash,
  dagRules,
  executedBy,
  growDag,
  type Item,
  isBlock,
  outcome,
  takeAll,
} from '../../test/fixtures/node/dag.ts'
import {
  type Block,
  blockHash,
  Chain,
  encodeVote,
  type Hash,
  type SignedTransaction,
  transactionId,
} from '../chain/index.ts'
import { Pool } from '../chain/pool.ts'
import { Importer } from '../validation/importer.ts'
import { Verifier } from '../validation/verifier.ts'
import { VoteProcessor } from '../validation/vote-processor.ts'
import { restoreChain, Snapshots } from './restore.ts'
import { Store } from './store.ts'

const network = await ed25519Network(4, 3, dagRules)
const { genesis } = network
const ignore = () => undefined

/** What a node does with blocks and votes, from their arrival to the pool. */
class GossipValidator {
  readonly chain: Chain
  readonly pool: Pool
  readonly importer: Importer
  readonly votes: VoteProcessor
  readonly failures: unknown[] = []

  constructor(chain: Chain, store: Store, verifier: Verifier, pool = new Pool(chain.domain)) {
    this.chain = chain
    this.pool = pool
    this.importer = new Importer({
      chain,
      store,
      verifier,
      now: () => Number.MAX_SAFE_INTEGER,
      pooled: id => pool.get(id),
      events: {
        onImported: record => void this.votes.blockImported(record.hash),
        onHead: (_, reverted, applied) => pool.reorg(reverted, applied, address => chain.account(address)),
        onEquivocation: ignore,
        onUnknownParent: ignore,
        onBadOrphan: refused => this.failures.push(refused),
        onFailure: error => this.failures.push(error),
      },
    })
    const events = { onJustified: ignore, onFinalized: ignore, onEquivocation: ignore, onRejected: ignore }
    this.votes = new VoteProcessor({ chain, store, importer: this.importer, verifier, events })
  }

  async take(item: Item): Promise<void> {
    if (!isBlock(item)) return void (await this.votes.onGossip(encodeVote(item)))
    const hash = blockHash(item.header.message)
    const checked = await this.importer.check(item, hash)
    if (checked.kind === 'ok') await this.importer.import(checked.block, hash, 'peer', 0)
    else if (checked.kind === 'orphan')
      this.importer.keepOrphan({
        at: Number.MAX_SAFE_INTEGER,
        block: item,
        hash,
        parent: checked.parent,
        bytes: 1,
        from: hash,
      })
    else if (checked.kind === 'invalid' && checked.code !== 'below-finalized') this.failures.push(checked)
  }
}

test('node, index and pool end the same for any arrival order of a DAG, and with a restart in between', async () => {
  const verifier = new Verifier()
  const orders = endless(fc.nat())
  await fc.assert(
    fc.property(acts, orders, fc.nat({ max: 100 }), async (list, order, percent) => {
      const { items } = growDag(list, network)
      const blocks = byHash(items)
      const expected = new Chain(genesis)
      takeAll(expected, items)
      const keyed = items.map(item => ({ item, key: order.next().value }))
      const shuffled = keyed.sort((a, b) => a.key - b.key).map(({ item }) => item)

      const directory = await mkdtemp(join(tmpdir(), 'trellis-dag-'))
      let store = await Store.open(directory, expected.genesisHash)
      try {
        let node = new GossipValidator(new Chain(genesis), store, verifier)
        const half = Math.floor((items.length * percent) / 100)
        for (const item of shuffled.slice(0, half)) await node.take(item)
        await node.importer.settled()
        await new Snapshots(node.chain, store).save()
        expect(node.failures).toEqual([])
        const before = node.chain
        await store.close()

        store = await Store.open(directory, expected.genesisHash)
        const restored = await restoreChain(genesis, store)
        expect(restored.head.hash).toBe(before.head.hash)
        expect(restored.finalized).toEqual(before.finalized)
        node = new GossipValidator(restored, store, verifier, node.pool)
        // Blocks and votes that waited in memory are lost; peers send them again.
        for (const item of shuffled) await node.take(item)
        for (const item of shuffled) if (!isBlock(item)) await node.take(item)
        await node.importer.settled()
        expect(node.failures).toEqual([])

        expect(outcome(node.chain)).toEqual(outcome(expected))
        const executed = executedBy(expected, blocks)
        await expectIndexed(store, executed)
        expectPooled(node, [...blocks.values()], executed)
      } finally {
        await store.close()
        await rm(directory, { recursive: true })
      }
    }),
    { numRuns: 12, plugins: [fc.interruptAfterTimeLimit(30_000)] },
  )
})

/** Every executed transaction is found on the main chain. */
async function expectIndexed(store: Store, executed: readonly Hash[]): Promise<void> {
  const main = new Set(await store.mainRange(0, 1_000))
  for (const id of executed) expect(main).toContain(await store.blockOf(id))
}

/** No executed transaction is in the pool. */
function expectPooled({ pool, chain }: GossipValidator, blocks: readonly Block[], executed: readonly Hash[]): void {
  const done = new Set(executed)
  const all = blocks.flatMap<SignedTransaction>(({ transactions }) => transactions)
  for (const signed of all) {
    const id = transactionId(signed, chain.domain)
    if (done.has(id)) expect(pool.has(id)).toBe(false)
  }
}
