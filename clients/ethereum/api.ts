// Reads any client with the JSON-RPC API of Ethereum (github.com/ethereum/execution-apis). It needs only the namespace
// `eth`.

import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import type { ValidatorSet } from '../../api/observing/observation.ts'
import { builtInSettings } from '../../api/testnet/settings.ts'
import { apiTargetOf } from '../observer/api-target.ts'
import type { ChainApi, ChainApiParts, ClientBlock } from '../observer/chain-api.ts'
import { askDateHeader } from '../observer/json-request.ts'
import { parseResult } from '../observer/json-rpc.ts'
import { validatorFinder } from '../observer/known-nodes.ts'
import { ethereumAnswers } from './answers.ts'
import { readExecutedPayloads } from './executed.ts'
import { quantity } from './preset/ethereum.ts'
import { EthereumError, EthereumRpc, ethereumHash, ethereumNumber, unlessRefused, ZEROS } from './rpc.ts'
import { addressInKeyFile } from './seals.ts'
import { EthereumValidators, type RawBlock } from './validators.ts'
import { derivedAddress, PUBLIC_KEY, sealerAddress, vote } from './votes.ts'
import { EthereumWallet } from './wallet/wallet.ts'

const blockSchema = z.object({
  hash: ethereumHash,
  parentHash: ethereumHash,
  number: ethereumNumber,
  timestamp: ethereumNumber,
  miner: z.string().nullish(),
  stateRoot: ethereumHash.optional().catch(undefined),
  transactions: z.array(ethereumHash),
})
const poolSchema = z.object({ pending: z.coerce.number(), queued: z.coerce.number() })
type Block = z.infer<typeof blockSchema> & { readonly raw: RawBlock }
/**
 * The weight that is reported for each validator, because on a chain with signed headers all have one vote. It equals
 * the default weight of a group, which a validator has when only the Testnet describes it.
 */
const VOTE_WEIGHT = builtInSettings.weight

export function ethereumApi({ config, connections }: ChainApiParts): ChainApi {
  const { client, genesisHash } = config
  const rpc = new EthereumRpc(config)
  /** This also finds validators by the addresses of `{validator.key.secp256k1}` and `{key.secp256k1}`. */
  const findValidator = validatorFinder(config, (...keys) =>
    keys.filter(key => PUBLIC_KEY.test(key)).map(derivedAddress),
  )
  // If the Testnet has its own expression for a block's time, the standard `timestamp` may be missing or malformed.
  const schema = client.speaks?.block?.time ? blockSchema.extend({ timestamp: ethereumNumber.catch(0) }) : blockSchema
  let about: { readonly version: string; readonly chainId: string | undefined } | undefined
  let showsPool = true

  const validators = new EthereumValidators(rpc)
  /** `set` is the validator set of the newest head that had one, and `hash` is that of the last head that was read. */
  let known: { readonly set: ValidatorSet | undefined; readonly hash: string } | undefined
  /**
   * Trellis cannot tell which node is which validator until it has seen a set with all validators of the file, or with
   * only such validators. Until then, the weights in the file count.
   */
  let areKeysOurs = false

  async function blockAt(at: number | 'latest' | 'finalized'): Promise<Block | null> {
    const raw = await rpc.ask(z.unknown(), 'eth_getBlockByNumber', typeof at === 'number' ? quantity(at) : at, false)
    const block = parseResult(schema.nullable(), 'eth_getBlockByNumber', raw)
    return block && { ...block, raw: raw as RawBlock }
  }

  async function latestBlock(): Promise<Block> {
    const latest = await blockAt('latest')
    if (!latest) throw new Error('it has no latest block')
    return latest
  }

  async function toClientBlock(block: Block): Promise<ClientBlock> {
    const producer = await validators.producerOf(block.raw)
    return {
      hash: block.hash,
      parent: block.number === 1 ? genesisHash : block.parentHash,
      height: block.number,
      timestamp: block.timestamp * 1_000,
      producer: (producer && findValidator(producer)) ?? '',
      ...(!producer && { isAnonymous: true }),
      transactionCount: block.transactions.length,
    }
  }

  /** Reads the validator set at a new head, and updates `known` and `areKeysOurs`. */
  async function followValidators({ raw, hash, number }: Block): Promise<void> {
    if (hash === known?.hash || number === 0) return
    // The set for the next block is preferred to the one in the head's header. If the chain halts right after a vote,
    // no header ever shows the new set.
    const next = await validators.listAfter(raw)
    const keys = (next ?? (await validators.listAt(raw)))?.map(address => findValidator(address) ?? address).sort()
    const members = keys?.map(key => ({ key, weight: VOTE_WEIGHT }))
    const isNew = members && !isDeepStrictEqual(members, known?.set?.members)
    known = { set: isNew ? { fromHeight: next ? number + 1 : number, members } : known?.set, hash }
    const hasAllOfFile = config.genesis.validators.every(({ publicKey }) => keys?.includes(publicKey))
    areKeysOurs ||= hasAllOfFile || keys?.every(key => findValidator(key) !== undefined) === true
  }

  return {
    reportsBlocks: false,
    hasOwnNotation: true,
    findValidator,
    async head() {
      // The finalized block is read before the head, so that it is one of the head's ancestors.
      const tagged =
        client.finality === 'none' || client.finality === 'instant' ? null : await unlessRefused(blockAt('finalized'))
      const latest = await latestBlock()
      await followValidators(latest)
      about ??= {
        version: (await unlessRefused(rpc.ask(z.string(), 'web3_clientVersion')))?.slice(0, 256) ?? '',
        chainId: (await unlessRefused(rpc.ask(ethereumNumber, 'eth_chainId')))?.toString(),
      }
      const final = client.finality === 'instant' ? latest : tagged
      const { number: height, hash, stateRoot: root = '' } = latest
      return {
        height,
        version: about.version,
        ...(height > 0 && { hash }),
        ...(height > 0 && !ZEROS.test(root) && { state: { height, hash, root } }),
        ...(final && final.number > 0 && { finalized: { height: final.number, hash: final.hash } }),
        ...(about.chainId && { parameters: { chainId: about.chainId } }),
      }
    },
    async blocks(from, to) {
      const heights = Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => from + index)
      const blocks = await Promise.all(heights.map(height => blockAt(height).catch(unlessPruned)))
      return await Array.fromAsync(
        blocks.filter(block => block !== null),
        toClientBlock,
      )
    },
    validators: () => (areKeysOurs ? known?.set : undefined),
    async identity(keyFile) {
      const fromFile = keyFile === undefined ? undefined : addressInKeyFile(keyFile)
      const own = await validators.identify((await latestBlock()).raw, fromFile)
      const weight = own?.isValidator === undefined ? undefined : Number(own.isValidator) * VOTE_WEIGHT
      return own && { peerId: own.address, validator: own.address, ...(weight !== undefined && { weight }) }
    },
    async changeValidator(request) {
      const { raw } = await latestBlock()
      const address = sealerAddress(config, request.node, (await validators.listAtOrBefore(raw)) ?? [])
      await vote(rpc, await validators.sealOf(raw), address, request)
    },
    transactions: async ({ hash }) => (await rpc.ask(schema, 'eth_getBlockByHash', hash, false)).transactions,
    peers: async () => connections(),
    async pool() {
      const pool = showsPool ? await unlessRefused(rpc.ask(poolSchema, 'txpool_status')) : undefined
      showsPool = pool !== undefined
      return { count: pool ? pool.pending + pool.queued : 0, bytes: 0 }
    },
    surveys: [ethereumAnswers(apiTargetOf(client))],
    executed: request => readExecutedPayloads(rpc, request),
    wallet: load => new EthereumWallet(config, load?.accounts),
    generator: async () => new (await import('./generator/generator.ts')).EthereumGenerator(config),
    time: () => askDateHeader(client),
    async start() {},
  }
}

/**
 * Turns the error for a pruned block into null, and throws any other. A client that has pruned a block answers with
 * null, or with the error of EIP-4444.
 */
function unlessPruned(error: unknown): null {
  if (!(error instanceof EthereumError && /pruned/i.test(error.message))) throw error
  return null
}
