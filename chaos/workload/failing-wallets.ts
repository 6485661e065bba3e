// Notes the failures of the two calls that leave no operation in the journal. The workload passes over such a node.

import type { Wallet } from '../../api/workload/wallet.ts'
import type { WorkloadFacts } from '../journal/record.ts'
import { reasonOf } from '../target/reason.ts'

type WatchedCalls = Pick<Wallet, 'terms' | 'cursors'>
type Failing = NonNullable<WorkloadFacts['failingWallets']>[number]

export class FailingWallets {
  readonly #now: () => number
  /** By node and call. A success deletes the entry. */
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
