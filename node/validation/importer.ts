// The only way for a block into the chain, from gossip, sync or our own producer. Cheap checks come first, signatures
// are verified in parallel, and blocks are executed in order. A block is on disk before the chain shows it to
// other parts.
// An *orphan* is a block that arrived before its parent.
import { setImmediate } from 'node:timers/promises'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { steadyNow } from '../../runtime/clock.ts'
import {
  type Block,
  type BlockRecord,
  type Chain,
  type CheckedBlock,
  type Checkpoint,
  type Equivocation,
  encodeBody,
  encodeHeader,
  equalBytes,
  type Hash,
  type InvalidCode,
  type Reorg,
  type SignedTransaction,
  selectedParent,
  toHex,
  transactionId,
  transactionJob,
} from '../chain/index.ts'
import { type Orphan, Orphans } from '../chain/orphans.ts'
import { RecentBodies } from '../chain/recent-bodies.ts'
import type { Payloads } from '../execution/payloads.ts'
import { executedBy, replayTo, revertedWith, withBodies } from '../store/replay.ts'
import type { MainBlock, Store } from '../store/store.ts'
import { Admission } from './admission.ts'
import type { Verifier } from './verifier.ts'

/**
 * This many hashes of refused blocks are remembered, so that a new signature over one does not make us execute it
 * again.
 */
const MAX_REFUSED = 1_024
/** Encoded bytes of the blocks that stay decoded until they are final. */
const MAX_RECENT_BYTES = 4 * 1_048_576
/**
 * Signatures known from this many of the latest blocks are not verified again in a competing block. It has mostly the
 * same transactions, and the pool has already dropped them.
 */
const RIVAL_BLOCKS = 3
/** One step on this many transactions takes about ten milliseconds. Smaller blocks do not wait for a turn. */
const LARGE_BLOCK_TRANSACTIONS = 512

export type ImportOutcome =
  | { readonly kind: 'imported' | 'known' }
  | { readonly kind: 'orphan'; readonly parent: Hash }
  | { readonly kind: 'early'; readonly at: number }
  | { readonly kind: 'invalid'; readonly code: InvalidCode; readonly message: string }

export type CheckOutcome = ImportOutcome | { readonly kind: 'ok'; readonly block: CheckedBlock }

export interface ImportEvents {
  /** The block is stored and part of the tree. */
  onImported(record: BlockRecord, block: Block, from: string, receivedAt: number): void
  /** The main chain changed; `reverted` and `applied` are the transactions of the blocks that left and joined it. */
  onHead(change: Reorg, reverted: readonly SignedTransaction[], applied: readonly SignedTransaction[]): void
  onEquivocation(evidence: Equivocation): void
  /** The peer sent a block that builds on one we do not have. */
  onUnknownParent(orphan: Checkpoint, from: string): void
  /** An orphan breaks a rule. `visible` says that its sender must have found the error before forwarding it. */
  onBadOrphan(outcome: Extract<ImportOutcome, { kind: 'invalid' }>, from: string, visible: boolean): void
  /** Reports a defect or a disk error in work that no caller waits for. */
  onFailure(error: unknown): void
}

export interface ImporterParts {
  readonly chain: Chain
  readonly store: Store
  readonly verifier: Verifier
  /** This is set if the node has an execution client. */
  readonly payloads?: Pick<Payloads, 'check' | 'follow'> | undefined
  readonly events: ImportEvents
  readonly now: () => number
  /** Returns the time that header timestamps are compared with. The default is `now`. */
  readonly clock?: () => number
  /** Returns a transaction of the pool, whose signature was verified. */
  readonly pooled: (id: Hash) => SignedTransaction | undefined
}

/**
 * The most blocks of one producer on one parent that gossip accepts. The second proves an equivocation, and further
 * ones would only cost all nodes time. If a chain grows on one of those, sync fetches it.
 */
const MAX_SIBLINGS = 2

const parentOf = (block: Block): Hash => toHex(selectedParent(block.header.message))
const parentsOf = (block: Block): Hash[] => block.header.message.parents.map(toHex)

export class Importer {
  readonly #parts: ImporterParts
  readonly #orphans = new Orphans()
  /** Blocks on their way into the chain, until they are executed. */
  readonly #inFlight = new Map<Hash, { readonly block: CheckedBlock; readonly outcome: Promise<ImportOutcome> }>()
  /** What the latest blocks executed. Decoding and hashing that again would cost as much as the execution. */
  readonly #executed = new RecentBodies(MAX_RECENT_BYTES)
  readonly #refused = new Set<Hash>()
  #tail: Promise<unknown> = Promise.resolve()
  readonly #adopting = new Set<Promise<void>>()
  readonly #checking = new Set<Promise<unknown>>()
  readonly #turns = new Admission(1)

  constructor(parts: ImporterParts) {
    this.#parts = parts
  }

  /**
   * Checks the header and its signatures, and that the body is the one it names, but no transaction. After `ok` the
   * caller gives the block to `import` and may forward it. Every node that forwards a block has checked as much, so any
   * other error in it is the producer's fault alone.
   */
  check(block: Block, hash: Hash, maxSiblings = MAX_SIBLINGS): Promise<CheckOutcome> {
    const check = this.#check(block, hash, maxSiblings).finally(() => this.#checking.delete(check))
    this.#checking.add(check)
    return check
  }

  async #check(block: Block, hash: Hash, maxSiblings: number): Promise<CheckOutcome> {
    await Promise.all(parentsOf(block).map(parent => this.#inFlight.get(parent)?.outcome))
    const { chain, now, clock = now, verifier } = this.#parts
    const verdict = chain.checkHeader(block.header, clock())
    if (verdict.kind === 'unknown-parent') return { kind: 'orphan', parent: verdict.parent }
    if (verdict.kind !== 'ok') return verdict
    await this.giveWay(block)
    // The body is checked before the hash is looked up, because anyone can pair a good header with another body.
    const body = chain.checkBody(block)
    if (body.kind === 'invalid') return body
    if (this.#inFlight.has(hash) || this.#refused.has(hash)) return { kind: 'known' }
    if (this.#siblings(block) >= maxSiblings) return { kind: 'known' }
    if (!(await verifier.verify(verdict.jobs)))
      return { kind: 'invalid', code: 'bad-signature', message: 'the signature of the header or its ticket is invalid' }
    // Siblings that arrived at the same time may have passed while the signatures were verified.
    return this.#siblings(block) >= maxSiblings ? { kind: 'known' } : body
  }

  /**
   * Imports a block that others build on, so any number of siblings is allowed. Resolves when the block was executed.
   */
  async checkAndImport(block: Block, hash: Hash, from: string, receivedAt: number): Promise<ImportOutcome> {
    const running = this.#inFlight.get(hash)
    if (running !== undefined) return await running.outcome
    const checked = await this.check(block, hash, Number.POSITIVE_INFINITY)
    if (checked.kind === 'ok') return await this.import(checked.block, hash, from, receivedAt)
    const refused = checked.kind === 'known' && this.#refused.has(hash)
    return refused ? { kind: 'invalid', code: 'malformed', message: 'the block was rejected before' } : checked
  }

  /** Keeps a block until the parent that `check` missed arrives, or the pool's bounds push it out. */
  keepOrphan(orphan: Orphan): void {
    const { hash, parent, block, from } = orphan
    if (!this.#orphans.add(orphan)) return
    // The parent may have arrived since `check` missed it.
    if (this.#parts.chain.has(parent)) this.#importOrphansOf(parent)
    else this.#parts.events.onUnknownParent({ hash, height: block.header.message.height }, from)
  }

  get orphans(): number {
    return this.#orphans.count
  }

  /** Drops orphans that have waited too long or are at a finalized height; called regularly. */
  expireOrphans(): void {
    this.#orphans.expire(this.#parts.now(), this.#parts.chain.finalized.height)
  }

  /**
   * Imports a block whose header and signatures are known to be good: sync has verified them, or this node made
   * the block.
   */
  async checkBodyAndImport(block: Block, hash: Hash, from: string, receivedAt: number): Promise<ImportOutcome> {
    const running = this.#inFlight.get(hash)
    if (running !== undefined) return await running.outcome
    const body = this.#parts.chain.checkBody(block)
    return body.kind === 'ok' ? await this.import(body.block, hash, from, receivedAt) : body
  }

  /** Imports a block whose header was checked too. Calls may overlap; blocks are executed in the order of the calls. */
  import(block: CheckedBlock, hash: Hash, from: string, receivedAt: number): Promise<ImportOutcome> {
    const running = this.#inFlight.get(hash)
    if (running !== undefined) return running.outcome
    const ready = this.#verifyTransactions(block).then(async bad => {
      if (bad === undefined) await this.#storeBlock(block, hash, from === 'self')
      return bad
    })
    ready.catch(() => undefined)
    const outcome = this.exclusive(async () => {
      const result = (await ready) ?? (await this.#execute(block, hash, from, receivedAt))
      if (result.kind === 'invalid') dropOldest(this.#refused.add(hash), MAX_REFUSED)
      return result
    }).finally(() => this.#inFlight.delete(hash))
    this.#inFlight.set(hash, { block, outcome })
    return outcome
  }

  /**
   * Resolves when the next step on the block may begin. Each step on a large block gets a turn of the event loop of its
   * own. If they followed each other at once, no request would be answered until the last was done.
   */
  async giveWay({ transactions }: Pick<Block, 'transactions'>): Promise<void> {
    if (transactions.length < LARGE_BLOCK_TRANSACTIONS) return
    // This waits twice, because a `setImmediate` from a socket's callback fires before the sockets are read again.
    const turn = this.#turns.run(1, () => setImmediate().then(() => setImmediate()))
    this.#checking.add(turn)
    await turn
    this.#checking.delete(turn)
  }

  /** Runs a change of the chain (a vote, a certificate) between the blocks, never during one. */
  exclusive<T>(change: () => Promise<T>): Promise<T> {
    const turn = this.#tail.then(change)
    this.#tail = turn.catch(() => undefined)
    return turn
  }

  /**
   * Resolves when all blocks that have arrived are executed, with the orphans that waited for them. If more blocks keep
   * arriving, it resolves after about `withinMs`.
   */
  async settled(withinMs = Number.POSITIVE_INFINITY): Promise<void> {
    const deadline = steadyNow() + withinMs
    let tail: unknown
    do {
      tail = this.#tail
      await tail
      await Promise.allSettled([...this.#adopting, ...this.#checking])
      // After this turn, the callers of `check` have given their blocks to `import`.
      await setImmediate()
    } while ((tail !== this.#tail || this.#adopting.size + this.#checking.size > 0) && steadyNow() < deadline)
  }

  /**
   * Verifies the signatures of the block's transactions, except those known from the pool or from competing blocks.
   * Returns undefined if all are valid.
   */
  async #verifyTransactions(block: CheckedBlock): Promise<Extract<ImportOutcome, { kind: 'invalid' }> | undefined> {
    await this.giveWay(block)
    const { chain, verifier, pooled } = this.#parts
    const idOf = (signed: SignedTransaction): Hash => transactionId(signed, chain.domain)
    const forkHeight = chain.commonAncestor(parentOf(block), chain.head.hash)?.height ?? chain.head.height
    const rivals = chain.recent(Math.min(RIVAL_BLOCKS, chain.head.height - forkHeight))
    const ofRivals = new Map(rivals.flatMap(({ hash }) => this.#executed.get(hash) ?? []).map(it => [idOf(it), it]))
    const unverified = block.transactions.filter(signed => {
      const known = pooled(idOf(signed)) ?? ofRivals.get(idOf(signed))
      // An id does not cover the signature. A node that skipped a broken one would accept a block that the
      // others refuse.
      return !known || !equalBytes(known.signature, signed.signature)
    })
    if (await verifier.verify(unverified.map(signed => transactionJob(signed, chain.domain)))) return undefined
    return { kind: 'invalid', code: 'bad-signature', message: 'a transaction signature is invalid' }
  }

  /**
   * Stores the block before the chain shows it to any other part. A restart executes stored blocks again. Our own block
   * is synced, because a producer that lost it in a power failure could sign another one on the same parent.
   */
  async #storeBlock(block: Block, hash: Hash, isOwn: boolean): Promise<void> {
    await this.giveWay(block)
    const encoded = { header: encodeHeader(block.header), body: encodeBody(block.transactions) }
    await this.#parts.store.putBlock({ hash, height: block.header.message.height, ...encoded }, { sync: isOwn })
  }

  /** Executes a stored block and adds it to the chain. It then follows the head, and imports the block's orphans. */
  async #execute(block: CheckedBlock, hash: Hash, from: string, receivedAt: number): Promise<ImportOutcome> {
    await this.giveWay(block)
    const { chain, store, events, payloads } = this.#parts
    const insert = () => withBodies(store, bodies => chain.insert(block, bodies))
    const refused = payloads && (await payloads.check(block))
    let result = refused ?? (await insert())
    if (result.kind === 'missing-state') {
      await replayTo(chain, store, parentOf(block))
      result = await insert()
    }
    switch (result.kind) {
      case 'known':
        return { kind: 'known' }
      case 'unknown-parent':
        return { kind: 'orphan', parent: result.parent }
      case 'missing-state':
      case 'missing-bodies':
        throw new Error(`the state below block ${hash} cannot be rebuilt from the store: ${result.kind}`)
      case 'invalid':
        await store.removeBlock(hash, block.header.message.height)
        return { kind: 'invalid', code: result.code, message: result.message }
    }
    events.onImported(result.record, block, from, receivedAt)
    if (result.equivocation) events.onEquivocation(result.equivocation)
    this.#executed.dropUntil(other => (chain.get(other)?.height ?? 0) > chain.finalized.height)
    this.#executed.set(hash, [...result.absorbed, ...block.transactions])
    if (result.head) await this.headMoved(result.head)
    this.#importOrphansOf(hash)
    return { kind: 'imported' }
  }

  /** Follows a move of the head, by a block or a vote. Call it only from inside `exclusive` or an import. */
  async headMoved(change: Reorg): Promise<void> {
    const { chain, store, events, payloads } = this.#parts
    // A vote may lead to a branch whose states are no longer in memory.
    const broken = await replayTo(chain, store, chain.head.hash)
    if (broken !== undefined) throw new Error(`state of head ${chain.head.hash} cannot be rebuilt: ${broken}`)
    const reverted: SignedTransaction[] = []
    for (const hash of change.reverted)
      reverted.push(...(this.#executed.get(hash) ?? (await revertedWith(store, hash, chain.domain))))
    const applied: SignedTransaction[] = []
    const blocks: MainBlock[] = []
    for (const hash of change.applied) {
      const transactions = this.#executed.get(hash) ?? (await executedBy(chain, store, hash))
      applied.push(...transactions)
      const ids = transactions.map(transaction => transactionId(transaction, chain.domain))
      blocks.push({ hash, merged: chain.get(hash)?.merged ?? [], transactions: ids })
    }
    await store.setMain(change.ancestor.height + 1, blocks, change.ancestor.height + change.reverted.length)
    if (payloads) await payloads.follow()
    events.onHead(change, reverted, applied)
  }

  /** Counts the other blocks of the same producer on the same parent. */
  #siblings(block: Block): number {
    const parent = parentOf(block)
    const producer = toHex(block.header.message.producer)
    const { chain } = this.#parts
    let count = chain.children(parent).filter(hash => chain.get(hash)?.producer === producer).length
    for (const { block: other } of this.#inFlight.values()) {
      if (parentsOf(other)[0] === parent && toHex(other.header.message.producer) === producer) count++
    }
    return count
  }

  async #importOrphan(orphan: Orphan): Promise<void> {
    const { block, hash, from, at } = orphan
    const { events } = this.#parts
    const checked = await this.check(block, hash)
    // A block of a DAG may lack several parents.
    if (checked.kind === 'orphan') this.keepOrphan({ ...orphan, parent: checked.parent })
    if (checked.kind === 'invalid') events.onBadOrphan(checked, from, true)
    if (checked.kind !== 'ok') return
    const outcome = await this.import(checked.block, hash, from, at)
    if (outcome.kind === 'invalid') events.onBadOrphan(outcome, from, false)
  }

  #importOrphansOf(parent: Hash): void {
    for (const orphan of this.#orphans.children(parent)) {
      this.#orphans.take(orphan.hash)
      const work = this.#importOrphan(orphan)
        .catch(error => this.#parts.events.onFailure(error))
        .finally(() => this.#adopting.delete(work))
      this.#adopting.add(work)
    }
  }
}
