// Sends a node's share of `spec.load` between runs, and counts what becomes of the transactions. A run sends the load
// itself, and suspends this sender with a lease, so that it resumes if the runner dies.

import type { BlockRef } from '../../api/observing/observation.ts'
import { hashKey } from '../../api/values/hash.ts'
import type { SentTransaction, Wallet, WalletTerms } from '../../api/workload/wallet.ts'
import { pause } from '../../foundation/async/pause.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { Log } from '../../runtime/observe/log.ts'
import type { Metrics } from '../../runtime/observe/metrics.ts'
import { OrderDesk } from './orders.ts'
import { LoadSender } from './sender.ts'

/**
 * A step lasts until a whole batch is due, within these limits, because a request costs both ends more than a
 * transaction does.
 */
const STEP_MS = { least: 50, most: 500 }
const READ_BLOCKS_EVERY_MS = 1_000
/**
 * At most this many transactions are remembered while they wait for a block, which takes about 10 MB. Older ones are
 * forgotten.
 */
const MAX_AWAITED = 100_000
const WARN_EVERY_MS = 30_000

export interface StandingLoadParts {
  /** Returns the wallet with the accounts of this node's share. */
  readonly wallet: () => Wallet
  /** This number distinguishes the node from the other senders, if transactions need no account. */
  readonly index?: number
  readonly rate: number
  readonly payloadBytes: number
  readonly blockIntervalMs: number
  /** Returns whether the node can take transactions now. */
  readonly isReady: () => boolean
  /** Returns the newest blocks of the main chain. */
  readonly recent: () => readonly BlockRef[]
  readonly metrics: Pick<Metrics, 'get' | 'onScrape'>
  readonly log: Pick<Log, 'warn'>
}

export class StandingLoad {
  readonly #parts: StandingLoadParts
  readonly #awaited = new Set<string>()
  #yieldsUntil = 0
  #warnedAt = 0

  constructor(parts: StandingLoadParts) {
    this.#parts = parts
  }

  /** Suspends the sending for this time from now. With 0 it resumes. */
  yieldFor(ms: number): void {
    this.#yieldsUntil = performance.now() + ms
  }

  /** Sends the load and counts its results in the metrics, until the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    if (this.#parts.rate > 0) await Promise.all([this.#keepSending(signal), this.#keepCounting(signal)])
  }

  /** Sends at the rate, except while the node is not ready or a run has suspended the sending. */
  async #keepSending(signal: AbortSignal): Promise<void> {
    const { wallet, index = 0, rate, blockIntervalMs, isReady } = this.#parts
    let sender: LoadSender | undefined
    let terms: WalletTerms | undefined
    for (let stepMs = STEP_MS.most; !signal.aborted; await pause(stepMs, signal)) {
      // A node that comes back may have lost its mempool. Nothing is judged here, so its cursors are simply read anew.
      if (!isReady() || performance.now() < this.#yieldsUntil) {
        sender = undefined
        continue
      }
      if (!sender) terms = await this.#readTerms()
      if (!terms) continue
      sender ??= new LoadSender({
        accounts: Array.from({ length: terms.accounts }, (_, account) => account),
        // The user has set the number of accounts, so all of them send and none is kept as a spare.
        usedShare: 1,
        maxPending: terms.maxPending,
        now: () => performance.now(),
        send: new OrderDesk(`${Date.now().toString(36)}n${index}`, this.#parts).send,
        onSent: sent => this.#noteSent(sent),
        onSkipped: count => this.#count('skipped', count),
      })
      stepMs = Math.max(STEP_MS.least, Math.min(STEP_MS.most, blockIntervalMs, (1_000 * terms.batch) / rate))
      const node = { name: '', wallet: wallet(), terms, startedAt: 0, isCurrent: true }
      sender.step({ rate, stepMs, blockIntervalMs, targets: [node], nodes: new Map([['', node]]), isWorking: true })
    }
  }

  /** Prepares the wallet, and returns what it can do. Returns undefined while it cannot send. */
  async #readTerms(): Promise<WalletTerms | undefined> {
    try {
      const wallet = this.#parts.wallet()
      const { state, reason } = (await wallet.prepare?.({})) ?? { state: 'ready' }
      const terms = await wallet.terms()
      if (state === 'ready' && terms.whyNoSending === undefined) return terms
      if (state !== 'waiting') this.#warn(terms.whyNoSending ?? reason)
    } catch (error) {
      this.#warn((error as Error).message)
    }
    return undefined
  }

  /** Counts the node's answers in the metrics, and remembers the accepted transactions until a block has them. */
  #noteSent(sent: readonly SentTransaction[]): void {
    const received = this.#parts.metrics.get('trellis_node_transactions_received_total')
    for (const { id, outcome, isPoolFull, reason } of sent) {
      const refusal = outcome === 'failed' && !isPoolFull ? 'refused' : 'busy'
      received.inc({ source: 'load', outcome: outcome === 'ok' ? 'accepted' : refusal })
      if (outcome !== 'ok') this.#warn(reason)
      else if (id !== undefined) this.#awaited.add(hashKey(id))
    }
    dropOldest(this.#awaited, MAX_AWAITED)
  }

  #warn(reason: string | undefined): void {
    if (Date.now() - this.#warnedAt < WARN_EVERY_MS) return
    this.#warnedAt = Date.now()
    this.#parts.log.warn('the client did not take a transaction of the load', { reason })
  }

  #count(result: 'succeeded' | 'failed' | 'skipped', count = 1): void {
    this.#parts.metrics.get('trellis_node_load_transactions_total').inc({ result }, count)
  }

  /**
   * Counts each transaction with the first block that contains it. That is costly, so it begins with the first scrape.
   */
  async #keepCounting(signal: AbortSignal): Promise<void> {
    const { wallet, recent, metrics } = this.#parts
    await new Promise<void>(resolve => {
      metrics.onScrape(resolve)
      signal.addEventListener('abort', () => resolve(), { once: true })
    })
    const resultsOf = async (block: BlockRef) => (await wallet().results(block))?.transactions
    for (let read = new Set<string>(); !signal.aborted; await pause(READ_BLOCKS_EVERY_MS, signal)) {
      const blocks = recent()
      read = read.intersection(new Set(blocks.map(({ hash }) => hash)))
      for (const block of blocks.filter(({ hash }) => !read.has(hash))) {
        // A block that cannot be read is tried again in the next round.
        const executions = this.#awaited.size === 0 ? [] : await resultsOf(block).catch(() => undefined)
        if (!executions) break
        read.add(block.hash)
        for (const { id, failure } of executions)
          if (this.#awaited.delete(hashKey(id))) this.#count(failure === undefined ? 'succeeded' : 'failed')
      }
    }
  }
}
