// What the observer and the wallet read from a Bitcoin node.
import { Block } from 'bitcoinjs-lib'
import { z } from 'zod'
import { parseCoin } from './coins.ts'
import { type BitcoinDialect, bitcoinHash as hash } from './dialect.ts'
import { markOf } from './preset/blocks.ts'

const SATOSHI = 100_000_000

const hex = z.string().regex(/^[0-9a-f]*$/)
const blockSchema = z.object({ previousblockhash: hash, time: z.int().min(0), tx: z.array(hash) })
const outputSchema = z.object({ value: z.number() }).nullish()

/** Reads a block of Bitcoin's format. The transactions are those after the coinbase. */
export async function readRawBlock(rpc: BitcoinDialect, id: string) {
  const block = Block.fromHex(await rpc.ask(hex, 'getblock', id, 0))
  const parent = Buffer.from(block.prevHash!).reverse().toString('hex')
  return { parent, seconds: block.timestamp, mark: markOf(block), transactions: block.transactions!.slice(1) }
}

/** Reads a block of any fork, with only the ids of those transactions. */
export async function readListedBlock(rpc: BitcoinDialect, id: string) {
  // Without a second parameter, old and new versions answer alike.
  const { previousblockhash: parent, time: seconds, tx } = await rpc.ask(blockSchema, 'getblock', id)
  return { parent, seconds, mark: undefined, transactions: tx.slice(1) }
}

/** Returns the satoshi of a coin at the head, without the mempool; null when it is spent or does not exist. */
export async function readCoin(rpc: BitcoinDialect, key: string): Promise<string | null> {
  const { id, output } = parseCoin(key)
  const coin = await rpc.ask(outputSchema, 'gettxout', id, output, false)
  return coin ? String(Math.round(coin.value * SATOSHI)) : null
}
