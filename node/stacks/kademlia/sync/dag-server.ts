// Serves what peers need to sync: block summaries (signed headers), blocks and deploys (transactions). A node that
// started from a snapshot has only the blocks above a height, which is its *base*.
import { status } from '@grpc/grpc-js'
import { dropOldest } from '../../../../foundation/bounded-map.ts'
import {
  decodeBlock,
  encodeHeader,
  encodeTransaction,
  fromHex,
  type Hash,
  headerOfBlock,
  type SignedHeader,
  type SignedTransaction,
  toHex,
  transactionId,
} from '../../../chain/index.ts'
import type { StackView } from '../../../port/stack.ts'
import { streamAncestorBlockSummaries } from '../../../sync/dag/ancestors.ts'
import { MAX_TARGETS, REQUEST_DEPTH } from '../../../sync/dag/sync-dag.ts'
import { chunksOf } from '../chunks.ts'
import { type BlockSummaryMessage, blockWithoutDeploys, type Chunk, type ChunkOptions } from '../protocol/services.ts'
import { CallRefused } from '../rpc/call-refused.ts'
import { type HeaderSummary, headerSummaryOf } from './summaries.ts'

/** The most heights in one range. */
const MAX_SLICE = 1_024
/** The most deploys in one request, which is enough for a full block. */
const MAX_DEPLOYS = 32_768
/** This many encoded blocks are cached, because several peers fetch a new block at the same time. */
const MAX_REMEMBERED = 8

export class DagServer {
  readonly #stackView: StackView
  readonly #domain: Uint8Array
  readonly #isYoung: (deploy: Hash) => boolean
  /** Blocks without their deploys, as they are sent. */
  readonly #stripped = new Map<Hash, Promise<Buffer | undefined>>()

  /** @param isYoung Tells whether a deploy arrived so recently that other nodes may lack it. */
  constructor(stackView: StackView, genesisHash: string, isYoung: (deploy: Hash) => boolean) {
    this.#stackView = stackView
    this.#isYoung = isYoung
    this.#domain = fromHex(genesisHash)
  }

  async *ancestors(request: {
    readonly targetBlockHashes: readonly Buffer[]
    readonly knownBlockHashes: readonly Buffer[]
    readonly maxDepth: number
  }): AsyncGenerator<BlockSummaryMessage> {
    const targets = request.targetBlockHashes.map(toHex)
    const known = request.knownBlockHashes.map(toHex)
    if (targets.length > MAX_TARGETS || known.length > MAX_TARGETS)
      throw new CallRefused(status.INVALID_ARGUMENT, `more than ${MAX_TARGETS} hashes`)
    if (this.#stackView.base() > 0)
      for (const target of targets) if (!(await this.#summary(target))) throw this.#belowBase()
    const maxDepth = Math.min(request.maxDepth, REQUEST_DEPTH)
    const found = streamAncestorBlockSummaries({ targets, known, maxDepth }, hash => this.#summary(hash))
    for await (const { header } of found) yield messageOf(header)
  }

  *tips(): Generator<BlockSummaryMessage> {
    for (const hash of this.#stackView.tips()) {
      const header = this.#stackView.header(hash)
      if (header !== undefined) yield messageOf(header)
    }
  }

  async *range({ startRank, endRank }: { readonly startRank: number; readonly endRank: number }) {
    const count = Math.min(endRank - startRank + 1, MAX_SLICE)
    if (count < 1) throw new CallRefused(status.INVALID_ARGUMENT, 'the range ends before it starts')
    if (Math.max(1, startRank) <= this.#stackView.base()) throw this.#belowBase()
    for (const header of await this.#stackView.mainHeaders(startRank, count)) yield messageOf(header)
  }

  async *block(hash: Hash, withoutDeploys: boolean, options: ChunkOptions): AsyncGenerator<Chunk> {
    const block = withoutDeploys ? await this.#withoutDeploys(hash) : await this.#stackView.block(hash)
    if (block === undefined)
      throw this.#stackView.base() > 0 ? this.#belowBase() : new CallRefused(status.NOT_FOUND, `no block ${hash}`)
    yield* chunksOf(block, options)
  }

  /** Sends deploys from the pool, or from the block that includes them. An unknown deploy is sent as an empty item. */
  async *deploys(hashes: readonly Buffer[], block: Hash | undefined, options: ChunkOptions): AsyncGenerator<Chunk> {
    if (hashes.length > MAX_DEPLOYS) throw new CallRefused(status.INVALID_ARGUMENT, `more than ${MAX_DEPLOYS} deploys`)
    const included = block === undefined ? undefined : await this.#deploysOf(block)
    for (const hash of hashes.map(toHex)) {
      const deploy = included?.get(hash) ?? this.#stackView.transaction(hash)
      yield* chunksOf(deploy ? encodeTransaction(deploy) : new Uint8Array(0), options)
    }
  }

  /**
   * Returns the refusal for blocks from before our snapshot. Peers would take NOT_FOUND or a missing ancestor for a
   * lie, because a node with a block usually has all blocks below it.
   */
  #belowBase(): CallRefused {
    return new CallRefused(status.OUT_OF_RANGE, `this node has only blocks above height ${this.#stackView.base()}`)
  }

  async #summary(hash: Hash): Promise<HeaderSummary | undefined> {
    const header = this.#stackView.header(hash)
    const base = this.#stackView.base()
    if (header !== undefined) return base > 0 && header.message.height <= base ? undefined : headerSummaryOf(header)
    // Blocks that were finalized long ago are on disk only.
    const block = await this.#stackView.block(hash)
    return block && headerSummaryOf(headerOfBlock(block))
  }

  #withoutDeploys(hash: Hash): Promise<Buffer | undefined> {
    const stripped = this.#stripped.getOrInsertComputed(hash, () => this.#strip(hash))
    dropOldest(this.#stripped, MAX_REMEMBERED)
    return stripped
  }

  /**
   * Encodes a block with the ids of its deploys in place of them. Only the deploys that peers may lack are included.
   */
  async #strip(hash: Hash): Promise<Buffer | undefined> {
    const bytes = await this.#stackView.block(hash)
    if (bytes === undefined) {
      // The block may still arrive.
      this.#stripped.delete(hash)
      return undefined
    }
    const { header, transactions } = decodeBlock(bytes)
    const hashes = transactions.map(signed => transactionId(signed, this.#domain))
    const young = transactions.filter(signed => this.#isYoung(transactionId(signed, this.#domain)))
    return blockWithoutDeploys.serialize({
      header: Buffer.from(encodeHeader(header)),
      deployHashes: hashes.map(hash => Buffer.from(hash, 'hex')),
      youngDeploys: young.map(signed => Buffer.from(encodeTransaction(signed))),
    })
  }

  async #deploysOf(hash: Hash): Promise<Map<Hash, SignedTransaction>> {
    const bytes = await this.#stackView.block(hash)
    const transactions = bytes === undefined ? [] : decodeBlock(bytes).transactions
    return new Map(transactions.map(signed => [transactionId(signed, this.#domain), signed]))
  }
}

const messageOf = (header: SignedHeader): BlockSummaryMessage => ({ header: Buffer.from(encodeHeader(header)) })
