// Reads blocks and coins from a Bitcoin node, for the observer and the wallet. With each block comes a function
// `commitments`, which returns the hashes that the node claims beside those that Trellis computes from the content.

import { Block, type Transaction } from 'bitcoinjs-lib'
import { z } from 'zod'
import type { Commitments } from '../../api/workload/operations.ts'
import { required } from '../../foundation/required.ts'
import { parseCoin } from './coins.ts'
import { type BitcoinDialect, bitcoinHash as hash } from './dialect.ts'
import { hashBytes, markOf } from './preset/blocks.ts'

const SATOSHI = 100_000_000

const hex = z.string().regex(/^[0-9a-f]*$/)
const blockSchema = z.object({
  previousblockhash: hash,
  merkleroot: hash.optional().catch(undefined),
  time: z.int().min(0),
  tx: z.array(hash),
})
const outputSchema = z.object({ value: z.number() }).nullish()

const hashText = (bytes: Uint8Array): string => Buffer.from(bytes).reverse().toHex()

/**
 * Reads a block of Bitcoin's format. The transactions are those after the coinbase.
 * @throws Error if the client serves only the header
 */
export async function readRawBlock(rpc: BitcoinDialect, id: string) {
  const block = Block.fromHex(await rpc.ask(hex, 'getblock', id, 0))
  const parent = hashText(required(block.prevHash, 'the parent hash of block', id))
  const all = block.transactions
  if (!all?.length) throw new Error(`it serves its block ${id} without a coinbase transaction`)
  const commitments = (): Commitments => ({
    format: 'raw',
    claimed: { hash: id, merkleroot: hashText(required(block.merkleRoot, 'the Merkle root of block', id)) },
    computed: { hash: block.getId(), merkleroot: hashText(Block.calculateMerkleRoot(all)) },
  })
  return { parent, seconds: block.timestamp, mark: markOf(block), transactions: all.slice(1), commitments }
}

/** Reads a block of any fork of Bitcoin. It returns only the ids of the transactions after the coinbase. */
export async function readListedBlock(rpc: BitcoinDialect, id: string) {
  // Without a second parameter, old and new versions answer alike.
  const { previousblockhash: parent, merkleroot, time: seconds, tx } = await rpc.ask(blockSchema, 'getblock', id)
  function commitments(): Commitments {
    // The library needs only the hash of each transaction.
    const leaves = tx.map(each => ({ getHash: () => hashBytes(each) }) as Transaction)
    const computed = { merkleroot: hashText(Block.calculateMerkleRoot(leaves)) }
    return { format: 'listed', claimed: merkleroot ? { merkleroot } : {}, computed }
  }
  return { parent, seconds, mark: undefined, transactions: tx.slice(1), commitments }
}

/** Returns the satoshi of a coin at the head, without the mempool; null when it is spent or does not exist. */
export async function readCoin(rpc: BitcoinDialect, key: string): Promise<string | null> {
  const { id, output } = parseCoin(key)
  const coin = await rpc.ask(outputSchema, 'gettxout', id, output, false)
  return coin ? String(Math.round(coin.value * SATOSHI)) : null
}
