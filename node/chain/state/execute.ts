// Applies a block's transactions to a state, all or nothing. The input state never changes, and an invalid transaction
// yields its error code instead of a state.

import { toHex } from '../hex.ts'
import type { InvalidCode, SignedTransaction } from '../types.ts'
import { type Account, getAccount, pathOf, type State, setAccount } from './accounts.ts'

type Entry = { readonly address: Uint8Array; readonly path: Uint8Array; account: Account; changed: boolean }

/**
 * The result of executing a block. `absorbed` lists the transactions that applied from the side blocks that it merges.
 * Only a block of a DAG merges others.
 */
export type Execution =
  | { readonly kind: 'executed'; readonly state: State; readonly absorbed: readonly SignedTransaction[] }
  | { readonly kind: 'invalid'; readonly code: InvalidCode; readonly message: string }

/**
 * Collects the changes to a state and writes them into the tree together, so an account that changes often is written
 * once.
 */
export class Overlay {
  readonly #base: State
  readonly #entries = new Map<string, Entry>()

  constructor(base: State) {
    this.#base = base
  }

  #entry(address: Uint8Array): Entry {
    const key = toHex(address)
    let entry = this.#entries.get(key)
    if (!entry) {
      const path = pathOf(address)
      entry = { address, path, account: getAccount(this.#base, address, path), changed: false }
      this.#entries.set(key, entry)
    }
    return entry
  }

  /**
   * Applies one transaction and credits its fee. Returns undefined, or the rule it breaks; then nothing has changed.
   */
  apply({ message }: SignedTransaction, producer: Uint8Array): InvalidCode | undefined {
    const sender = this.#entry(message.sender)
    if (message.nonce !== sender.account.nonce) return 'bad-nonce'
    const cost = message.amount + message.fee
    if (!Number.isSafeInteger(cost) || cost > sender.account.balance) return 'insufficient-balance'
    sender.account = { balance: sender.account.balance - cost, nonce: sender.account.nonce + 1 }
    sender.changed = true
    this.#credit(message.recipient, message.amount)
    this.#credit(producer, message.fee)
    return undefined
  }

  // Balances cannot overflow: the sum of all is fixed by genesis, at most 2^53-1.
  #credit(address: Uint8Array, amount: number): void {
    if (amount === 0) return
    const entry = this.#entry(address)
    entry.account = { balance: entry.account.balance + amount, nonce: entry.account.nonce }
    entry.changed = true
  }

  state(): State {
    let state = this.#base
    for (const { address, path, account, changed } of this.#entries.values()) {
      if (changed) state = setAccount(state, address, account, path)
    }
    return state
  }
}

/** What execution needs of a merged block. */
export interface MergedBlock {
  readonly producer: Uint8Array
  readonly transactions: readonly SignedTransaction[]
}

/**
 * Applies the transactions of merged blocks in order, and returns those that applied. A transaction with a wrong nonce,
 * such as one that was executed before, or without enough balance is skipped. Fees go to the producer of the merged
 * block.
 */
export function absorb(overlay: Overlay, merged: readonly MergedBlock[]): SignedTransaction[] {
  return merged.flatMap(({ producer, transactions }) =>
    transactions.filter(transaction => overlay.apply(transaction, producer) === undefined),
  )
}

/** Executes the merged blocks and then the block's own transactions, and returns the new state. */
export function execute(
  state: State,
  transactions: readonly SignedTransaction[],
  producer: Uint8Array,
  merged: readonly MergedBlock[] = [],
): Execution {
  const overlay = new Overlay(state)
  const absorbed = absorb(overlay, merged)
  for (const [index, transaction] of transactions.entries()) {
    const code = overlay.apply(transaction, producer)
    if (code) {
      const { sender, nonce } = transaction.message
      return {
        kind: 'invalid',
        code,
        message: `transaction ${index} (sender ${toHex(sender)}, nonce ${nonce}): ${code}`,
      }
    }
  }
  return { kind: 'executed', state: overlay.state(), absorbed }
}
