// Asks any client with the JSON-RPC API of Ethereum (github.com/ethereum/execution-apis). It needs only the namespace `eth`.

import { z } from 'zod'
import { apiTargetOf } from '../observer/api-target.ts'
import type { ChainApi, ChainApiParts, ClientBlock } from '../observer/chain-api.ts'
import { askDateHeader } from '../observer/json-request.ts'
import { validatorFinder } from '../observer/known-nodes.ts'
import { nodeKey } from '../presets/secp256k1.ts'
import { ethereumAnswers } from './answers.ts'
import { ethereumAddress } from './preset/accounts.ts'
import { quantity } from './preset/ethereum.ts'
import { EthereumError, EthereumRpc, ethereumHash, ethereumNumber, unlessRefused } from './rpc.ts'
import { EthereumWallet } from './wallet/wallet.ts'

const blockSchema = z.object({
  hash: ethereumHash,
  parentHash: ethereumHash,
  number: ethereumNumber,
  timestamp: ethereumNumber,
  miner: z.string().nullish(),
  transactions: z.array(ethereumHash),
})
const poolSchema = z.object({ pending: z.coerce.number(), queued: z.coerce.number() })
const PUBLIC_KEY = /^[0-9a-f]{64}$/

export function ethereumApi({ config, connections }: ChainApiParts): ChainApi {
  const { client, genesisHash } = config
  const rpc = new EthereumRpc(config)
  /** Validators by the addresses of `{validator.key.secp256k1}` and `{key.secp256k1}`. */
  const findValidator = validatorFinder(config, (...keys) =>
    keys.filter(key => PUBLIC_KEY.test(key)).map(key => ethereumAddress(nodeKey(key))),
  )
  // A field that the file replaces need not be standard.
  const schema = client.speaks?.block?.time ? blockSchema.extend({ timestamp: ethereumNumber.catch(0) }) : blockSchema
  let about: { readonly version: string; readonly chainId: string | undefined } | undefined
  let showsPool = true

  const blockAt = (at: number | 'latest' | 'finalized') =>
    rpc.ask(schema.nullable(), 'eth_getBlockByNumber', typeof at === 'number' ? quantity(at) : at, false)

  const shown = (block: z.infer<typeof blockSchema>): ClientBlock => ({
    hash: block.hash,
    parent: block.number === 1 ? genesisHash : block.parentHash,
    height: block.number,
    timestamp: block.timestamp * 1_000,
    producer: findValidator(block.miner ?? '') ?? '',
    ...(/^(0x)?0*$/.test(block.miner ?? '') && { isAnonymous: true }),
    transactionCount: block.transactions.length,
  })

  return {
    reportsBlocks: false,
    hasOwnNotation: true,
    findValidator,
    async head() {
      // Before the head, so that it is one of its ancestors.
      const tagged =
        client.finality === 'none' || client.finality === 'instant' ? null : await unlessRefused(blockAt('finalized'))
      const latest = await blockAt('latest')
      if (!latest) throw new Error('it has no latest block')
      about ??= {
        version: (await unlessRefused(rpc.ask(z.string(), 'web3_clientVersion')))?.slice(0, 256) ?? '',
        chainId: (await unlessRefused(rpc.ask(ethereumNumber, 'eth_chainId')))?.toString(),
      }
      const final = client.finality === 'instant' ? latest : tagged
      return {
        height: latest.number,
        version: about.version,
        ...(latest.number > 0 && { hash: latest.hash }),
        ...(final && final.number > 0 && { finalized: { height: final.number, hash: final.hash } }),
        ...(about.chainId && { parameters: { chainId: about.chainId } }),
      }
    },
    async blocks(from, to) {
      const heights = Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => from + index)
      const blocks = await Promise.all(heights.map(height => blockAt(height).catch(unlessPruned)))
      return blocks.flatMap(block => (block ? [shown(block)] : []))
    },
    transactions: async ({ hash }) => (await rpc.ask(schema, 'eth_getBlockByHash', hash, false)).transactions,
    peers: async () => connections(),
    async pool() {
      const pool = showsPool ? await unlessRefused(rpc.ask(poolSchema, 'txpool_status')) : undefined
      showsPool = pool !== undefined
      return { count: pool ? pool.pending + pool.queued : 0, bytes: 0 }
    },
    surveys: [ethereumAnswers(apiTargetOf(client))],
    wallet: load => new EthereumWallet(config, load?.accounts),
    time: () => askDateHeader(client),
    async start() {},
  }
}

/** A client that has pruned a block answers with null, or with the error of EIP-4444. */
function unlessPruned(error: unknown): null {
  if (!(error instanceof EthereumError && /pruned/i.test(error.message))) throw error
  return null
}
