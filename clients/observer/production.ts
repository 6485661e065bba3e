// Asks a client that makes no blocks by itself, such as a Bitcoin miner, to produce the blocks of its validator. It
// remembers which blocks those are.

import { hashKey } from '../../api/values/hash.ts'
import { pause } from '../../foundation/async/pause.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { required } from '../../foundation/required.ts'
import type { Log } from '../../runtime/observe/log.ts'
import type { ChainApi } from './chain-api.ts'
import { ContractError } from './contract-error.ts'
import type { ObservedNode } from './observed-node.ts'

const RETRY_MS = 1_000
/**
 * This many refusals in a row are a problem. A client that has just started, or that is taking a peer's block, may
 * refuse once or twice.
 */
const CERTAIN_REFUSALS = 3
/** A client shows its new block a moment before it answers the request for it. */
const ANSWER_FOLLOWS_MS = 500
const KEPT_BLOCKS = 2_000

export interface ProductionParts {
  readonly api: Pick<ChainApi, 'head' | 'produce' | 'untilProducing'>
  readonly schedule: NonNullable<ObservedNode['makes']>
  /** Returns false while a fault forbids a block of this height. */
  readonly mayProduce: (height: number) => boolean
  readonly onBlock: () => void
  /** Returns how far the time of the chain has jumped. */
  readonly aheadMs?: () => number
  readonly log: Pick<Log, 'warn'>
}

export class Production {
  readonly #parts: ProductionParts
  /** This maps the hash of each block of this node to the time at which it was made. */
  readonly #madeAt = new Map<string, number>()
  #pending: Promise<unknown> | undefined
  #hasProduced = false
  /** This counts the calls that have failed in a row, with the text of the last error. */
  #refusals: { readonly count: number; readonly text: string } | undefined
  #logged = ''

  constructor(parts: ProductionParts) {
    this.#parts = parts
  }

  /**
   * Returns why the client makes no blocks, so that the verdict can say so. It is undefined unless the client keeps
   * refusing.
   */
  get problem(): string | undefined {
    return this.#refusals && this.#refusals.count >= CERTAIN_REFUSALS ? this.#refusals.text : undefined
  }

  /** Returns when this node made the block, in milliseconds since the epoch; undefined for a block of another node. */
  madeAt(hash: string): number | undefined {
    return this.#madeAt.get(hashKey(hash))
  }

  /** Resolves when `madeAt` knows the blocks that the client has shown so far, or after a short time. */
  async settled(): Promise<void> {
    if (this.#pending) await Promise.race([this.#pending, pause(ANSWER_FOLLOWS_MS)])
  }

  /** Produces blocks on the schedule, and resolves when the signal aborts. */
  async run(signal: AbortSignal): Promise<void> {
    const { api, schedule } = this.#parts
    await api.untilProducing?.(signal)
    for (let dueAt = performance.now(); !signal.aborted;) {
      // Miners find blocks at random times, so an irregular schedule draws its gaps from an exponential distribution. A
      // gap counts from when the last block was due, but blocks that a stall has delayed are not made up for.
      const gapMs = schedule.isRegular ? schedule.everyMs : -Math.log(1 - Math.random()) * schedule.everyMs
      // Before the first block, any refusal leads to a quick retry. After it only repeated refusals do, so that a
      // single one does not change the pace.
      const isRetry = this.#hasProduced ? this.problem !== undefined : this.#refusals !== undefined
      dueAt = Math.max(dueAt + (isRetry ? RETRY_MS : gapMs), performance.now())
      await pause(Math.max(0, dueAt - performance.now()), signal)
      if (!signal.aborted) await this.#produce().catch(error => signal.aborted || this.#noteFailure(error))
    }
  }

  /** Asks for one block on top of the head, unless the client does not answer or a fault forbids the block. */
  async #produce(): Promise<void> {
    const { api, schedule, mayProduce, onBlock } = this.#parts
    // The head is read anew, because with the head of the last poll a block could pass the limit of a `reorg` fault. If
    // that fails, the status says why.
    const head = await api.head().catch(() => undefined)
    if (!head || !mayProduce(head.height + 1)) {
      this.#refusals = undefined
      return
    }
    const madeAt = Date.now() + (this.#parts.aheadMs?.() ?? 0)
    const produce = required(api.produce, 'a way to produce blocks').bind(api)
    const made = produce({ height: head.height + 1, producer: schedule.producer, madeAt }).then(hash => {
      if (hash) dropOldest(this.#madeAt.set(hashKey(hash), Date.now()), KEPT_BLOCKS)
      return hash
    })
    this.#pending = made.catch(() => {})
    const hash = await made.finally(() => {
      this.#pending = undefined
    })
    this.#refusals = undefined
    if (hash === null) return
    this.#hasProduced = true
    this.#logged = ''
    onBlock()
  }

  #noteFailure(error: Error): void {
    const text = error instanceof ContractError ? error.message : `no block produced: ${error.message}`
    // Before its first block, a client may be slow or not ready for a long time.
    const counts = error instanceof ContractError || this.#hasProduced
    this.#refusals = counts ? { count: (this.#refusals?.count ?? 0) + 1, text } : undefined
    if (error.message !== this.#logged) this.#parts.log.warn('no block produced', { error: error.message })
    this.#logged = error.message
  }
}
