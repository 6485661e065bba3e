import { describe, expect, test } from 'vitest'
import { type BlockOptions, checked, hashNetwork, makeBlock, signTransaction } from '../../test/fixtures/node/chain.ts'
import type { CheckedBlock } from './body.ts'
import { MAX_MERGE_SET } from './bounds.ts'
import { Chain } from './chain.ts'
import { fromHex } from './hex.ts'
import { blockHash } from './roots.ts'
import { getAccount } from './state/accounts.ts'
import type { Block, Hash } from './types.ts'

const { genesis, validators, accounts } = hashNetwork(4, 2, { checkpointInterval: 4, consensus: 'dag' })
const [payer, payee] = accounts
const hashOf = (block: Block): Hash => blockHash(block.header.message)

/** Adds a block by a validator; later ones have later timestamps, so the first of a height stays the head. */
function add(chain: Chain, producer: number, options: BlockOptions = {}): Hash {
  const block = makeBlock(chain, validators[producer]!, options)
  const result = chain.insert(block)
  if (result.kind !== 'inserted') throw new Error(JSON.stringify(result))
  return hashOf(block)
}
/** A block on the head that names these parents beside it, valid or not. */
function naming(chain: Chain, others: readonly Hash[]): CheckedBlock {
  const block = makeBlock(chain, validators[0]!)
  const { message, signature } = block.header
  const parents = [fromHex(chain.head.hash), ...others.map(fromHex)]
  return checked(chain, { ...block, header: { message: { ...message, parents }, signature } })
}
/** Blocks of this producer on each other. */
function branch(chain: Chain, producer: number, parent: Hash, length: number): Hash[] {
  const hashes: Hash[] = []
  for (let i = 0; i < length; i++) hashes.push(add(chain, producer, { parent: hashes.at(-1) ?? parent }))
  return hashes
}

test('the next block merges the tips beside its parent, and executes their common transactions once', () => {
  const chain = new Chain(genesis)
  const pay = (amount: number, nonce = 0) =>
    signTransaction(payer!, chain.domain, { recipient: payee!.publicKey, amount, fee: 3, nonce })
  const same = pay(10)
  const rival = pay(20)
  const options = (candidates: BlockOptions['candidates']) => ({ parent: chain.genesisHash, candidates: candidates! })
  add(chain, 0, options([same]))
  add(chain, 1, options([same, pay(1, 1)]))
  add(chain, 2, options([rival]))
  expect(chain.tips()).toHaveLength(3)

  const { head } = chain
  const block = makeBlock(chain, validators[3]!, { candidates: [pay(2, 2), same] })
  expect(block.header.message.parents).toHaveLength(3)
  expect(block.transactions).toEqual([pay(2, 2)])
  const result = chain.insert(block)
  if (result.kind !== 'inserted') throw new Error(JSON.stringify(result))
  expect(result.head).toMatchObject({ reverted: [], applied: [hashOf(block)], ancestor: { hash: head.hash } })
  expect(result.record.merged).toHaveLength(2)
  expect(chain.tips()).toEqual([hashOf(block)])
  expect(chain.absorbed(hashOf(block))).toEqual({ kind: 'absorbed', transactions: result.absorbed })

  // Whichever of the three was the head, one payment of nonce 0 is executed, and then the payments after it.
  const state = chain.stateAt(chain.head.hash)!
  expect(getAccount(state, payer!.publicKey).nonce).toBe(3)
  // Fees of a merged block go to its producer.
  const fees = validators.map(({ publicKey }) => getAccount(state, publicKey).balance)
  expect(fees.reduce((sum, fee) => sum + fee, 0)).toBe(9)
  expect(fees[3]).toBe(3)
})

describe('refuses a block that merges', () => {
  test.each<[name: string, expected: string, others: (chain: Chain) => Hash[]]>([
    ['an ancestor of its parent', 'an ancestor', chain => [chain.mainAt(1)!.hash]],
    ['its parent once more', 'order of the fork choice', chain => [chain.head.hash]],
    ['a tip and what that builds on', 'an ancestor', chain => branch(chain, 1, chain.genesisHash, 2).reverse()],
    [
      'tips in another order than the fork choice has them',
      'order of the fork choice',
      chain => [add(chain, 1, { parent: chain.genesisHash }), add(chain, 2, { parent: chain.mainAt(1)!.hash })],
    ],
    [
      'what was merged already',
      'an ancestor',
      chain => {
        // Above the checkpoint that the next block would be.
        branch(chain, 0, chain.head.hash, 2)
        const side = branch(chain, 1, chain.mainAt(4)!.hash, 1)
        add(chain, 0)
        expect(chain.head.merged).toHaveLength(1)
        return chain.head.merged.includes(side[0]!) ? side : [...chain.head.merged]
      },
    ],
    [
      'a branch from below the last checkpoint',
      'checkpoint at height 4',
      chain => {
        branch(chain, 0, chain.head.hash, 2)
        return [add(chain, 2, { parent: chain.mainAt(3)!.hash })]
      },
    ],
  ])('%s', (_, expected, others) => {
    const chain = new Chain(genesis)
    branch(chain, 0, chain.genesisHash, 3)
    const block = naming(chain, others(chain))
    const verdict = chain.insert(block)
    expect(verdict).toMatchObject({ kind: 'invalid', code: 'bad-merge' })
    expect(verdict).toHaveProperty('message', expect.stringContaining(expected))
    expect(chain.checkHeader(block.header, Number.MAX_SAFE_INTEGER)).toEqual(verdict)
  })

  test('more blocks than allowed', () => {
    const many = hashNetwork(80, 0, { checkpointInterval: 8, consensus: 'dag' })
    const chain = new Chain(many.genesis)
    const insert = (producer: number, parent?: Hash) => {
      const block = makeBlock(chain, many.validators[producer]!, parent === undefined ? {} : { parent })
      expect(chain.insert(block).kind).toBe('inserted')
      return hashOf(block)
    }
    for (let producer = 0; producer < 80; producer++) insert(producer, chain.genesisHash)
    // Fifteen at a time beside the selected parent, until nothing is left.
    const taken: number[] = []
    while (chain.tips().length > 1) {
      insert(0)
      taken.push(chain.head.merged.length)
    }
    expect(taken).toEqual([15, 15, 15, 15, 15, 4])
    expect(Math.max(...taken)).toBeLessThanOrEqual(MAX_MERGE_SET)
  })
})

test('a block waits for each parent that is unknown', () => {
  const maker = new Chain(genesis)
  const chain = new Chain(genesis)
  const parents = [0, 1, 2].map(producer => makeBlock(maker, validators[producer]!, { parent: maker.genesisHash }))
  for (const block of parents) maker.insert(block)
  const block = makeBlock(maker, validators[3]!)
  const names = block.header.message.parents
  for (const parent of names) {
    const verdict = chain.insert(block)
    expect(verdict).toMatchObject({ kind: 'unknown-parent', parent: Buffer.from(parent).toString('hex') })
    chain.insert(parents.find(one => hashOf(one) === Buffer.from(parent).toString('hex'))!)
  }
  expect(chain.insert(block).kind).toBe('inserted')
})

test('reports merged bodies that are no longer in memory', () => {
  const maker = new Chain(genesis)
  const chain = new Chain(genesis, { maxBodyBytes: 0 })
  const blocks = [0, 1].map(producer => makeBlock(maker, validators[producer]!, { parent: maker.genesisHash }))
  for (const block of blocks) for (const one of [maker, chain]) one.insert(block)
  // Its own blocks merge nothing then.
  expect(makeBlock(chain, validators[2]!).header.message.parents).toHaveLength(1)
  const block = makeBlock(maker, validators[2]!)
  const asked = chain.insert(block)
  if (asked.kind !== 'missing-bodies') throw new Error(asked.kind)
  const bodies = new Map(blocks.map(one => [hashOf(one), one.transactions]))
  expect(asked.bodies.every(hash => bodies.has(hash))).toBe(true)
  expect(chain.insert(block, bodies).kind).toBe('inserted')
})

test('a full tree drops a tip, never a block that others merge', () => {
  const chain = new Chain(genesis, { maxRecords: 4 })
  const parents = [0, 1].map(producer => add(chain, producer, { parent: chain.genesisHash }))
  const merger = add(chain, 2)
  expect(chain.get(merger)?.merged).toHaveLength(1)
  for (const producer of [0, 3]) add(chain, producer, { parent: merger })
  expect(parents.filter(hash => chain.has(hash))).toEqual(parents)
  expect(chain.children(merger)).toEqual([chain.head.hash])
})
