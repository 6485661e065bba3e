// The load role: signed transfers at a steady rate from the accounts the testnet's seed funded for this node.

import { setImmediate } from 'node:timers/promises'
import type { SigningKey } from '../../foundation/ed25519.ts'
import type { SignedTransaction, Transaction } from '../chain/types.ts'
import { loadKey } from './load-key.ts'

/** Interval of the generator's timer; each time it sends the transactions due since the last. */
const TICK_MS = 50
/** After a stall or a pause the generator sends at most the transactions of this time, so that it does not burst. */
const MAX_CATCH_UP_MS = 1_000
/** Transactions signed in one turn of the event loop: about 20 ms. */
export const MAX_SIGNED_PER_TURN = 512
/**
 * The generator pauses while so many of its transactions wait for a block. With the usual payload that is less than a mempool
 * lets wait: a transaction that a node drops would hold back all later ones of its sender.
 */
export const MAX_BACKLOG = 20_000

export interface LoadParts {
  readonly rate: number
  readonly payloadBytes: number
  readonly seeds: readonly string[]
  /** The next nonce of an account, pooled transactions counted. */
  readonly nextNonce: (address: Uint8Array) => number
  /** How many transactions of an account are in the pool. */
  readonly pooled: (address: Uint8Array) => number
  readonly signingRoot: (transaction: Transaction) => Uint8Array
  readonly submit: (transaction: SignedTransaction) => Promise<unknown>
  readonly now: () => number
}

export class LoadGenerator {
  readonly #parts: LoadParts
  readonly #accounts: readonly SigningKey[]
  #timer: NodeJS.Timeout | undefined
  #last = 0
  #due = 0
  #count = 0
  #isSending = false

  constructor(parts: LoadParts) {
    this.#parts = parts
    this.#accounts = parts.seeds.map(loadKey)
  }

  get submitted(): number {
    return this.#count
  }

  start(): void {
    if (this.#timer !== undefined) return
    this.#last = this.#parts.now()
    this.#timer = setInterval(() => void this.#tick(), TICK_MS)
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  async #tick(): Promise<void> {
    const now = this.#parts.now()
    const added = (Math.min(now - this.#last, MAX_CATCH_UP_MS) * this.#parts.rate) / 1_000
    const mostDue = this.#isPaused() ? (MAX_CATCH_UP_MS * this.#parts.rate) / 1_000 : MAX_BACKLOG
    this.#due = Math.min(this.#due + added, mostDue)
    this.#last = now
    if (this.#isSending) return
    this.#isSending = true
    try {
      while (this.#timer !== undefined && this.#due >= 1 && !this.#isPaused()) {
        await this.#send(Math.min(Math.floor(this.#due), MAX_SIGNED_PER_TURN))
        if (this.#due >= 1) await setImmediate()
      }
    } finally {
      this.#isSending = false
    }
  }

  #isPaused(): boolean {
    return this.#accounts.reduce((sum, { publicKey }) => sum + this.#parts.pooled(publicKey), 0) >= MAX_BACKLOG
  }

  async #send(count: number): Promise<void> {
    this.#due -= count
    const batch: Promise<unknown>[] = []
    for (let i = 0; i < count; i++) {
      // One transaction per account and tick keeps nonces in order without waiting for the previous one.
      if (i > 0 && i % this.#accounts.length === 0) await Promise.all(batch.splice(0))
      batch.push(this.#parts.submit(this.#next()))
    }
    await Promise.all(batch)
  }

  #next(): SignedTransaction {
    const index = this.#count++
    const sender = this.#accounts[index % this.#accounts.length]!
    const recipient = this.#accounts[(index + 1) % this.#accounts.length]!
    const message: Transaction = {
      sender: sender.publicKey,
      recipient: recipient.publicKey,
      amount: 1,
      // Different fees give the pool an order to keep.
      fee: 1 + (index % 10),
      nonce: this.#parts.nextNonce(sender.publicKey),
      payload: new Uint8Array(this.#parts.payloadBytes).fill(index % 256),
    }
    return { message, signature: sender.sign(this.#parts.signingRoot(message)) }
  }
}
