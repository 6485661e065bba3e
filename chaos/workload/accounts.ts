// Keeps track of the accounts from which the workload sends: which node uses each, its next cursor, and its
// transactions that wait for a block. A cursor is what an account's next transaction builds on, such as a nonce. Pure.
//
// Cursors are counted here, because a node forgets those of its mempool when it restarts. An account stays with one
// node while it has pending transactions, so that no node gets a transaction without the one before it.

import type { SendResult } from '../../api/workload/operations.ts'
import type { SentTransaction, UnsentOrder } from '../../api/workload/wallet.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { required } from '../../foundation/required.ts'

/** An account has at most this many pending transactions, even if its wallet names no limit. */
const MAX_PENDING = 1_000
/** Executed transactions are remembered too, because a reorg makes them pending again. */
const MAX_REMEMBERED = { ofOne: 2 * MAX_PENDING, ofAll: 50_000 }
/** When only this share of the accounts is idle, a node that is behind or already has its fair share gets no more. */
const RESERVE = 0.25

export interface PendingTransaction extends Pick<SendResult, 'id' | 'outcome'> {
  readonly cursor: string | undefined
  readonly node: string
  /** The node's process that got the transaction had started at this time. */
  readonly startedAt: number
  readonly sentAt: number
}

/** One account of the workload, with the transactions that it has sent. */
export class SendingAccount {
  readonly index: number
  node: string | undefined
  /** This is the cursor of the next transaction. It is undefined while that is unknown. */
  cursor: string | undefined
  /** This many of the last sent transactions still wait for a block. */
  pending = 0
  /** True while a call to a wallet uses the account. */
  isBusy = false
  /** True if the account sends nothing until its node has executed all its transactions, or they are given up. */
  isHalted = true
  /**
   * True if the account is halted because a node with the newest blocks showed no funds, or a cursor that was never
   * counted here.
   */
  isStranded = false
  /** A node last read the account's cursor at this time. Minus infinity makes the next read due immediately. */
  checkedAt = Number.NEGATIVE_INFINITY
  /** The oldest pending transaction has waited this long while nothing kept it from a block. */
  stuckMs = 0
  readonly #remembered: number
  readonly #sent: PendingTransaction[] = []
  readonly #givenUp = new Set<string | undefined>()
  /** This is the id of the transaction on which the next one builds. */
  #follows: string | undefined
  #lastRead: string | null = null

  constructor(index: number, remembered: number) {
    this.#remembered = remembered
    this.index = index
  }

  /** Returns the oldest transaction that still waits for a block. */
  get oldest(): PendingTransaction | undefined {
    return this.#sent[this.#sent.length - this.pending]
  }

  get lastExecuted(): PendingTransaction | undefined {
    return this.#sent[this.#sent.length - this.pending - 1]
  }

  /**
   * Updates the account from the cursor that a node has reported, which shows the transactions that were executed.
   * `null` means that the node knows no funds of the account. A cursor that was never counted here is believed only if
   * `isCurrent`, which means that the node has the newest blocks.
   */
  read(cursor: string | null, isCurrent: boolean): void {
    const isRepeated = cursor === this.#lastRead
    this.#lastRead = cursor
    if (!isRepeated) this.stuckMs = 0
    const position = this.#sent.findLastIndex(sent => sent.cursor === cursor)
    this.isStranded = false
    // The node expects the cursor that we would use next, so it has executed everything.
    if (cursor === this.cursor) this.#resume(cursor, this.#follows)
    // The node expects the cursor of a sent transaction, so that one and all later ones still wait.
    else if (position >= 0) this.pending = this.#sent.length - position
    // Another transaction has moved the cursor: one of an earlier run, one that was given up, or one whose answer was
    // lost. An account that has sent before believes this only when the same cursor is read twice in a row.
    else if (cursor !== null && isCurrent && (isRepeated || this.#sent.length === 0)) this.#resume(cursor)
    else {
      this.isHalted = true
      this.isStranded = isCurrent && this.#sent.length > 0
    }
  }

  /** Gives up the pending transactions, so that the next ones take their cursors. */
  giveUp(): void {
    const lost = this.#sent.splice(this.#sent.length - this.pending)
    for (const { cursor } of lost) this.#givenUp.add(cursor)
    dropOldest(this.#givenUp, MAX_REMEMBERED.ofOne)
    this.#resume(required(lost[0], 'the oldest pending transaction').cursor, this.#sent.at(-1)?.id)
  }

  /**
   * Takes the wallet's answers to the account's orders of one call. Returns the sent transactions, with the facts that
   * only the account knows.
   */
  sent(
    answers: readonly (SentTransaction | UnsentOrder)[],
    place: Pick<PendingTransaction, 'node' | 'startedAt' | 'sentAt'>,
  ): SentTransaction[] {
    const sent = answers.filter(answer => answer.kind === 'send')
    // Refused transactions at the end of the call leave their cursors free. A refused transaction counts as pending
    // if a later one of the call may have arrived, because that later one builds on it.
    const taken = sent.findLastIndex(({ outcome }) => outcome !== 'failed') + 1
    // Something was refused or not sent, and nothing is pending. Our cursor may be wrong, so it is read again.
    if (taken < answers.length && this.pending + taken === 0) this.checkedAt = Number.NEGATIVE_INFINITY
    this.#sent.splice(0, this.#sent.length - Math.max(this.pending, this.#remembered))
    return sent.map((answer, position) => {
      const { id, outcome, next } = answer
      const cursor = this.cursor
      const follows = this.#follows
      if (position < taken) {
        this.#sent.push({ id, outcome, cursor, ...place })
        this.pending++
        this.cursor = next
        this.#follows = id
        this.isHalted ||= outcome !== 'ok' || next === undefined
      }
      return { ...(follows && { follows }), ...answer, ...(this.#givenUp.has(cursor) && { isReplacement: true }) }
    })
  }

  /** Lets the account send again from this cursor, with nothing pending. */
  #resume(cursor: string | undefined, follows?: string): void {
    this.cursor = cursor
    this.#follows = follows
    this.pending = 0
    this.stuckMs = 0
    this.isHalted = false
  }
}

/** Shares the accounts of one sender among the nodes. */
export class AccountPool {
  /** The account that was used longest ago comes first. */
  readonly all: SendingAccount[]
  readonly maxPending: number

  constructor(indices: readonly number[], maxPending = MAX_PENDING) {
    const remembered = Math.min(MAX_REMEMBERED.ofOne, Math.ceil(MAX_REMEMBERED.ofAll / indices.length))
    this.all = indices.map(index => new SendingAccount(index, remembered))
    this.maxPending = Math.min(maxPending, MAX_PENDING)
  }

  /** Returns the accounts that are assigned to the node. */
  of(node: string): SendingAccount[] {
    return this.all.filter(account => account.node === node)
  }

  /**
   * Gives a node further accounts until `wanted` of them can send, and takes back those that it no longer needs. `part`
   * is the node's fair share of the accounts. A new account is halted until the node has read its cursor.
   */
  supply(node: string, wanted: number, part: number, isCurrent: boolean): void {
    const isIdle = ({ pending, isBusy }: SendingAccount): boolean => pending === 0 && !isBusy
    const moving = this.#usableOf(node)
    for (const account of moving.slice(wanted).filter(isIdle)) account.node = undefined
    if (moving.length >= wanted) return
    const idle = this.all.filter(account => account.node !== node && isIdle(account))
    const isPlenty = idle.length > RESERVE * this.all.length
    // While many accounts are idle, a node may hold twice its share. After that it may hold only its share, and a node
    // that is behind gets no more.
    const leastPart = isCurrent ? part : 0
    const allowed = (isPlenty ? 2 * part : leastPart) - this.of(node).length
    const unused = idle.filter(account => account.node === undefined)
    // An idle account of another node is taken only if none is unused and this node could not send otherwise.
    const offered = unused.length > 0 || moving.length > 0 ? unused : idle.slice(0, 1)
    for (const account of offered.slice(0, Math.max(0, Math.min(allowed, wanted - moving.length)))) {
      Object.assign(account, { node, isHalted: true, checkedAt: Number.NEGATIVE_INFINITY })
      this.#moveToEnd(account)
    }
  }

  /** Spreads up to `count` transactions over `wanted` accounts of a node. Returns the account of each. */
  choose(node: string, wanted: number, count: number): SendingAccount[] {
    const moving = new Set(this.#usableOf(node).slice(0, wanted))
    // A stuck account is avoided, because all transactions behind a lost one wait too. But in an overloaded chain every
    // account is stuck, and the rate must still be kept.
    const usable = this.of(node).filter(account => !account.isBusy && (moving.size === 0 || moving.has(account)))
    const chosen: SendingAccount[] = []
    for (let turn = 0; chosen.length < count; turn++) {
      const able = usable.filter(account => this.#roomOf(account) > turn)
      if (able.length === 0) break
      chosen.push(...able.slice(0, count - chosen.length))
    }
    for (const account of new Set(chosen)) this.#moveToEnd(account)
    return chosen
  }

  /** Returns the accounts of a node that can send and are not stuck, always in the same order. */
  #usableOf(node: string): SendingAccount[] {
    const moving = this.of(node).filter(account => account.stuckMs === 0 && this.#roomOf(account) > 0)
    return moving.sort((a, b) => a.index - b.index)
  }

  /** Returns how many more transactions the account may send now. */
  #roomOf({ isHalted, pending }: SendingAccount): number {
    return isHalted ? 0 : this.maxPending - pending
  }

  #moveToEnd(account: SendingAccount): void {
    this.all.push(...this.all.splice(this.all.indexOf(account), 1))
  }
}
