// Tracks one account of the transaction generator, as a list of its payments. The account's coins follow from which of
// those payments are in the chain now, so coins vanish and come back with a reorg. Pure.
import type { ScriptName } from './scripts.ts'

/**
 * An account keeps this many payments, and forgets the oldest. A coin is always older than the payment that spends it,
 * so forgetting never brings a spent coin back.
 */
const MAX_PAYMENTS = 128
/** A payment that is still unconfirmed after this many blocks no longer reserves its coins. */
export const PAYMENT_PATIENCE_BLOCKS = 20
/**
 * A coin is given up after this many unconfirmed payments from it, because a payment that is stuck in a mempool may
 * hold it.
 */
const MAX_TRIES = 3

/** An output of the transaction `id`, with the name of the script that locks it. */
export interface LockedCoin {
  readonly id: string
  readonly output: number
  /** The value is in satoshi. */
  readonly value: number
  readonly script: ScriptName
}

export interface Payment {
  readonly id: string
  readonly spent: readonly LockedCoin[]
  readonly made: readonly LockedCoin[]
  /** The height of the payment's block on the present chain, or undefined if it is in none. */
  height?: number | undefined
  /** The height at which the payment was signed, or to which a reorg has taken it back. */
  waitsSince: number
  isRefused?: boolean
}

/**
 * A payment is `replaced` if a block contains another payment that spends one of its coins, or a coin of one of its
 * ancestors.
 */
export type PaymentState = 'confirmed' | 'pending' | 'refused' | 'replaced' | 'overdue'

const outpointOf = ({ id, output }: LockedCoin): string => `${id}:${output}`

export const totalValue = (coins: readonly LockedCoin[]): number => coins.reduce((sum, { value }) => sum + value, 0)

/** Keeps the recent payments of one account, and derives its coins from them. */
export class CoinAccount {
  #payments: Payment[] = []

  add(payment: Payment): void {
    this.#payments = [...this.#payments, payment].slice(-MAX_PAYMENTS)
  }

  /** Adds a coin of the starting blocks. */
  fund(coin: LockedCoin): void {
    this.add({ id: coin.id, spent: [], made: [coin], height: 0, waitsSince: 0 })
  }

  /** Marks the payments as confirmed whose ids are in the block at this height. */
  noteBlock(height: number, ids: ReadonlySet<string>): void {
    for (const payment of this.#payments) if (ids.has(payment.id)) payment.height ??= height
  }

  /** Reverts the blocks above this height. */
  revertTo(height: number): void {
    for (const payment of this.#payments) {
      if (payment.height === undefined || payment.height <= height) continue
      payment.height = undefined
      payment.waitsSince = height
    }
  }

  findPayment(id: string): Payment | undefined {
    return this.#payments.findLast(payment => payment.id === id)
  }

  /** Returns the coin at `TRANSACTION:OUTPUT`, whether it is spent or not. */
  findCoin(outpoint: string): LockedCoin | undefined {
    return this.#payments.flatMap(({ made }) => made).find(coin => outpointOf(coin) === outpoint)
  }

  /** Returns the state of each payment when the chain has this height. */
  statesAt(head: number): Map<Payment, PaymentState> {
    const used = new Set(this.#confirmed.flatMap(({ spent }) => spent.map(outpointOf)))
    const replaced = new Set<string>()
    const stateOf = ({ spent, height, waitsSince, isRefused }: Payment): PaymentState => {
      if (height !== undefined) return 'confirmed'
      if (isRefused) return 'refused'
      if (spent.some(coin => used.has(outpointOf(coin)) || replaced.has(coin.id))) return 'replaced'
      return head - waitsSince > PAYMENT_PATIENCE_BLOCKS ? 'overdue' : 'pending'
    }
    const states = new Map<Payment, PaymentState>()
    for (const payment of this.#payments) {
      const state = stateOf(payment)
      if (state === 'replaced') replaced.add(payment.id)
      states.set(payment, state)
    }
    return states
  }

  hasPendingAt(head: number): boolean {
    return [...this.statesAt(head).values()].includes('pending')
  }

  /** Returns the coins that the chain has made and not spent, without those that it has given up. */
  unspentCoins(): LockedCoin[] {
    const coins = new Map(this.#confirmed.flatMap(({ made }) => made.map(coin => [outpointOf(coin), coin] as const)))
    const tries = new Map<string, number>()
    for (const { spent, height } of this.#payments)
      for (const outpoint of spent.map(outpointOf)) {
        const count = (tries.get(outpoint) ?? 0) + 1
        tries.set(outpoint, count)
        if (height !== undefined || count >= MAX_TRIES) coins.delete(outpoint)
      }
    return [...coins.values()]
  }

  get #confirmed(): Payment[] {
    return this.#payments.filter(({ height }) => height !== undefined)
  }
}
