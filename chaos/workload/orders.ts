// Numbers the orders of a workload and hands them to wallets, within the limit on what the workload may spend. An order
// asks a wallet for one transaction.

import { unknownAfter } from '../../api/workload/operations.ts'
import type { SendRequest, SentTransaction, UnsentOrder, WalletPreparation } from '../../api/workload/wallet.ts'
import type { LoadFacts } from '../model/load.ts'
import { reasonOf } from '../target/reason.ts'
import type { SenderParts } from './sender.ts'

/** Besides what its transactions usually cost, a call may spend the remaining fees divided by this. */
const SPARE_PART = 16n

/** Passes all spending of a workload to the wallets, and keeps it within `spec.load.limit`. */
export class OrderDesk {
  /** This is the last reason for which a wallet did not send an order. */
  whyUnsent: string | undefined
  readonly #request: Pick<SendRequest, 'run' | 'payloadBytes'>
  readonly #limit: LoadFacts['limit']
  #serial = 0
  #open = 0
  /**
   * These two say what is left of the limits. An open call reserves all that it may spend, and a call without an answer
   * never gives that back.
   */
  #transactions: number
  #fees: bigint
  #highestCost: bigint | undefined

  constructor(run: string, { payloadBytes, limit }: Pick<LoadFacts, 'payloadBytes' | 'limit'>) {
    this.#request = { run, payloadBytes }
    this.#limit = limit
    this.#transactions = limit?.transactions ?? Number.POSITIVE_INFINITY
    this.#fees = BigInt(limit?.fees ?? 0)
  }

  get isIdle(): boolean {
    return this.#open === 0
  }

  /** Says which limit has been reached. It is undefined while more can be sent. */
  get whySpent(): string | undefined {
    if (!this.#limit || !this.isIdle) return undefined
    if (this.#transactions === 0) return `spec.load.limit.transactions allows only ${this.#limit.transactions}`
    const isSpent = this.#highestCost !== undefined && this.#fees < this.#highestCost
    return isSpent ? `spec.load.limit.fees allows only ${this.#limit.fees}` : undefined
  }

  /** Takes the next step of funding accounts, with half of the remaining fees at most. Never rejects. */
  async prepare<Step extends WalletPreparation>(
    takeStep: (budget: string | undefined) => Promise<Step>,
  ): Promise<Step | WalletPreparation> {
    const budget = this.#fees / 2n
    this.#fees -= budget
    this.#open++
    try {
      const step = await takeStep(this.#limit?.fees ? String(budget) : undefined)
      this.#fees += budget - BigInt(step.cost ?? 0)
      return step
    } catch (error) {
      return { state: 'failed', reason: reasonOf(error) }
    } finally {
      this.#open--
    }
  }

  /**
   * Returns how many generated transactions the limit still allows. They leave half of it to the transfers, which must
   * go on after the faults.
   */
  get roomForGenerated(): number {
    return Math.max(0, this.#transactions - Math.ceil((this.#limit?.transactions ?? 0) / 2))
  }

  /**
   * Counts generated transactions against the limit, or returns why it allows none. Their fees are not counted here.
   * The generator's accounts pay them from their funding, which `prepare` has already counted.
   */
  chargeGenerated(count = 1): string | undefined {
    if (this.roomForGenerated === 0)
      return `the rest of spec.load.limit.transactions (${this.#limit?.transactions}) was kept for the transfers`
    this.#transactions -= Math.min(count, this.#transactions)
    return undefined
  }

  /** Sends as many of the orders as the limit allows, and returns one answer for each order. Never rejects. */
  readonly send: SenderParts['send'] = async ({ wallet }, wanted) => {
    const orders = wanted.slice(0, this.#transactions).map(order => ({ ...order, serial: this.#serial++ }))
    const budget = this.#budgetFor(orders.length)
    this.#transactions -= orders.length
    this.#fees -= budget
    this.#open++
    let answers: readonly (SentTransaction | UnsentOrder)[]
    try {
      const request = { ...this.#request, orders, ...(this.#limit?.fees && { budget: String(budget) }) }
      answers = orders.length > 0 ? await wallet.send(request) : []
      this.#fees += budget
    } catch (error) {
      answers = orders.map(() => ({ kind: 'send', ...unknownAfter(error, reasonOf(error)) }))
    }
    this.#open--
    for (const answer of answers) this.#charge(answer)
    return wanted.map((_, position) => answers[position] ?? { kind: 'unsent', reason: 'the limit is reached' })
  }

  /**
   * Returns the fees that one call with this many orders may spend: twice the highest cost so far for each order, and a
   * spare part. While no cost is known, it is half of the remaining fees and the spare part.
   */
  #budgetFor(orders: number): bigint {
    const usual = this.#highestCost === undefined ? this.#fees / 2n : 2n * this.#highestCost * BigInt(orders)
    const wanted = usual + this.#fees / SPARE_PART
    return wanted < this.#fees ? wanted : this.#fees
  }

  /** Subtracts the cost of a sent transaction from the limit, or gives an unsent order back to it. */
  #charge(answer: SentTransaction | UnsentOrder): void {
    if (answer.kind === 'unsent') {
      this.#transactions++
      this.whyUnsent = answer.reason
    } else if (this.#limit?.fees && answer.cost !== undefined) {
      // A refused transaction counts too, because its node could still publish it.
      const cost = BigInt(answer.cost)
      this.#fees -= cost
      if (cost >= (this.#highestCost ?? 0n)) this.#highestCost = cost
    }
  }
}
