// Follows the chain of the generator's node through its reorgs. It needs no index of transactions.
import { z } from 'zod'
import type { BlockRef } from '../../../api/observing/observation.ts'
import { type BitcoinDialect, bitcoinHash } from '../dialect.ts'
import { STARTING_HEIGHT } from '../preset/blocks.ts'
import { readListedBlock } from '../queries.ts'
import type { SoftFork } from './scripts.ts'

/** The follower remembers this many blocks, so it treats a deeper reorg as one of this depth. */
const MAX_REMEMBERED_BLOCKS = 256
const MAX_BLOCKS_PER_STEP = 32

const activeByName = z.record(z.string(), z.object({ active: z.boolean() }))
const chainSchema = z.object({
  /** Bitcoin Core 0.19 to 22 has this form. Older releases and btcd have a list of other forks here. */
  softforks: activeByName.optional().catch(undefined),
  bip9_softforks: z.record(z.string(), z.object({ status: z.string() })).optional(),
})
const deploymentsSchema = z.object({ deployments: activeByName })

interface BlockListener {
  noteBlock(height: number, ids: ReadonlySet<string>): void
  /** Reverts the blocks above this height. */
  revertTo(height: number): void
}

/** Reads new blocks at each `step`, and tells its listeners which blocks were added and which were reverted. */
export class BlockFollower {
  readonly #rpc: BitcoinDialect
  readonly #listeners: readonly BlockListener[]
  /** The blocks that were read last, the lowest first. */
  #blocks: BlockRef[] = []
  #height = 0
  #deployments: { readonly head: string; readonly active: readonly string[] } | undefined

  constructor(rpc: BitcoinDialect, listeners: readonly BlockListener[]) {
    this.#rpc = rpc
    this.#listeners = listeners
  }

  /** Returns the height up to which the chain has been read. */
  get height(): number {
    return this.#height
  }

  isActive(softFork: SoftFork): boolean {
    return this.#deployments?.active.includes(softFork) ?? false
  }

  /** Reports what has changed since the last step to the listeners. The first step begins at the head. */
  async step(): Promise<void> {
    const head = await this.#rpc.best()
    if (head.height < STARTING_HEIGHT) throw new Error('the client has no starting blocks yet')
    if (head.hash !== this.#blocks.at(-1)?.hash) await this.#readUpTo(head, await this.#revertToChainOf(head))
    if (head.hash !== this.#deployments?.head) this.#deployments = { head: head.hash, active: await this.#readActive() }
  }

  /** Reverts the blocks that the node no longer has, and returns the highest one that is left. */
  async #revertToChainOf(head: BlockRef): Promise<BlockRef> {
    for (let top = this.#blocks.at(-1); top; top = this.#blocks.at(-1)) {
      if (top.height <= head.height && top.hash === (await this.#hashAt(top.height))) return top
      this.#blocks.pop()
      this.#revertTo(Math.min(top.height - 1, head.height))
    }
    const height = Math.min(this.#height || head.height, head.height)
    const base = { height, hash: await this.#hashAt(height) }
    this.#blocks = [base]
    this.#revertTo(height)
    return base
  }

  #revertTo(height: number): void {
    this.#height = height
    for (const listener of this.#listeners) listener.revertTo(height)
  }

  /** Reads the blocks above `from`, at most MAX_BLOCKS_PER_STEP of them, and reports each to the listeners. */
  async #readUpTo(head: BlockRef, from: BlockRef): Promise<void> {
    const last = Math.min(head.height, from.height + MAX_BLOCKS_PER_STEP)
    for (let height = from.height + 1; height <= last; height++) {
      const hash = await this.#hashAt(height)
      const { parent, transactions } = await readListedBlock(this.#rpc, hash)
      // A reorg has happened in the meantime, and the next step will find it.
      if (parent !== this.#blocks.at(-1)?.hash) return
      this.#blocks = [...this.#blocks, { hash, height }].slice(-MAX_REMEMBERED_BLOCKS)
      this.#height = height
      const ids = new Set(transactions)
      for (const listener of this.#listeners) listener.noteBlock(height, ids)
    }
  }

  #hashAt(height: number): Promise<string> {
    return this.#rpc.ask(bitcoinHash, 'getblockhash', height)
  }

  /** Returns the names of the soft forks whose rules hold for the next block. */
  async #readActive(): Promise<string[]> {
    const { softforks, bip9_softforks: voted } = await this.#rpc.ask(chainSchema, 'getblockchaininfo')
    if (voted) return Object.entries(voted).flatMap(([name, { status }]) => (status === 'active' ? name : []))
    const all = softforks ?? (await this.#rpc.ask(deploymentsSchema, 'getdeploymentinfo')).deployments
    return Object.entries(all).flatMap(([name, { active }]) => (active ? name : []))
  }
}
