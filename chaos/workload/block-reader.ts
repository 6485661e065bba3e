// Reads the results of every block of every branch. It does so soon after a node shows the block, because a client may
// prune the results or drop a branch.
//
// The *results* of a block are its *executions*, one for each transaction with its outcome, and its *commitments*, such
// as the root of its transactions. A *reading* is one request for them.

import { hash as digestOf } from 'node:crypto'
import type { BlockRef } from '../../api/observing/observation.ts'
import { hashKey } from '../../api/values/hash.ts'
import type { BlockResults } from '../../api/workload/operations.ts'
import { required } from '../../foundation/required.ts'
import { hashAt, heightAtDepth, type NodeChain } from '../model/chain/convergence.ts'
import type { OperationLog } from './operation-log.ts'
import type { SendingNode } from './sender.ts'

/** A node has at most this many open requests, because each may start a program beside the client. */
const MAX_OPEN_READINGS = 2
/** A block that could not be read is tried again after this time, which doubles with each try. */
const RETRY_MS = 200
const MAX_TRIES = 8
/**
 * Reading begins this many blocks below the lowest head, because the first reads may show the state of those blocks.
 */
const EARLIER_BLOCKS = 8
/** A node that is further behind at the start is still syncing. */
const MAX_START_LAG = 32

/** A node that answers, with its chain in the last round of samples. */
export interface ReadNode extends SendingNode {
  readonly chain: NodeChain
}

export interface FollowedBlock extends BlockRef {
  parent?: FollowedBlock | undefined
  /** `executions` and `digest` come from the block's first reading. */
  executions?: BlockResults['transactions']
  digest?: string
  /** This is the digest of the commitments that were recorded last. */
  commitmentsDigest?: string
  /** This is the node that showed the block first, and later the node from which it was read. */
  source: string
  tries: number
  dueAt: number
}

interface BlockReaderParts {
  readonly log: OperationLog
  readonly now: () => number
  /** Returns the height of a block that a node has reported. Heights may have gaps. */
  readonly heightOf: (hash: string) => number | undefined
}

/** Returns whether the block is on the node's chain. A block below those that the node lists is assumed to be. */
export const hasBlock = ({ chain }: ReadNode, { hash, height }: BlockRef): boolean =>
  height <= chain.height && (hashAt(chain, height) ?? hash) === hash

/** Returns the commitments of a reading, unless they equal those that were last recorded for the block. */
function takeNewCommitments(block: FollowedBlock, { commitments }: BlockResults): Pick<BlockResults, 'commitments'> {
  const digest = commitments && digestOf('sha1', JSON.stringify(commitments))
  if (!digest || digest === block.commitmentsDigest) return {}
  block.commitmentsDigest = digest
  return { commitments }
}

export class BlockReader {
  readonly fromHeight: number
  readonly #parts: BlockReaderParts
  readonly #first: readonly NodeChain[]
  readonly #blocks = new Map<string, FollowedBlock>()
  readonly #unread = new Set<FollowedBlock>()
  readonly #open = new Map<string, number>()
  #nodes: readonly ReadNode[] = []

  /** `first` has the chains of the nodes before the first transaction. */
  constructor(first: readonly NodeChain[], parts: BlockReaderParts) {
    const top = Math.max(...first.map(({ height }) => height))
    const heads = first.filter(({ height }) => height >= top - MAX_START_LAG)
    this.fromHeight = Math.max(1, Math.min(...heads.map(chain => heightAtDepth(chain, EARLIER_BLOCKS))))
    this.#first = heads
    this.#parts = parts
  }

  get isIdle(): boolean {
    return this.#nodes.every(({ name }) => !this.#open.get(name))
  }

  /** Notes that a node has a block. Returns undefined for a block from before the workload. */
  note({ hash, height }: BlockRef, source: string): FollowedBlock | undefined {
    const isOld = height < this.fromHeight && this.#first.every(chain => (hashAt(chain, height) ?? hash) === hash)
    if (isOld || height < 1) return undefined
    return this.#blocks.getOrInsertComputed(hashKey(hash), () => {
      const block = { hash, height, source, tries: 0, dueAt: 0 }
      this.#unread.add(block)
      return block
    })
  }

  /** Yields the blocks of a node's chain from its head down, as far as they are linked. */
  *blocksOf(chain: NodeChain): Generator<FollowedBlock> {
    // Heights must fall, because a faulty node could name parents in a circle.
    let above = Number.POSITIVE_INFINITY
    for (let block = this.#noteChain(chain); block && block.height < above; block = block.parent) {
      above = block.height
      yield block
    }
  }

  /** Begins the readings that are due, and does not wait for them. */
  step(nodes: readonly ReadNode[]): void {
    this.#nodes = nodes
    for (const { chain } of nodes) this.#noteChain(chain)
    this.#readDue()
  }

  /** Gives the unread blocks of a chain another try in the next step. */
  retry(chain: NodeChain): void {
    // An infinite `dueAt` marks a block that is being read right now.
    for (const block of this.blocksOf(chain))
      if (!block.executions && Number.isFinite(block.dueAt)) this.#unread.add(Object.assign(block, { dueAt: 0 }))
  }

  /** Reads a block at a node, and records the reading. It leaves out the executions if they equal the first ones. */
  async read(block: FollowedBlock, { name, wallet }: ReadNode): Promise<void> {
    const { log, now, heightOf } = this.#parts
    const start = now()
    const results = await wallet.results({ hash: block.hash, height: block.height }).catch(() => null)
    // A wallet that reads by height gets another block after a reorg.
    if (!results || hashKey(results.hash) !== hashKey(block.hash)) return
    const { hash, parent, height } = results
    const digest = digestOf('sha1', JSON.stringify(results.transactions))
    const transactions = digest === block.digest ? undefined : log.checkedOf(results)
    const news = { ...(transactions && { transactions }), ...takeNewCommitments(block, results) }
    log.read({ hash, parent, height, ...news, node: name, start, end: now() })
    if (block.executions) return
    Object.assign(block, { executions: transactions, digest, source: name })
    block.parent ??= this.note({ hash: parent, height: heightOf(parent) ?? height - 1 }, name)
  }

  /** Notes the new blocks of a chain, and returns its head. */
  #noteChain(chain: NodeChain): FollowedBlock | undefined {
    const noteAt = (depth: number) => {
      const hash = chain.recent[depth]
      return hash === undefined ? undefined : this.note({ hash, height: heightAtDepth(chain, depth) }, chain.name)
    }
    const head = noteAt(0)
    for (let block = head, depth = 1; block && depth < chain.recent.length; block = block.parent, depth++) {
      if (block.parent?.executions) break
      block.parent ??= noteAt(depth)
    }
    return head
  }

  /** Starts a reading of each unread block that is due, at a node that has the block and room for a request. */
  #readDue(): void {
    const now = this.#parts.now()
    const isFree = ({ name }: ReadNode): boolean => (this.#open.get(name) ?? 0) < MAX_OPEN_READINGS
    for (const block of this.#unread) {
      if (!this.#nodes.some(isFree)) return
      if (block.dueAt > now) continue
      const { height, source, tries } = block
      // If no node has the block on its chain now, as after a reorg, the node that showed it may still store it.
      const holders = this.#nodes.filter(node => hasBlock(node, block))
      const free = (holders.length > 0 ? holders : this.#nodes.filter(({ name }) => name === source)).filter(isFree)
      const chosen = free[(height + tries) % free.length]
      if (chosen) void this.#readFirst(block, chosen)
    }
  }

  /** Tries to read an unread block, and schedules the next try with backoff in case that has failed. */
  async #readFirst(block: FollowedBlock, node: ReadNode): Promise<void> {
    block.dueAt = Number.POSITIVE_INFINITY
    this.#open.set(node.name, (this.#open.get(node.name) ?? 0) + 1)
    await this.read(block, node)
    this.#open.set(node.name, required(this.#open.get(node.name), 'the count of open readings of', node.name) - 1)
    block.dueAt = this.#parts.now() + RETRY_MS * 2 ** Math.min(MAX_TRIES, block.tries++)
    if (block.executions || block.tries >= MAX_TRIES) this.#unread.delete(block)
    this.#readDue()
  }
}
