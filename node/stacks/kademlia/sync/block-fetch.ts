// Fetches one block from one peer. Blocks near the head are fetched without their deploys (this stack's word for
// transactions), most of which are in our pool.
import {
  blockHash,
  bodyRoot,
  DecodeError,
  decodeHeader,
  decodeTransaction,
  equalBytes,
  fromHex,
  type Hash,
  headerOfBlock,
  type SignedTransaction,
  toHex,
  transactionId,
} from '../../../chain/index.ts'
import { decodeBlock, encodeBlockForImport, tryDecode } from '../../../chain/ssz.ts'
import type { StackView } from '../../../port/stack.ts'
import { BLOCK_OVERHEAD_BYTES } from '../../limits.ts'
import { itemsOf, MAX_CHUNK_BYTES, MAX_CHUNK_MESSAGE_BYTES, ungrouped, ZSTD } from '../chunks.ts'
import type { PeerLink } from '../peer-links.ts'
import { blockWithoutDeploys, gossipService, type NodeMessage } from '../protocol/services.ts'
import { CallFailed } from '../rpc/call-failed.ts'
import type { CallOptions } from '../rpc/channel.ts'

/** The timeout is enough for a whole block over a slow link. */
const FETCH_MS = 20_000
/** Up to this many missing deploys of a block are fetched separately. A block that lacks more is fetched whole. */
const MAX_MISSING = 32

const chunking = { chunkSize: MAX_CHUNK_BYTES, acceptedCompressionAlgorithms: [ZSTD] }

export interface BlockFetchInit {
  readonly sender: NodeMessage
  readonly genesisHash: string
  readonly maxBlockBytes: number
  readonly stackView: Pick<StackView, 'transaction'>
}

export class BlockFetch {
  readonly #init: BlockFetchInit
  readonly #domain: Uint8Array
  readonly #maxBytes: number

  constructor(init: BlockFetchInit) {
    this.#init = init
    this.#domain = fromHex(init.genesisHash)
    this.#maxBytes = init.maxBlockBytes + BLOCK_OVERHEAD_BYTES
  }

  /**
   * Fetches the encoded block with this hash. `isNearHead` says that most of its deploys should be in our pool.
   * @throws CallFailed
   */
  async block(link: PeerLink, hash: Hash, isNearHead: boolean, signal: AbortSignal): Promise<Uint8Array> {
    return (
      (isNearHead ? await this.#withPool(link, hash, signal) : undefined) ?? (await this.#whole(link, hash, signal))
    )
  }

  async #whole(link: PeerLink, hash: Hash, signal: AbortSignal): Promise<Uint8Array> {
    const block = await this.#download(link, hash, false, signal)
    const header = decoded(() => headerOfBlock(block))
    if (blockHash(header.message) !== hash) throw new CallFailed('malformed', 'the peer sent another block')
    return block
  }

  /** Fetches the block without its deploys. Returns undefined if it cannot be assembled from our pool. */
  async #withPool(link: PeerLink, hash: Hash, signal: AbortSignal): Promise<Uint8Array | undefined> {
    const stripped = await this.#download(link, hash, true, signal)
    const { header: encoded, deployHashes, youngDeploys } = decoded(() => blockWithoutDeploys.deserialize(stripped))
    const header = decoded(() => decodeHeader(encoded))
    if (blockHash(header.message) !== hash) throw new CallFailed('malformed', 'the peer sent another block')
    const young = new Map<Hash, SignedTransaction>()
    const hasAll = deployHashes.every(id => this.#init.stackView.transaction(toHex(id)))
    for (const bytes of hasAll ? [] : youngDeploys) {
      const deploy = decoded(() => decodeTransaction(bytes))
      young.set(transactionId(deploy, this.#domain), deploy)
    }
    const transactions = await this.#deploys(link, hash, deployHashes, young, signal)
    if (transactions === undefined || !equalBytes(bodyRoot(transactions, this.#domain), header.message.bodyRoot))
      return undefined
    return encodeBlockForImport({ header, transactions })
  }

  /** Whether the body matches the header. A peer can combine a valid header with another body. */
  hasOwnBody(bytes: Uint8Array): boolean {
    const block = tryDecode(decodeBlock, bytes)
    return !!block && equalBytes(bodyRoot(block.transactions, this.#domain), block.header.message.bodyRoot)
  }

  /** Requests the block in chunks, with or without its deploys, and returns the joined bytes. */
  async #download(link: PeerLink, hash: Hash, excludeDeployBodies: boolean, signal: AbortSignal): Promise<Buffer> {
    const request = { sender: this.#init.sender, blockHash: Buffer.from(hash, 'hex'), excludeDeployBodies, ...chunking }
    const chunks = link.channel.stream(gossipService.GetBlockChunked, request, this.#options(signal))
    let block: Buffer | undefined
    for await (const item of itemsOf(chunks, this.#maxBytes)) {
      if (block !== undefined) throw new CallFailed('malformed', 'an answer with two blocks')
      block = item
    }
    if (block === undefined) throw new CallFailed('malformed', 'an answer without a block')
    return block
  }

  /**
   * Collects a block's deploys from our pool, from `young`, which are recent ones that the peer sent along, and by
   * request. Returns undefined if too many are missing or the peer lacks one.
   */
  async #deploys(
    link: PeerLink,
    block: Hash,
    hashes: readonly Buffer[],
    young: ReadonlyMap<Hash, SignedTransaction>,
    signal: AbortSignal,
  ): Promise<SignedTransaction[] | undefined> {
    const deploys = hashes.map(toHex).map(hash => this.#init.stackView.transaction(hash) ?? young.get(hash))
    const missing = hashes.filter((_, index) => deploys[index] === undefined)
    if (missing.length > MAX_MISSING) return undefined
    if (missing.length > 0) {
      const found = fetchDeploys(link, this.#init.sender, missing, this.#options(signal), this.#maxBytes, block)
      for await (const bytes of found) {
        const at = deploys.indexOf(undefined)
        if (at < 0 || bytes.length === 0) return undefined
        deploys[at] = decoded(() => decodeTransaction(bytes))
      }
    }
    return deploys.every(deploy => deploy !== undefined) ? deploys : undefined
  }

  #options(signal: AbortSignal): CallOptions {
    return { timeoutMs: FETCH_MS, signal, maxBytes: MAX_CHUNK_MESSAGE_BYTES }
  }
}

/**
 * Yields the encoded deploys in the order of their hashes. An empty item means that the peer no longer has that deploy.
 * `block` is the block that includes them, if there is one.
 */
export function fetchDeploys(
  { channel }: PeerLink,
  sender: NodeMessage,
  deployHashes: readonly Buffer[],
  options: Omit<CallOptions, 'maxBytes'>,
  maxBytes: number,
  block: Hash = '',
): AsyncGenerator<Buffer> {
  const request = { sender, deployHashes, blockHash: Buffer.from(block, 'hex'), ...chunking }
  const call = { ...options, maxBytes: MAX_CHUNK_MESSAGE_BYTES }
  return itemsOf(ungrouped(channel.stream(gossipService.StreamDeploysChunked, request, call)), maxBytes)
}

/** Runs a decoder on a peer's bytes, and turns its error into CallFailed. */
function decoded<Value>(decode: () => Value): Value {
  try {
    return decode()
  } catch (error) {
    throw new CallFailed(error instanceof DecodeError ? error.code : 'malformed', (error as Error).message)
  }
}
