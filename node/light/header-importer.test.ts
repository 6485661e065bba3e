// Compares a chain of headers with the full chain that they are from.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterEach, expect, test } from 'vitest'
import { certify, hashNetwork, makeBlock } from '../../test/fixtures/node/chain.ts'
import { type Block, blockHash, type Certificate, Chain, type Checkpoint, type Hash } from '../chain/index.ts'
import { restoreHeaders, saveCertificates } from '../store/restore.ts'
import { Store } from '../store/store.ts'
import { HeaderImporter } from './header-importer.ts'

const network = hashNetwork(3, 1)
const hashOf = (block: Block): Hash => blockHash(block.header.message)
const closers: (() => Promise<unknown>)[] = []
afterEach(async () => {
  for (const close of closers.splice(0).reverse()) await close()
})

async function lightNode() {
  const directory = await mkdtemp(join(tmpdir(), 'trellis-light-'))
  const chain = new Chain(network.genesis)
  const store = await Store.open(directory, chain.genesisHash)
  closers.push(async () => {
    await store.close()
    await rm(directory, { recursive: true })
  })
  const depths: number[] = []
  const onHead = ({ reverted }: { reverted: readonly Hash[] }) => depths.push(reverted.length)
  const headers = new HeaderImporter({
    chain,
    store,
    onHead,
    onHeader: () => undefined,
    onEquivocation: () => undefined,
  })
  return { chain, store, headers, depths }
}

/** Blocks where each choice sets how far below the last one the next begins, and its producer. */
function grow(chain: Chain, choices: readonly { readonly back: number; readonly who: number }[]): Block[] {
  const blocks: Block[] = []
  let at = chain.genesisHash
  for (const { back, who } of choices) {
    for (let step = 0; step < back && chain.get(at)!.height > chain.finalized.height; step++) at = chain.get(at)!.parent
    const block = makeBlock(chain, network.validators[who]!, { parent: at })
    if (chain.insert(block).kind === 'inserted') blocks.push(block)
    at = hashOf(block)
  }
  return blocks
}

test('has the same head, main chain and reorgs as the full chain of its headers', async () => {
  const choice = fc.record({ back: fc.constantFrom(0, 0, 0, 1, 3), who: fc.nat(2) })
  await fc.assert(
    fc.property(fc.array(choice, { minLength: 1, maxLength: 30 }), async choices => {
      const whole = new Chain(network.genesis)
      const blocks = grow(whole, choices)
      const { chain, store, headers } = await lightNode()
      const outcomes = await Promise.all(blocks.map(block => headers.import(block.header, hashOf(block))))
      expect(new Set(outcomes.map(({ kind }) => kind))).toEqual(new Set(['imported']))
      expect(chain.head.hash).toBe(whole.head.hash)
      expect(chain.head.work).toBe(whole.head.work)
      const main = whole.recent(100).map(({ hash }) => hash)
      expect((await store.mainRange(1, 100)).reverse()).toEqual(main.slice(0, -1))
      expect(await store.body(chain.head.hash)).toBeUndefined()
    }),
    { numRuns: 20 },
  )
})

test('follows finality, reports the depth of a reorg, and restarts where it was', async () => {
  const whole = new Chain(network.genesis)
  const { chain, store, headers, depths } = await lightNode()
  const give = (blocks: readonly Block[]) =>
    Promise.all(blocks.map(block => headers.import(block.header, hashOf(block))))
  await give(
    grow(
      whole,
      Array.from({ length: 10 }, () => ({ back: 0, who: 0 })),
    ),
  )
  const point = (height: number): Checkpoint => ({ hash: whole.mainAt(height)!.hash, height })
  const links = [
    [0, 4],
    [4, 8],
  ] as const
  for (const [source, target] of links) {
    const proof: Certificate = certify(network.validators, whole.domain, {
      source: point(source),
      target: point(target),
    })
    for (const each of [whole, chain]) expect(each.addCertificate(proof).kind).toBe('counted')
  }
  expect([chain.finalized, chain.justified]).toEqual([point(4), point(8)])
  await saveCertificates(chain, store)
  await store.setSlots({ snapshot: chain.snapshot() })

  // Another branch from height 8 takes over with more work.
  const branch: Block[] = []
  for (let parent = point(8).hash; whole.head.hash !== parent || branch.length < 3; parent = hashOf(branch.at(-1)!)) {
    const block = makeBlock(whole, network.validators[1]!, { parent })
    branch.push(block)
    whole.insert(block)
  }
  await give(branch)
  expect(chain.head.hash).toBe(whole.head.hash)
  expect(Math.max(...depths)).toBe(2)

  const again = await restoreHeaders(network.genesis, store)
  expect([again.head.hash, again.finalized, again.justified]).toEqual([whole.head.hash, point(4), point(8)])
  expect(again.headersAfter([point(4).hash], 100)).toHaveLength(whole.head.height - 4)
})

test('a header that breaks a rule leaves no trace', async () => {
  const whole = new Chain(network.genesis)
  const [block] = grow(whole, [{ back: 0, who: 0 }])
  const { chain, store, headers } = await lightNode()
  const { message, signature } = block!.header
  const early = { message: { ...message, timestamp: message.timestamp - 1 }, signature }
  const outcome = await headers.import(early, blockHash(early.message))
  expect(outcome).toMatchObject({ kind: 'invalid', code: 'waited-too-little' })
  expect(chain.head.height).toBe(0)
  expect(await store.header(blockHash(early.message))).toBeUndefined()
})
