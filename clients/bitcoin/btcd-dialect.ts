// Implements `BitcoinDialect` for btcd. Trellis mines btcd's blocks itself, from the templates that btcd gives. The
// *starting blocks* are the first blocks of a chain, which fund Trellis' payments (preset/blocks.ts).
import { type Block, Transaction } from 'bitcoinjs-lib'
import { z } from 'zod'
import type { ChainApiParts } from '../observer/chain-api.ts'
import { RpcError } from '../observer/json-rpc.ts'
import { BtcdRpc } from './btcd-rpc.ts'
import { type BitcoinDialect, bitcoinHash as hash } from './dialect.ts'
import { type BlockTemplate, makeBlock, startingBlocks } from './preset/blocks.ts'

/** btcd refuses a template with this error code while it downloads the chain. */
const DOWNLOADING = -10
/**
 * If its newest block is older than this, btcd assumes that it is still downloading the chain, and gives no templates.
 */
const STALE_SECONDS = 24 * 3_600

const count = z.int().min(0)
const hex = z.string().regex(/^[0-9a-f]*$/)

const bestSchema = z.object({ hash, height: count })
const infoSchema = z.object({ version: count })
const headerSchema = z.object({ height: count, time: count, bits: hex, version: z.int() })
const templateSchema = z.object({
  version: z.int(),
  previousblockhash: hash,
  height: count,
  bits: hex,
  curtime: count,
  mintime: count,
  transactions: z.array(z.object({ data: hex })),
  default_witness_commitment: hex.optional(),
})

export function btcdDialect({ config, restart }: ChainApiParts): BitcoinDialect {
  const rpc = new BtcdRpc(config)

  /** Returns the contents of a block on top of the client's head. `madeAt` is the chain time in milliseconds. */
  async function template(madeAt: number): Promise<BlockTemplate> {
    try {
      const answer = await rpc.ask(templateSchema, 'getblocktemplate', { capabilities: ['coinbasevalue'] })
      const commitment = answer.default_witness_commitment
      return {
        previous: answer.previousblockhash,
        height: answer.height,
        version: answer.version,
        bits: Number.parseInt(answer.bits, 16),
        seconds: Math.max(answer.curtime, answer.mintime),
        transactions: answer.transactions.map(({ data }) => Transaction.fromHex(data)),
        commitment: commitment === undefined ? undefined : Buffer.from(commitment, 'hex'),
      }
    } catch (error) {
      if (!(error instanceof RpcError) || error.code !== DOWNLOADING) throw error
      const best = await rpc.ask(bestSchema, 'getbestblock')
      const { height, time, bits, version } = await rpc.ask(headerSchema, 'getblockheader', best.hash, true)
      const seconds = Math.floor(madeAt / 1_000)
      if (seconds - time < STALE_SECONDS) throw error
      // This is the first block after the starting blocks, or the first after a long time in which no node ran.
      const previous = best.hash
      return { previous, height: height + 1, version, bits: Number.parseInt(bits, 16), seconds, transactions: [] }
    }
  }

  async function submitBlock(block: Block): Promise<undefined> {
    const refusal = await rpc.ask(z.string().nullish(), 'submitblock', block.toHex())
    if (refusal) throw new Error(refusal)
  }

  return {
    ask: (schema, method, ...params) => rpc.ask(schema, method, ...params),
    best: () => rpc.ask(bestSchema, 'getbestblock'),
    version: async () => versionText((await rpc.ask(infoSchema, 'getinfo')).version),
    follow(onBlock, signal) {
      rpc.onBlock = onBlock
      signal.addEventListener('abort', () => rpc.close(), { once: true })
    },
    async begin() {
      const { height } = await this.best()
      const missing = startingBlocks().slice(height)
      for (const block of missing) await submitBlock(block)
      // btcd knows only the headers that it got from peers or read at its start, and not those of submitted blocks.
      // Without a restart it would ask its first peer for the starting blocks again, and wait for ever.
      if (missing.length > 0) await restart()
    },
    produce: async mark => submitBlock(makeBlock(await template(mark.madeAt), mark)),
  }
}

/** Formats btcd's version number: 260200 becomes 0.26.2. */
const versionText = (version: number): string =>
  [1_000_000, 10_000, 100].map(unit => Math.floor(version / unit) % 100).join('.')
