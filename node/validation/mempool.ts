// Takes transactions from clients and peers: verifies each once, adds it to the pool, and publishes them in batches.

import { dropOldest } from '../../foundation/bounded-map.ts'
import { bytesInBody } from '../chain/body.ts'
import {
  decodeBody,
  decodeTransaction,
  type Hash,
  type SignedTransaction,
  toHex,
  transactionId,
  transactionJob,
} from '../chain/index.ts'
import { type AccountReader, defaultPoolBounds, type Pool, type Refusal } from '../chain/pool.ts'
import { encodeBodyForImport, tryDecode } from '../chain/ssz.ts'
import { MAX_FILTERED, POOL_FILTER, poolFilterOf } from '../gossip/pool-filter.ts'
import { MAX_TRANSACTION_MESSAGE_BYTES, type PeerId, type Stack, type ValidationResult } from '../port/stack.ts'
import { encodePoolRequest } from '../sync/messages.ts'
import { Admission } from './admission.ts'
import { FreeRelayLimit } from './free-relay.ts'
import type { Verifier } from './verifier.ts'

/** The most transactions in one gossip message. */
const MAX_BATCH = 256
/**
 * Under load this many transactions leave together, because a peer verifies them in one batch at half the cost for
 * each.
 */
const MAX_BURST = 4 * MAX_BATCH
/** How long the first transaction of a batch waits for others. */
const BATCH_DELAY_MS = 100
/**
 * In a steady flow, batches that are not full leave half a block interval apart, or at most this far apart. The cost
 * for peers depends on the number of messages, and not on their bytes.
 */
const MAX_BATCH_GAP_MS = 500
const PULL_TIMEOUT_MS = 5_000
/**
 * `pull` and `respread` wait this long, so that blocks that were missed during a partition arrive first. A pull waits a
 * random time longer, so that pulls do not overlap.
 */
const BLOCKS_FIRST_MS = 1_000
/**
 * The most peers whose pull waits at one time. A further peer is not asked, because the others have much the same
 * transactions.
 */
export const MAX_WAITING_PULLS = 1_024
/**
 * The most transactions that wait to be published after a reorg, which is all that a pool holds. Beyond that, the
 * oldest are left out.
 */
export const MAX_RETURNED = defaultPoolBounds.maxCount
/** This many signatures of a message are verified before the others, so that a message of garbage costs little. */
const VERIFY_FIRST = 16
/**
 * The most bytes of gossip that are decoded and verified at a time, which is two bursts of small transactions. So a
 * turn of the event loop stays short, and a block's signatures wait behind few others.
 */
export const MAX_BYTES_IN_PROGRESS = 524_288
/**
 * While this many bytes wait, further messages are ignored. That leaves room for blocks and votes in a peer's 8 MiB of
 * pending verdicts (stacks/pending.ts).
 */
export const MAX_WAITING_GOSSIP_BYTES = 6 * 2 ** 20
/**
 * A transaction that was among the best for this many blocks, and is in none of them, has probably not reached the
 * producers.
 */
const STALLED_AFTER_BLOCKS = 3
/** The most that is published again at one time, which is half of what the smallest send queue of a stack holds. */
const MAX_REPEATED = { count: 2_048, bytes: 1_048_576 }
/**
 * The most transactions of clients that wait for their verification, which is about half a second of work on a slow
 * core.
 */
export const MAX_UNVERIFIED = 4_096

type TransactionSource = 'gossip' | 'http' | 'load'
type SubmitRefusal = Refusal | 'bad-signature' | 'overloaded'
/** The result for a transaction that was offered to the pool. */
type TransactionOutcome = 'accepted' | 'known' | 'malformed' | 'free-limit' | SubmitRefusal

export type SubmitResult =
  | { readonly kind: 'accepted' | 'known'; readonly id: Hash }
  | { readonly kind: 'refused'; readonly id: Hash; readonly code: SubmitRefusal }

export interface MempoolParts {
  readonly pool: Pool
  readonly verifier: Verifier
  /** The genesis hash as bytes. */
  readonly domain: Uint8Array
  readonly blockIntervalMs: number
  readonly account: AccountReader
  readonly publish: (topic: 'transaction', bytes: Uint8Array) => Promise<unknown>
  /** Counts transactions for the metrics, by default one. */
  readonly offered: (source: TransactionSource, outcome: TransactionOutcome, count?: number) => void
  /** Switches off the limit of free-relay.ts, to show what it defends against (docs/guides/byzantine.md). */
  readonly relaysAllFree?: boolean
}

export class Mempool {
  readonly #parts: MempoolParts
  readonly #pool: Pool
  readonly #batch: SignedTransaction[] = []
  readonly #batchGapMs: number
  readonly #admission = new Admission(MAX_BYTES_IN_PROGRESS)
  readonly #freeLimit: FreeRelayLimit | undefined
  /** Work that waits for the missed blocks: one pull each for at most MAX_WAITING_PULLS peers, and one `respread`. */
  readonly #deferred = new Map<PeerId | 'respread', NodeJS.Timeout>()
  readonly #returned = new Set<Hash>()
  #unverified = 0
  #timer: NodeJS.Timeout | undefined
  #flushedAt = Number.NEGATIVE_INFINITY
  /** The best transactions of the pool when `repeatStalled` last looked. */
  #waiting = { height: 0, transactions: new Set<SignedTransaction>() }

  constructor(parts: MempoolParts) {
    this.#parts = parts
    this.#freeLimit = parts.relaysAllFree ? undefined : new FreeRelayLimit()
    this.#pool = parts.pool
    this.#batchGapMs = Math.min(MAX_BATCH_GAP_MS, parts.blockIntervalMs / 2)
  }

  /** Takes a transaction of our own load or of a client. */
  async submit(transaction: SignedTransaction, source: 'http' | 'load'): Promise<SubmitResult> {
    const result = await this.#submit(transaction, source)
    // The sender of the load counts its transactions itself.
    if (source === 'http') this.#parts.offered(source, result.kind === 'refused' ? result.code : result.kind)
    return result
  }

  async #submit(transaction: SignedTransaction, source: 'http' | 'load'): Promise<SubmitResult> {
    const id = transactionId(transaction, this.#parts.domain)
    if (this.#pool.has(id)) return { kind: 'known', id }
    // The load needs no verification, because this node has just signed it.
    const code =
      source === 'http' && (this.#pool.refusal(transaction, this.#parts.account) ?? (await this.#verify(transaction)))
    if (code) return { kind: 'refused', id, code }
    const added = this.#pool.add(transaction, this.#parts.account, true)
    if (added.kind !== 'added') return added
    this.#queueForPublishing(transaction)
    return { kind: 'accepted', id }
  }

  /** Returns why a client's transaction is refused. */
  async #verify(transaction: SignedTransaction): Promise<SubmitRefusal | undefined> {
    if (this.#unverified >= MAX_UNVERIFIED) return 'overloaded'
    this.#unverified++
    const isSigned = await this.#parts.verifier.verify([transactionJob(transaction, this.#parts.domain)], {
      forPool: true,
    })
    this.#unverified--
    return isSigned ? undefined : 'bad-signature'
  }

  /**
   * Validates a gossip message. It is accepted if the pool took a transaction, and rejected if a wanted one is forged.
   */
  async onGossip(bytes: Uint8Array): Promise<ValidationResult> {
    if (this.#admission.waitingCost + bytes.length > MAX_WAITING_GOSSIP_BYTES) return 'ignore'
    return await this.#admission.run(bytes.length, () => this.#takeMessage(bytes))
  }

  async #takeMessage(bytes: Uint8Array): Promise<ValidationResult> {
    const transactions = tryDecode(decodeBody, bytes) ?? []
    if (transactions.length === 0 || transactions.length > MAX_BATCH) {
      this.#parts.offered('gossip', 'malformed')
      return 'reject'
    }
    return this.#takeFromPeer(transactions)
  }

  /** Asks a new peer for the best of its pool: gossip does not repeat what was sent before we were connected. */
  pull(stack: Pick<Stack, 'request'>, peer: PeerId, capabilities: readonly string[]): void {
    if (this.#deferred.size - Number(this.#deferred.has('respread')) >= MAX_WAITING_PULLS) return
    this.#defer(peer, BLOCKS_FIRST_MS * (1 + 2 * Math.random()), () => this.#pull(stack, peer, capabilities))
  }

  async #pull(stack: Pick<Stack, 'request'>, peer: PeerId, capabilities: readonly string[]): Promise<void> {
    const best = this.#pool.select(this.#parts.account, Number.POSITIVE_INFINITY).take(MAX_FILTERED)
    const request =
      capabilities.includes(POOL_FILTER) && this.#pool.count > 0
        ? poolFilterOf([...best], Math.random)
        : encodePoolRequest([])
    const found: SignedTransaction[] = []
    try {
      for await (const frame of stack.request(peer, 'pool', request, { timeoutMs: PULL_TIMEOUT_MS })) {
        found.push(decodeTransaction(frame))
        if (found.length >= MAX_BATCH) break
      }
    } catch {
      // Transactions that arrived before the error are used.
    }
    await this.#takeFromPeer(found)
  }

  /** Verifies a peer's transactions and adds them to the pool. The result says whether to forward their message. */
  async #takeFromPeer(transactions: readonly SignedTransaction[]): Promise<ValidationResult> {
    // Transactions that the pool has or refuses are neither verified nor forwarded. Otherwise a peer could flood the
    // network from empty accounts, which cost nothing. Sending them is no offence.
    const wanted: SignedTransaction[] = []
    let admitsFree: boolean | undefined
    const isOverFreeLimit = ({ message }: SignedTransaction): boolean => {
      if (!this.#freeLimit || message.fee > 0 || this.#parts.account(message.sender).balance > 0) return false
      admitsFree ??= this.#freeLimit.admits(transactions, performance.now())
      return !admitsFree
    }
    for (const transaction of transactions) {
      const known = this.#pool.has(transactionId(transaction, this.#parts.domain))
      const refusal = known ? 'known' : this.#pool.refusal(transaction, this.#parts.account)
      if (refusal) this.#parts.offered('gossip', refusal)
      else if (isOverFreeLimit(transaction)) this.#parts.offered('gossip', 'free-limit')
      else wanted.push(transaction)
    }
    for (const part of [wanted.slice(0, VERIFY_FIRST), wanted.slice(VERIFY_FIRST)]) {
      const jobs = part.map(transaction => transactionJob(transaction, this.#parts.domain))
      if (await this.#parts.verifier.verify(jobs, { forPool: true })) continue
      this.#parts.offered('gossip', 'bad-signature')
      return 'reject'
    }
    const taken: SignedTransaction[] = []
    for (const transaction of wanted) {
      const result = this.#pool.add(transaction, this.#parts.account)
      if (result.kind === 'added') taken.push(transaction)
      else this.#parts.offered('gossip', result.kind === 'refused' ? result.code : 'known')
    }
    if (taken.length > 0) this.#parts.offered('gossip', 'accepted', taken.length)
    if (admitsFree !== false) return taken.length > 0 ? 'accept' : 'ignore'
    // One paying transaction must not carry free ones past the limit.
    this.#publishAll(taken)
    return 'ignore'
  }

  /**
   * Publishes transactions that a reorg returned to the pool: the winning side never received them. Every node of the
   * losing side sends the same messages, so gossip carries each once.
   */
  respread(ids: readonly Hash[]): void {
    if (ids.length === 0) return
    for (const id of ids) this.#returned.add(id)
    dropOldest(this.#returned, MAX_RETURNED)
    this.#defer('respread', BLOCKS_FIRST_MS, () => {
      this.#publishAll([...this.#returned].flatMap(id => this.#pool.get(id) ?? []))
      this.#returned.clear()
    })
  }

  /** Runs `work` after the delay, unless work with the same key already waits. */
  #defer(key: string, delayMs: number, work: () => unknown): void {
    if (this.#deferred.has(key)) return
    const run = (): void => {
      this.#deferred.delete(key)
      work()
    }
    this.#deferred.set(key, setTimeout(run, delayMs).unref())
  }

  /**
   * Publishes again what the producers seem to lack; call it regularly with the height of the head. Gossip sends a
   * transaction once, and if that is lost, no later one of its sender can be included. A node repeats only those of its
   * own senders.
   */
  repeatStalled(height: number): void {
    if (this.#pool.ownSenders.size === 0 || height < this.#waiting.height + STALLED_AFTER_BLOCKS) return
    const best = [...this.#pool.select(this.#parts.account, MAX_REPEATED.bytes).take(MAX_REPEATED.count)]
    const stalled = best.filter(transaction => this.#waiting.transactions.has(transaction))
    this.#publishAll(stalled.filter(({ message }) => this.#pool.ownSenders.has(toHex(message.sender))))
    this.#waiting = { height, transactions: new Set(best) }
  }

  stop(): void {
    for (const timer of [this.#timer, ...this.#deferred.values()]) clearTimeout(timer)
  }

  #queueForPublishing(transaction: SignedTransaction): void {
    this.#batch.push(transaction)
    const delayMs = Math.max(BATCH_DELAY_MS, Math.ceil(this.#flushedAt + this.#batchGapMs - performance.now()))
    if (this.#batch.length >= MAX_BURST) this.#flush()
    else this.#timer ??= setTimeout(() => this.#flush(), delayMs)
  }

  #flush(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    this.#flushedAt = performance.now()
    this.#publishAll(this.#batch.splice(0))
  }

  #publishAll(transactions: readonly SignedTransaction[]): void {
    for (const batch of splitIntoMessages(transactions))
      void this.#parts.publish('transaction', encodeBodyForImport(batch)).catch(() => undefined)
  }
}

/** Splits the transactions into messages within the limits, because peers would punish a longer or larger one. */
export function* splitIntoMessages(
  transactions: readonly SignedTransaction[],
): Generator<readonly SignedTransaction[]> {
  let batch: SignedTransaction[] = []
  let bytes = 0
  for (const transaction of transactions) {
    const size = bytesInBody(transaction)
    if (batch.length > 0 && (batch.length >= MAX_BATCH || bytes + size > MAX_TRANSACTION_MESSAGE_BYTES)) {
      yield batch
      batch = []
      bytes = 0
    }
    batch.push(transaction)
    bytes += size
  }
  if (batch.length > 0) yield batch
}
