// Polls a client for its chain, peers and mempool, keeps what it reports, and turns changes into events. It polls at
// every new block, and every second if no block comes.

import { type TimeJumps, trueTimeOf } from '../../api/control/time-jumps.ts'
import {
  type BlockRef,
  isRateLimit,
  type NodeStatus,
  type PeerStatus,
  UNKNOWN_SENDER,
  UNSEEN,
} from '../../api/observing/observation.ts'
import { unsignedField } from '../../api/observing/signers.ts'
import { firstWhere } from '../../foundation/async/first-where.ts'
import { pause } from '../../foundation/async/pause.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { required } from '../../foundation/required.ts'
import type { Observer } from '../../runtime/observe/observer.ts'
import type { ChainApi, ChainApiParts, ClientBlock } from './chain-api.ts'
import { ConsensusWatch } from './consensus-watch.ts'
import { ContractError } from './contract-error.ts'
import type { Production } from './production.ts'
import { QUERY_WITHIN_MS } from './query-limit.ts'
import { SetChanges } from './set-changes.ts'

const POLL_EVERY_MS = 1_000
/**
 * A poll comes up to this much earlier, at random. If the polls were in step with the blocks, two sidecars might never
 * see the same head.
 */
const POLL_JITTER_MS = 300
/** For this time after its start, a client is polled more often, so that its first answer is seen early. */
const FIRST_ANSWER_MS = 5_000
const FIRST_POLL_EVERY_MS = 200
/**
 * After a client has reported a block, the timer for the next poll is this long. With a block every second, the next
 * report then starts the poll before the timer does, even if that block is a little late.
 */
const POLL_AFTER_BLOCK_MS = 1_500
/** After a `refresh`, a client is polled every `everyMs` for `lastsMs`. */
const CLOSE_WATCH = { lastsMs: 1_000, everyMs: 40 }
/**
 * The list of peers is the longest answer. While it agrees with the connections that the sidecar sees, it is requested
 * only at this interval.
 */
const PEERS_EVERY_MS = 5_000
/** The status lists this many recent blocks. */
const LISTED_BLOCKS = 64
/**
 * One request asks for at most this many blocks. For a client that catches up, the shown head advances after each
 * request.
 */
const BLOCKS_AT_ONCE = 40
/**
 * This many blocks are kept, and one poll reports at most as many, because a client that syncs a long chain commits
 * thousands in a second. A deeper reorg is reported with this depth.
 */
const KEPT_BLOCKS = 2_000
/** A block that the client still lacked at this age counts as synced, and not as gossiped. */
const FRESH_MS = 4_000
/**
 * After this many failed polls in a row, only a complete poll counts as an answer. A reorg or a pause can make a single
 * one fail.
 */
const MAX_FAILED_POLLS = 3
/** The client counts as silent after this time without an answer. */
const SILENT_AFTER_MS = 4_000
/**
 * The client counts as unable to run after this time without an answer, which is longer than the delays of a busy
 * machine.
 */
const FAILED_AFTER_MS = 15_000

export interface ClientWatchParts extends Pick<ChainApiParts, 'connections'> {
  readonly api: ChainApi
  readonly observer: Observer
  /** This is present where the sidecar asks the client to produce blocks. */
  readonly production?: Pick<Production, 'madeAt' | 'settled'> | undefined
  readonly now: () => number
  /**
   * Returns the jumps of the chain time. They are needed because blocks state the chain time, and not the true time.
   */
  readonly jumps?: () => TimeJumps
  readonly blockIntervalMs: number
  /** With `other`, a block is dated by when it is first seen, like one without a time. */
  readonly blockTimes?: 'other' | undefined
  /** The client has this time for its first answer. */
  readonly startTimeoutMs: number
  /** The positions of the validators in the genesis, by key. */
  readonly validators?: ReadonlyMap<string, number>
  /** Returns the name of the node with this identity, or an empty text if it is not part of the testnet. */
  readonly nameOf: (peerId: string) => string
  /**
   * This is called when a client that had answered seems to have ended: its port is closed, or its chain stays shorter.
   */
  readonly onGone?: (() => void) | undefined
}

type Peer = Omit<PeerStatus, 'name' | 'score' | 'latencyMs' | 'head'>

/** `timestamp` is a true time, and `chainTime` the time of its production as the block states it. */
type DatedBlock = ClientBlock & { readonly timestamp: number; readonly chainTime?: number | undefined }

/** Returns the error for a *stray* block, which is not the child of the block that the client serves below it. */
const strayError = ({ height, parent }: ClientBlock, below: BlockRef): ContractError =>
  new ContractError(
    `its block ${height} is not the child of its block ${below.height}: its \`parent\` is ${parent}, not ${below.hash}`,
    'parent',
  )

/** Returns the first block of a list that is not the child of the one before it. */
function findStray(blocks: readonly ClientBlock[]): { block: ClientBlock; below: ClientBlock } | undefined {
  for (const [index, block] of blocks.entries()) {
    const below = blocks[index - 1]
    if (below && block.parent !== below.hash) return { block, below }
  }
  return undefined
}

const firstOf = (blocks: readonly ClientBlock[]): ClientBlock => required(blocks[0], 'the first block of a batch')
const lastOf = (blocks: readonly ClientBlock[]): ClientBlock => required(blocks.at(-1), 'the last block of a batch')

/** The client's head is lower than the one that it had before. */
class ShorterChain extends Error {}

/** Watches one start of a client. After the client has ended, `NodeObserver` makes a new watch. */
export class ClientWatch {
  readonly #parts: ClientWatchParts
  readonly #consensus: ConsensusWatch
  /** This is when the client was started. It is undefined before that. */
  #startedAt: number | undefined
  readonly #ended = new AbortController()
  readonly #firstAnswer = Promise.withResolvers<void>()
  /**
   * Ends the wait for the next poll. It is not an AbortSignal, because each abort would build two errors with their
   * stacks.
   */
  #wake = (): void => {}
  /** This resolves at the end of the next poll that begins. */
  #nextPoll = Promise.withResolvers<void>()
  #watchesCloselyUntil = 0
  #answeredAt: number | undefined
  /** When the client answered with the head that is shown. */
  #headAt: number | undefined
  /** When the poll began that brought this answer. */
  #askedAt: number | undefined
  #error = 'no answer yet'
  /** This is set while the answers break the contract. It has the last such error, and the time of the first. */
  #mistake: { readonly error: ContractError; readonly since: number } | undefined
  #failedPolls = 0
  #peersAt = 0
  #isDue = false
  /** This is undefined while the peers are unknown. */
  #peers: Map<string, Peer> | undefined = new Map()
  /** The newest blocks of the main chain, newest first. */
  #chain: readonly DatedBlock[] = []
  /**
   * These are the hashes of the blocks that were reported. A client that returns to a branch does not import its blocks
   * again, so they are not reported twice.
   */
  readonly #seen = new Set<string>()
  readonly #setChanges = new SetChanges()
  /** When the head was first seen. */
  headSince = 0
  firstAnsweredAt: number | undefined
  version = ''
  /** This is the newest final block, or undefined before there is one. */
  finalized: BlockRef | undefined
  state: NodeStatus['state']
  parameters: NodeStatus['parameters']
  /** This is what the client says is wrong, and since when it has reported any problem besides catching up. */
  problem: { readonly text: string; readonly since: number } | undefined
  /** This is what the client had at its first answer. A block is undefined where it was the genesis. */
  startedWith: Readonly<Record<'head' | 'finalized', BlockRef | undefined>> | undefined
  pool: { readonly count: number; readonly bytes: number } = { count: 0, bytes: 0 }

  constructor(parts: ClientWatchParts) {
    this.#parts = parts
    this.#consensus = new ConsensusWatch(parts)
  }

  /** Resolves when the client is set up, and has answered or is slow to do so. */
  async start(): Promise<void> {
    const { signal } = this.#ended
    this.#startedAt = this.#parts.now()
    void this.#pollUntilStopped()
    await this.#parts.api.start(() => this.pollNow(), signal)
    for (let ms = 0; ms < FIRST_ANSWER_MS && !this.startedWith && !signal.aborted; ms += FIRST_POLL_EVERY_MS) {
      this.pollNow()
      await Promise.race([this.#firstAnswer.promise, pause(FIRST_POLL_EVERY_MS, signal)])
    }
  }

  stop(): void {
    this.#ended.abort()
    this.#nextPoll.resolve()
    this.pollNow()
  }

  /** Makes the client count as silent until its next answer. */
  expire(): void {
    this.#error = 'it is paused'
    this.#answeredAt &&= Math.min(this.#answeredAt, this.#parts.now() - SILENT_AFTER_MS - 1)
  }

  /** Polls the client again without waiting. */
  pollNow(): void {
    this.#isDue = true
    this.#wake()
  }

  /**
   * Resolves after a new poll, and keeps polling quickly for a moment. It is called just before the client is killed.
   */
  async refresh(): Promise<void> {
    if (this.silence !== undefined) return
    this.#watchesCloselyUntil = this.#parts.now() + CLOSE_WATCH.lastsMs
    this.pollNow()
    await this.#nextPoll.promise
  }

  /** Returns the head, or undefined before the first block. */
  get head(): DatedBlock | undefined {
    return this.#chain[0]
  }

  get recent(): readonly BlockRef[] {
    return this.#chain.slice(0, LISTED_BLOCKS).map(({ hash, height }) => ({ hash, height }))
  }

  get consensus(): NodeStatus['consensus'] {
    return this.#consensus.roundAbove(this.head?.height ?? 0)
  }

  get reorgs(): Observer['reorgs'] {
    return this.#parts.observer.reorgs
  }

  /** Returns the peers, or undefined if they are unknown. */
  get peers(): readonly Peer[] | undefined {
    return this.#peers && [...this.#peers.values()]
  }

  /**
   * Returns the age of the information about the head. For a client that reports its blocks, it is 0 until a poll is
   * overdue, because each block causes a poll.
   */
  get ageMs(): number {
    const { api, now } = this.#parts
    if (this.#headAt === undefined) return 0
    if (!api.reportsBlocks) return now() - this.#headAt
    const quietMs = now() - (this.#answeredAt ?? this.#headAt)
    return quietMs > POLL_AFTER_BLOCK_MS + POLL_EVERY_MS ? quietMs : 0
  }

  get hasAnswered(): boolean {
    return this.#answeredAt !== undefined
  }

  /** Returns why the figures are out of date, or undefined while the client answers. */
  get silence(): string | undefined {
    if (this.#ended.signal.aborted) return 'it is shutting down'
    const since = this.#answeredAt
    const isSilent = since === undefined || this.#parts.now() - since > SILENT_AFTER_MS
    return isSilent ? this.#error : undefined
  }

  /** Returns the `silence` once it has lasted for too long. */
  get failure(): string | undefined {
    const startEndsAt = (this.#startedAt ?? Number.POSITIVE_INFINITY) + this.#parts.startTimeoutMs
    const failsAt = this.#answeredAt === undefined ? startEndsAt : this.#answeredAt + FAILED_AFTER_MS
    return this.#parts.now() < failsAt || this.#ended.signal.aborted ? undefined : this.silence
  }

  /** Returns why the figures are out of date, if the reason is a mistake in the client's answers. */
  get mistake(): ContractError | undefined {
    return this.silence === undefined ? undefined : this.#mistake?.error
  }

  /** Returns the message of the `mistake` once it is not going to pass by itself. */
  get lastingMistake(): string | undefined {
    const { mistake } = this
    if (!mistake || !this.#mistake || mistake.mayPass) return undefined
    return this.#parts.now() - this.#mistake.since >= SILENT_AFTER_MS ? mistake.message : undefined
  }

  /** Returns the head. Use it only after a block has been added. */
  get #knownHead(): DatedBlock {
    return required(this.head, 'the head')
  }

  /** Returns when the client was started. Polls begin only after that. */
  get #knownStart(): number {
    return required(this.#startedAt, 'the time of the start')
  }

  /** Runs one poll after another, records their errors, and waits in between unless `pollNow` was called. */
  async #pollUntilStopped(): Promise<void> {
    const { signal } = this.#ended
    while (!signal.aborted) {
      this.#isDue = false
      const polled = this.#nextPoll
      this.#nextPoll = Promise.withResolvers()
      const before = this.head
      const from = this.#parts.now()
      try {
        await this.#poll()
        this.#answeredAt = this.#parts.now()
        this.#failedPolls = 0
        this.#mistake = undefined
        void this.#consensus.poll(this.headSince)
      } catch (error) {
        this.#failedPolls++
        this.#mistake =
          error instanceof ContractError ? { error, since: this.#mistake?.since ?? this.#parts.now() } : undefined
        const { message, cause, code } = error as NodeJS.ErrnoException
        this.#error = cause instanceof Error ? `${message}: ${cause.message}` : message || String(code)
        const isGone =
          code === 'ECONNREFUSED' || (error instanceof ShorterChain && this.#failedPolls >= MAX_FAILED_POLLS)
        if (isGone && this.startedWith && !signal.aborted) this.#parts.onGone?.()
        if (!signal.aborted && (this.#parts.now() - from >= QUERY_WITHIN_MS || isRateLimit(this.#error)))
          this.#parts.observer.events.emit({ kind: 'timeout', reason: this.#error })
      }
      polled.resolve()
      if (this.#isDue) continue
      const wasReported = this.#parts.api.reportsBlocks && this.head !== before
      const { promise, resolve } = Promise.withResolvers<void>()
      const usualMs = wasReported ? POLL_AFTER_BLOCK_MS : POLL_EVERY_MS - Math.random() * POLL_JITTER_MS
      const isClose = this.#failedPolls === 0 && this.#parts.now() < this.#watchesCloselyUntil
      const timer = setTimeout(resolve, isClose ? CLOSE_WATCH.everyMs : usualMs)
      this.#wake = resolve
      await promise
      clearTimeout(timer)
    }
  }

  /**
   * Notes that a poll has got an answer. That does not count before the first poll is complete, or while all polls fail
   * at a later request.
   */
  #noteAnswer(): void {
    if (this.hasAnswered && this.#failedPolls < MAX_FAILED_POLLS) this.#answeredAt = this.#parts.now()
  }

  /**
   * Reads the head, any new blocks, the peers and the mempool once. Throws if a request fails or the chain is wrong.
   */
  async #poll(): Promise<void> {
    const { api, now } = this.#parts
    const askedAt = now()
    const { hash, height, version, finalized, state, problem, isCatchingUp, parameters } = await api.head(() =>
      this.#noteAnswer(),
    )
    this.#ended.signal.throwIfAborted()
    const headAt = now()
    this.#noteAnswer()
    this.version = version
    this.parameters = parameters
    const since = isCatchingUp ? headAt : (this.problem?.since ?? headAt)
    this.problem = problem === undefined ? undefined : { text: problem, since }
    const head = hash === undefined ? undefined : { hash, height }
    if (!head && height > 0 && !this.head) throw new Error(`it names no block for its height ${height}`)
    this.startedWith ??= { head, finalized }
    this.firstAnsweredAt ??= headAt
    this.#firstAnswer.resolve()
    // If the client has lost final blocks, the lower finalized block is stored immediately, so that the loss shows even
    // if the rest of the poll fails. If its head has fallen below the block that it calls final, only that head counts
    // as kept.
    const kept = finalized && height < Math.min(finalized.height, this.head?.height ?? 0) ? head : finalized
    // CometBFT may report the height of a block that it has failed to store. It then names neither a head nor a final
    // block, which must not look like a loss of its chain.
    const hasOnlyCounted = !head && height >= (this.head?.height ?? 1)
    if (!hasOnlyCounted && (kept?.height ?? 0) < (this.finalized?.height ?? 0)) this.finalized = kept
    const isNew = hash !== undefined && hash !== this.head?.hash
    if (isNew) await this.#followHead(height)
    // A client that catches up may prune these blocks before they are read. It must not be shown at its genesis.
    if (isNew && !this.head) throw new Error(`it serves no block up to its head at height ${height}`)
    // btcd shows a lower head for a moment during a reorg. The poll fails, so that if this lasts, the node falls silent
    // and is not shown with blocks that it no longer has.
    if (this.head && height < this.head.height)
      throw new ShorterChain(`its chain shrank from ${this.head.height} to ${height} blocks`)
    this.#headAt = headAt
    this.#askedAt = askedAt
    if (finalized && finalized.hash !== this.finalized?.hash) this.#finalize(finalized)
    const executed = state && (state.hash ?? this.#chain.find(block => block.height === state.height)?.hash)
    if (executed) this.state = { ...state, hash: executed }
    const arePeersDue = this.#arePeersDue()
    if (arePeersDue) this.#comparePeers(await api.peers())
    // While empty blocks follow each other, an empty pool is checked only as often as the peers.
    const isIdle = isNew && this.head?.transactionCount === 0 && this.pool.count === 0
    if (arePeersDue || !isIdle) this.pool = await api.pool()
  }

  #arePeersDue(): boolean {
    const { api, connections, now } = this.#parts
    if (!api.reportsBlocks || now() - this.#peersAt >= PEERS_EVERY_MS) return true
    const seenConnections = connections()
    return seenConnections?.length !== this.#peers?.size || !seenConnections?.every(({ id }) => this.#peers?.has(id))
  }

  #finalize(block: BlockRef): void {
    this.finalized = block
    this.#parts.observer.justified(block)
    this.#parts.observer.finalized(block)
  }

  /** Reads and reports the blocks up to the client's new head at `height`, which may be on another branch. */
  async #followHead(height: number): Promise<void> {
    const last = this.head
    if (last && height <= last.height) return this.#followReorg(height)
    const oldest = height - (last ? KEPT_BLOCKS : LISTED_BLOCKS) + 1
    for await (const blocks of this.#readBlocks(Math.max(oldest, (last?.height ?? 0) + 1), height)) {
      const first = firstOf(blocks)
      const { head } = this
      if (head && first.parent !== head.hash) {
        // If this is no reorg, the blocks in between were pruned, or are too many to read.
        const isReorg =
          first.height - 1 === head.height || (this.#parts.api.maySkipHeights && (await this.#isReverted(head, height)))
        if (isReorg) return this.#followReorg(height)
      }
      this.#extendChain(blocks)
    }
  }

  /**
   * Yields the blocks of the main chain, lowest first, in batches that are not empty. They begin above those that the
   * client has pruned.
   */
  async *#readBlocks(from: number, to: number): AsyncGenerator<readonly ClientBlock[]> {
    let hasSearched = false
    for (let next = from, due = from; next <= to && !this.#ended.signal.aborted;) {
      const blocks = await this.#readBatch(next, to)
      if (blocks.length === 0) {
        // The client has pruned `next`, so a binary search finds its oldest block. It may prune that one too before it
        // is read, again and again. So the second miss in a row skips half of the range.
        next = hasSearched
          ? next + Math.ceil((to + 1 - next) / 2)
          : await firstWhere(next + 1, to + 1, async height => (await this.#firstFrom(height, to)) !== undefined)
        hasSearched = true
        continue
      }
      hasSearched = false
      const first = firstOf(blocks)
      // The batch begins above the expected height. Pruning explains that only if the block below is gone too.
      if (first.height > due && due > 1 && first.parent !== this.head?.hash) {
        const below = await this.#hashAt(due - 1)
        if (below !== undefined && below !== first.parent)
          throw new Error(`it serves its blocks ${due - 1} and ${first.height}, but not those in between`)
      }
      const stray = findStray(blocks)
      if (stray) throw strayError(stray.block, stray.below)
      yield blocks
      due = lastOf(blocks).height + 1
      next = due
    }
  }

  /** Returns the first blocks of a range of heights. */
  async #readBatch(from: number, to: number): Promise<readonly ClientBlock[]> {
    const { api } = this.#parts
    const blocks = await api.blocks(from, api.maySkipHeights ? to : Math.min(to, from + BLOCKS_AT_ONCE - 1))
    this.#noteAnswer()
    await this.#parts.production?.settled()
    // Another watch may report the next start of the client by now.
    this.#ended.signal.throwIfAborted()
    return blocks
  }

  /** Returns the hash at a height, or undefined if the client serves no block there. */
  async #hashAt(height: number): Promise<string | undefined> {
    return (await this.#readBatch(height, height))[0]?.hash
  }

  /** Returns the block at a height. If the chain may skip heights, it otherwise returns the next block up to `to`. */
  async #firstFrom(height: number, to: number): Promise<ClientBlock | undefined> {
    // The height is tried alone first, because it usually has a block, and a range may cost a request for each height.
    const [block] = await this.#readBatch(height, height)
    return (
      block ?? (this.#parts.api.maySkipHeights && to > height ? (await this.#readBatch(height + 1, to))[0] : undefined)
    )
  }

  /**
   * Returns whether the client's chain, whose head is at `height`, is known to lack a block. A block that it has pruned
   * counts as kept.
   */
  async #isReverted(kept: BlockRef, height: number): Promise<boolean> {
    if (kept.height > height) return true
    const found = await this.#firstFrom(kept.height, height)
    if (!found || found.parent === kept.hash) return false
    if (found.height === kept.height) return found.hash !== kept.hash
    // The client has no block at this height. If it still has lower blocks, pruning is not the cause: its chain skips
    // the height, so the kept block was reverted.
    const isParentBelow = this.#chain.some(block => block.hash === found.parent && block.height < kept.height)
    return isParentBelow || (await this.#firstFrom(1, kept.height)) !== undefined
  }

  /** Follows a reorg to a branch whose head is at `height`, and reports it. */
  async #followReorg(height: number): Promise<void> {
    const reverted = await this.#findReverted(height)
    const kept = this.#chain[reverted.length]
    const from = kept ? kept.height + 1 : lastOf(reverted).height
    const batches = await Array.fromAsync(
      this.#readBlocks(from, Math.min(height, this.#knownHead.height + KEPT_BLOCKS)),
    )
    const branch = batches.flat()
    const first = branch[0]
    const newest = branch.at(-1)
    if (first === undefined || newest === undefined) return
    if (findStray(branch)) throw new Error('a reorg changed the chain while it was read')
    if (kept && first.parent !== kept.hash) {
      // The client still serves that block by its height, and a block of another branch above it.
      if ((await this.#hashAt(kept.height)) !== undefined) throw strayError(first, kept)
      // The client has pruned the block at which the branches part. The judge finds the depth from the blocks of other
      // nodes.
      this.#extendChain(branch)
    } else {
      const returned = (await this.#transactionsOf(reverted)).difference(await this.#transactionsOf(branch))
      this.#chain = this.#chain.slice(reverted.length)
      this.#addBlocks(branch)
      const ancestor = { hash: reverted.at(-1)?.parent ?? first.parent, height: from - 1 }
      this.#parts.observer.head(
        { ...this.#knownHead, work: 0n },
        { reverted: reverted.map(({ hash }) => hash), ancestor, fromHeight: reverted[0]?.height ?? from },
        returned.size,
      )
    }
    if (newest.height < height) await this.#followHead(height)
  }

  /**
   * Returns the kept blocks that are not in the client's chain, newest first. These are all blocks above the fork, or
   * above the pruned ones.
   */
  async #findReverted(height: number): Promise<readonly ClientBlock[]> {
    const depth = await firstWhere(
      0,
      this.#chain.length,
      async index => !(await this.#isReverted(required(this.#chain[index], 'kept block', index), height)),
    )
    return this.#chain.slice(0, depth)
  }

  /** Returns the ids of the transactions in these blocks, as far as the client still serves them. */
  async #transactionsOf(blocks: readonly ClientBlock[]): Promise<Set<string>> {
    const ids = new Set<string>()
    for (const block of blocks.filter(({ transactionCount }) => transactionCount > 0)) {
      // An error is ignored, because the transactions are only counted, and a client may not have kept a reverted
      // block.
      for (const id of await this.#parts.api.transactions(block).catch(() => [])) ids.add(id)
      this.#noteAnswer()
    }
    return ids
  }

  /** Adds the blocks, and reports the last one as the new head, without a reorg. */
  #extendChain(blocks: readonly ClientBlock[]): void {
    this.#addBlocks(blocks)
    const newest = this.#knownHead
    this.#parts.observer.head(
      { ...newest, work: 0n },
      { reverted: [], ancestor: { hash: newest.parent, height: newest.height - 1 } },
    )
  }

  /** Adds blocks of the main chain, lowest first. */
  #addBlocks(taken: readonly ClientBlock[]): void {
    const { observer, now, production } = this.#parts
    const last = this.head
    const receivedAt = now()
    // A block without a time is dated to the previous poll, but no earlier than would still count as fresh.
    const earliest = Math.max(this.#askedAt ?? receivedAt, receivedAt - FRESH_MS)
    const timeOf = (block: ClientBlock) => (this.#parts.blockTimes === 'other' ? undefined : block.timestamp)
    const blocks = taken.map((block): DatedBlock => {
      const chainTime = timeOf(block)
      const stated = chainTime === undefined ? undefined : trueTimeOf(this.#parts.jumps?.(), chainTime)
      return { ...block, chainTime, timestamp: stated ?? production?.madeAt(block.hash) ?? earliest }
    })
    // `#chain` has no gaps, so the older blocks are dropped if the new ones do not build on them.
    const below = last?.hash === firstOf(blocks).parent ? this.#chain : []
    this.#chain = [...blocks.toReversed(), ...below].slice(0, KEPT_BLOCKS)
    const lowest = firstOf(blocks).height
    const isFirstPoll = !last && this.startedWith?.head !== undefined
    if (below.length === 0 && lowest > 1 && !isFirstPoll) observer.skipped(lowest - 1)
    this.headSince = receivedAt
    for (const block of blocks) {
      if (this.#seen.has(block.hash)) continue
      this.#seen.add(block.hash)
      dropOldest(this.#seen, 2 * KEPT_BLOCKS)
      const { unsigned, ...rest } = this.#setChanges.mark(block, this.#parts.api.validators?.())
      // A block is old if the client already had it when it was started.
      const isOld = block.chainTime === undefined ? this.#askedAt === undefined : block.timestamp < this.#knownStart
      if (last === undefined && isOld) continue
      const madeAt = production?.madeAt(block.hash)
      const sender = madeAt === undefined ? this.#senderOf(block, receivedAt) : 'self'
      const signers = unsigned && unsignedField(unsigned, this.#parts.validators ?? new Map())
      observer.block({ ...rest, ...signers }, block.transactionCount, sender, madeAt ?? receivedAt)
      for (const proof of block.equivocations ?? []) observer.equivocation(proof)
    }
  }

  /**
   * Returns the sender that is reported for a block. The block counts as synced if the previous poll lacked it although
   * it was already old. It counts as gossiped if the client reported it while it was fresh. Otherwise the poll may be
   * what was late, and its arrival is `UNSEEN`.
   */
  #senderOf({ timestamp }: DatedBlock, seenAt: number): string {
    if ((this.#headAt ?? this.#knownStart) - timestamp > FRESH_MS) return `sync:${UNKNOWN_SENDER}`
    return this.#parts.api.reportsBlocks && seenAt - timestamp <= FRESH_MS + POLL_AFTER_BLOCK_MS
      ? UNKNOWN_SENDER
      : UNSEEN
  }

  /** Stores the new list of peers, and reports those that have connected or disconnected since the last one. */
  #comparePeers(found: Awaited<ReturnType<ChainApi['peers']>>): void {
    const { observer, nameOf, now } = this.#parts
    const before = this.#peers ?? new Map<string, Peer>()
    this.#peersAt = now()
    this.#peers = found && new Map(found.map(peer => [peer.id, before.get(peer.id) ?? { ...peer, connectedAt: now() }]))
    for (const peer of before.values())
      if (!this.#peers?.has(peer.id)) observer.peer('disconnected', peer, nameOf(peer.id), 'no longer listed')
    for (const peer of this.#peers?.values() ?? [])
      if (!before.has(peer.id)) observer.peer('connected', peer, nameOf(peer.id), '')
  }
}
