// Implements `BitcoinDialect` for Bitcoin Core and its forks, which serve JSON-RPC over HTTP. The *starting blocks* are
// the first blocks of a chain, which Trellis makes itself (preset/blocks.ts).
import type { Block } from 'bitcoinjs-lib'
import { z } from 'zod'
import { pause } from '../../foundation/async/pause.ts'
import { apiTargetOf } from '../observer/api-target.ts'
import type { ChainApiParts } from '../observer/chain-api.ts'
import { ContractError } from '../observer/contract-error.ts'
import { callRpc, parseResult, RpcError } from '../observer/json-rpc.ts'
import { QUERY_WITHIN_MS } from '../observer/query-limit.ts'
import { type BitcoinDialect, bitcoinHash } from './dialect.ts'
import { STARTING_HEIGHT, startingBlock } from './preset/blocks.ts'

/** The largest answer is a block of 4 MB, in hex. */
const limits = { withinMs: QUERY_WITHIN_MS, maxBytes: 16 * 1_024 * 1_024 }
/** The client holds a request for the next block open for at most this time. */
const WAIT_MS = 1_000
/** The search for a nonce gives up after this many tries. On regtest, every second nonce is good. */
const MAX_NONCES = 64

const chainSchema = z.object({ bestblockhash: bitcoinHash, blocks: z.int().min(0) })
const networkSchema = z.object({ subversion: z.string().max(256) })
const tipSchema = z.object({ hash: bitcoinHash })

export function bitcoindDialect({ config: { client } }: ChainApiParts): BitcoinDialect {
  const target = apiTargetOf(client)

  const ask: BitcoinDialect['ask'] = async (schema, method, ...params) =>
    parseResult(schema, method, await callRpc(target, { method, params }, limits))

  /**
   * Submits a block with one nonce after another. Forks measure work with other hash functions, so only the client can
   * tell which nonce is good.
   */
  async function submitSolved(block: Block): Promise<void> {
    for (let tries = 1; ; tries++, block.nonce++) {
      const refusal = await ask(z.string().nullish(), 'submitblock', block.toHex()).catch(error => {
        if (!(error instanceof RpcError)) throw error
        return error.message
      })
      if (!refusal) return
      if (refusal !== 'high-hash' || tries === MAX_NONCES)
        throw new ContractError(
          `it refused a starting block (${refusal}): \`api.startingBlocks\` needs Bitcoin's blocks and rules of regtest`,
          'api.startingBlocks',
        )
    }
  }

  return {
    ask,
    async best() {
      const { bestblockhash, blocks } = await ask(chainSchema, 'getblockchaininfo')
      return { hash: bestblockhash, height: blocks }
    },
    version: async () => (await ask(networkSchema, 'getnetworkinfo')).subversion.replaceAll('/', ''),
    async follow(onBlock, signal) {
      let last: string | undefined
      while (!signal.aborted) {
        const tip = await ask(tipSchema, 'waitfornewblock', WAIT_MS).catch(() => undefined)
        if (!tip) await pause(WAIT_MS, signal)
        else if (tip.hash !== last) onBlock()
        last = tip?.hash
      }
    },
    async begin() {
      let { hash, height } = await this.best()
      while (height < STARTING_HEIGHT) {
        const block = startingBlock(++height, hash)
        await submitSolved(block)
        hash = block.getId()
      }
    },
  }
}
