// Keeps track of the nodes whose wallets fail the calls `terms` and `cursors`, for the record. A *wallet* sends the
// workload's transactions to one node. `terms` asks what it can do, and `cursors` asks for the next nonces of accounts.
// These two calls leave no operation in the journal, and the workload just skips a node at which they fail.

import type { Wallet } from '../../api/workload/wallet.ts'
import type { WorkloadFacts } from '../journal/record.ts'
import { reasonOf } from '../target/reason.ts'

type WatchedCalls = Pick<Wallet, 'terms' | 'cursors'>
type Failing = NonNullable<WorkloadFacts['failingWallets']>[number]

export class FailingWallets {
  readonly #now: () => number
  /** The key is the node and the call. A success deletes the entry. */
  readonly #failing = new Map<string, Failing>()

  constructor(now: () => number) {
    this.#now = now
  }

  get all(): Failing[] {
    return [...this.#failing.values()]
  }

  /** Returns the two calls of a node's wallet, which now note their failures. */
  watch(node: string, wallet: WatchedCalls): WatchedCalls {
    return {
      terms: () => this.#note(node, 'terms', wallet.terms()),
      cursors: accounts => this.#note(node, 'cursors', wallet.cursors(accounts)),
    }
  }

  /** Passes the answer on. If it is an error, this notes since when the call has been failing. */
  async #note<T>(node: string, call: string, answer: Promise<T>): Promise<T> {
    const key = `${node} ${call}`
    try {
      const value = await answer
      this.#failing.delete(key)
      return value
    } catch (error) {
      const to = this.#now()
      this.#failing.set(key, { node, from: this.#failing.get(key)?.from ?? to, to, reason: reasonOf(error) })
      throw error
    }
  }
}
