// The transactions that wait for a block. The pool is limited by count, by bytes and for each sender. It has one
// transaction for each sender and nonce, so two never exclude each other. The caller verifies signatures before `add`.
// An own sender is an account that has submitted through this node. Its queue is "kept": a full pool refuses its new
// transactions, and does not evict those that it has accepted.

import TinyQueue from 'tinyqueue'
import { dropOldest } from '../../foundation/bounded-map.ts'
import { required } from '../../foundation/required.ts'
import { transactionBytes } from './body.ts'
import { toHex } from './hex.ts'
import { transactionId } from './roots.ts'
import type { Account } from './state/accounts.ts'
import type { Address, Hash, SignedTransaction } from './types.ts'

export interface PoolBounds {
  readonly maxCount: number
  readonly maxBytes: number
  readonly maxPerSender: number
  /** How far a nonce may run ahead of the account's. */
  readonly maxNonceAhead: number
}

/** 50,000 is what CometBFT needed for 4,000 tx/s at one-second blocks. */
export const defaultPoolBounds: PoolBounds = {
  maxCount: 50_000,
  maxBytes: 67_108_864,
  maxPerSender: 8_192,
  maxNonceAhead: 8_192,
}

/** A transaction takes another's place only when it pays at least 110 % of its fee. */
const REPLACE_PERCENT = 110
const MAX_OWN_SENDERS = 8_192

export type Refusal =
  'stale-nonce' | 'nonce-too-far' | 'insufficient-balance' | 'replacement-underpriced' | 'sender-limit' | 'pool-full'

export type AddResult =
  | { readonly kind: 'added'; readonly id: Hash; readonly replaced?: Hash; readonly evicted: readonly Hash[] }
  | { readonly kind: 'known'; readonly id: Hash }
  | { readonly kind: 'refused'; readonly id: Hash; readonly code: Refusal }

/** Returns an account as it is at the head. */
export type AccountReader = (address: Uint8Array) => Account

interface Entry {
  readonly id: Hash
  readonly sender: Address
  readonly signed: SignedTransaction
  readonly fee: number
  readonly nonce: number
  readonly bytes: number
}

/** What the pool holds of one sender. */
interface Queue {
  readonly address: Uint8Array
  readonly entries: Map<number, Entry>
  /** The highest nonce among the entries. */
  highest: number
  bytes: number
  /** The entries of a kept queue are not evicted. */
  isKept: boolean
}

// The entry with the highest nonce. A queue in the pool is never empty.
const tailOf = ({ entries, highest }: Queue): Entry => required(entries.get(highest), 'the entry with nonce', highest)

const cheaper = (a: Entry, b: Entry): number => a.fee - b.fee || (a.id > b.id ? -1 : 1)
const dearer = (a: Entry, b: Entry): number => cheaper(b, a)

/**
 * Tells whether a block can include the entry now and earns a fee. Only such queues are kept, or anybody could occupy
 * room forever.
 */
function paysNext(entry: Entry | undefined, accountAt: AccountReader): boolean {
  if (!entry || entry.fee === 0) return false
  const { nonce, balance } = accountAt(entry.signed.message.sender)
  return entry.nonce === nonce && entry.signed.message.amount + entry.fee <= balance
}

export class Pool {
  readonly #domain: Uint8Array
  readonly #bounds: PoolBounds
  readonly #byId = new Map<Hash, Entry>()
  readonly #queues = new Map<Address, Queue>()
  /** Candidates for eviction: every sender's last entry, and outdated ones that are skipped when they come up. */
  #tails = new TinyQueue<Entry>([], cheaper)
  #bytes = 0
  readonly #kept = { count: 0, bytes: 0 }
  /** The accounts that have sent through this node. */
  readonly ownSenders = new Set<Address>()

  /** @param domain The genesis hash as bytes, on which the ids of transactions depend. */
  constructor(domain: Uint8Array, bounds: Partial<PoolBounds> = {}) {
    this.#domain = domain
    this.#bounds = { ...defaultPoolBounds, ...bounds }
  }

  get count(): number {
    return this.#byId.size
  }
  get bytes(): number {
    return this.#bytes
  }
  has(id: Hash): boolean {
    return this.#byId.has(id)
  }
  get(id: Hash): SignedTransaction | undefined {
    return this.#byId.get(id)?.signed
  }
  all(): SignedTransaction[] {
    return Array.from(this.#byId.values(), ({ signed }) => signed)
  }

  /** Returns the nonce for a sender's next transaction, which follows those that are in the pool without a gap. */
  nextNonce(address: Uint8Array, accountAt: AccountReader): number {
    let { nonce } = accountAt(address)
    const entries = this.#queues.get(toHex(address))?.entries
    while (entries?.has(nonce)) nonce++
    return nonce
  }

  /**
   * Returns why the account cannot send this now, whatever else is in the pool, or undefined. It needs no signature.
   */
  refusal({ message }: SignedTransaction, accountAt: AccountReader): Refusal | undefined {
    const { balance, nonce } = accountAt(message.sender)
    if (message.nonce < nonce) return 'stale-nonce'
    if (message.nonce > nonce + this.#bounds.maxNonceAhead) return 'nonce-too-far'
    // Only this transaction's cost counts, because earlier ones may still be replaced, and `select` counts exactly.
    return message.amount + message.fee > balance ? 'insufficient-balance' : undefined
  }

  /**
   * Adds a transaction whose signature was verified, or returns why it is refused. Those of own senders are not evicted
   * (ADR 7).
   */
  add(signed: SignedTransaction, accountAt: AccountReader, isOwn = false): AddResult {
    const entry = this.#entryOf(signed)
    const { id, sender } = entry
    if (this.#byId.has(id)) return { kind: 'known', id }
    const code = this.refusal(signed, accountAt)
    if (code) return { kind: 'refused', id, code }
    // Anybody can make accounts without funds, so these must not push another sender out of a full table.
    if (isOwn && (this.ownSenders.size < MAX_OWN_SENDERS || accountAt(signed.message.sender).balance > 0))
      dropOldest(this.ownSenders.add(sender), MAX_OWN_SENDERS)
    const queue = this.#queues.get(sender)
    const isNew = !queue?.entries.has(entry.nonce)
    if (isNew && queue && queue.entries.size >= this.#bounds.maxPerSender)
      return { kind: 'refused', id, code: 'sender-limit' }
    const isKept =
      queue?.isKept ||
      (this.ownSenders.has(sender) && paysNext(queue?.entries.get(accountAt(queue.address).nonce) ?? entry, accountAt))
    if (!isKept || this.#canKeep(entry, queue)) return this.#place(entry, isKept)
    // Only the node's clients are promised that nothing is evicted, so a peer may still add to a queue that is too long
    // to be kept.
    return !isOwn && !queue?.isKept ? this.#place(entry, false) : { kind: 'refused', id, code: 'pool-full' }
  }

  /**
   * Tells whether the entry can be kept. Own senders get half of the pool, so that they cannot crowd out the network.
   */
  #canKeep(entry: Entry, queue: Queue | undefined): boolean {
    const rival = queue?.entries.get(entry.nonce)
    const joining = queue?.isKept ? undefined : queue
    if (rival && !joining && entry.bytes <= rival.bytes) return true
    const count = this.#kept.count + (joining?.entries.size ?? 0) + (rival ? 0 : 1)
    const bytes = this.#kept.bytes + (joining?.bytes ?? 0) + entry.bytes - (rival?.bytes ?? 0)
    return 2 * count <= this.#bounds.maxCount && 2 * bytes <= this.#bounds.maxBytes
  }

  #entryOf(signed: SignedTransaction): Entry {
    const { sender, fee, nonce } = signed.message
    const id = transactionId(signed, this.#domain)
    return { id, sender: toHex(sender), signed, fee, nonce, bytes: transactionBytes(signed) }
  }

  /**
   * Inserts the entry, in place of a cheaper one with the same sender and nonce, and evicts others if the pool is full.
   */
  #place(entry: Entry, isKept: boolean): AddResult {
    const { id, sender, nonce } = entry
    const rival = this.#queues.get(sender)?.entries.get(nonce)
    if (rival && (entry.fee * 100 < rival.fee * REPLACE_PERCENT || entry.fee <= rival.fee))
      return { kind: 'refused', id, code: 'replacement-underpriced' }
    if (rival) this.#remove(rival)
    this.#insert(entry)
    if (isKept) this.#setKept(this.#queueOf(sender), true)
    const evicted = this.#evict()
    if (!this.#byId.has(id)) {
      // The new entry was itself the cheapest. What was evicted before it is put back, so a refusal changes nothing.
      for (const other of rival ? [rival, ...evicted] : evicted) if (other !== entry) this.#insert(other)
      return { kind: 'refused', id, code: 'pool-full' }
    }
    return { kind: 'added', id, ...(rival && { replaced: rival.id }), evicted: evicted.map(one => one.id) }
  }

  #queueOf(sender: Address): Queue {
    return required(this.#queues.get(sender), 'the queue of', sender)
  }

  #insert(entry: Entry): void {
    const { id, sender, nonce, bytes } = entry
    let queue = this.#queues.get(sender)
    if (!queue) {
      queue = { address: entry.signed.message.sender, entries: new Map(), highest: nonce, bytes: 0, isKept: false }
      this.#queues.set(sender, queue)
    }
    queue.entries.set(nonce, entry)
    queue.highest = Math.max(queue.highest, nonce)
    this.#byId.set(id, entry)
    this.#count(queue, 1, bytes)
    if (queue.highest === nonce) this.#pushTail(entry)
  }

  #remove({ id, sender, nonce, bytes }: Entry): void {
    const queue = this.#queueOf(sender)
    queue.entries.delete(nonce)
    this.#byId.delete(id)
    this.#count(queue, -1, -bytes)
    if (queue.entries.size === 0) {
      this.#queues.delete(sender)
    } else if (nonce === queue.highest) {
      while (!queue.entries.has(queue.highest)) queue.highest--
      this.#pushTail(tailOf(queue))
    }
  }

  /** Adds a change of a queue's entries and bytes to the totals. */
  #count(queue: Queue, count: number, bytes: number): void {
    this.#bytes += bytes
    queue.bytes += bytes
    if (!queue.isKept) return
    this.#kept.count += count
    this.#kept.bytes += bytes
  }

  #setKept(queue: Queue, isKept: boolean): void {
    const change = Number(isKept) - Number(queue.isKept)
    queue.isKept = isKept
    this.#kept.count += change * queue.entries.size
    this.#kept.bytes += change * queue.bytes
    if (change < 0) this.#pushTail(tailOf(queue))
  }

  #mayEvict({ id, sender, nonce }: Entry): boolean {
    if (!this.#byId.has(id)) return false
    const queue = this.#queueOf(sender)
    return !queue.isKept && queue.highest === nonce
  }

  #pushTail(entry: Entry): void {
    this.#tails.push(entry)
    // Outdated entries pile up while nothing is evicted: start over with the senders' present tails.
    if (this.#tails.length <= 2 * this.#byId.size + 64) return
    const tails = [...this.#queues.values()].map(tailOf)
    this.#tails = new TinyQueue(tails, cheaper)
  }

  /**
   * Drops the cheapest last entries of senders until the pool is within its bounds. That leaves no gap in any nonces.
   */
  #evict(): Entry[] {
    const evicted: Entry[] = []
    while (this.#byId.size > this.#bounds.maxCount || this.#bytes > this.#bounds.maxBytes) {
      const entry = this.#tails.pop()
      // All remaining transactions are protected from eviction. That happens only if a reorg has returned more than
      // the pool can hold, and then they lose their protection.
      if (!entry) for (const queue of this.#queues.values()) this.#setKept(queue, false)
      if (!entry || !this.#mayEvict(entry)) continue
      this.#remove(entry)
      evicted.push(entry)
    }
    return evicted
  }

  /**
   * Yields the transactions for a block on the head, in nonce order for each sender, up to `maxBytes`.
   * Among senders, the highest fee comes first. With `lot`, which gives each sender a number above 0 and up to 1, the
   * order is a weighted draw: a sender that pays twice as much is first twice as often (Efraimidis and Spirakis,
   * "Weighted random sampling with a reservoir", 2006).
   */
  *select(
    accountAt: AccountReader,
    maxBytes: number,
    lot?: (sender: Uint8Array) => number,
  ): Generator<SignedTransaction> {
    const waits = new Map<Address, number>()
    const place = ({ sender, fee }: Entry): number => required(waits.get(sender), 'the lot of', sender) / (fee + 1)
    const first = lot ? (a: Entry, b: Entry): number => place(a) - place(b) : dearer
    const balances = new Map<Address, number>()
    const ready: Entry[] = []
    for (const [sender, { address, entries }] of this.#queues) {
      const { nonce, balance } = accountAt(address)
      const next = entries.get(nonce)
      if (!next) continue
      balances.set(sender, balance)
      if (lot) waits.set(sender, -Math.log(lot(address)))
      ready.push(next)
    }
    const heap = new TinyQueue(ready, first)
    let bytes = 0
    for (let entry = heap.pop(); entry; entry = heap.pop()) {
      const { message } = entry.signed
      const balance =
        required(balances.get(entry.sender), 'the balance of', entry.sender) - message.amount - message.fee
      // What does not fit or cannot be paid keeps the sender's later ones out too.
      if (balance < 0 || bytes + entry.bytes > maxBytes) continue
      bytes += entry.bytes
      balances.set(entry.sender, balance)
      yield entry.signed
      const next = this.#queues.get(entry.sender)?.entries.get(entry.nonce + 1)
      if (next) heap.push(next)
    }
  }

  /** Removes the transactions whose nonces are used, after the head has jumped over blocks. */
  dropExecuted(accountAt: AccountReader): void {
    for (const sender of this.#queues.keys()) this.#dropStale(sender, accountAt)
  }

  /**
   * Follows a move of the head. It removes what was applied or became stale, and takes back what was reverted and can
   * still be included. It checks no balances, because what pays for a returned transaction may itself have been
   * reverted.
   */
  reorg(
    reverted: readonly SignedTransaction[],
    applied: readonly SignedTransaction[],
    accountAt: AccountReader,
  ): { readonly returned: readonly Hash[]; readonly dropped: readonly Hash[] } {
    const sendersOf = (all: typeof applied) => new Set(all.map(({ message }) => toHex(message.sender)))
    const returning = sendersOf(reverted)
    if (this.count > 0)
      for (const sender of sendersOf(applied)) this.#dropStale(sender, accountAt, returning.has(sender))
    if (reverted.length === 0) return { returned: [], dropped: [] }
    const included = new Set(applied.map(signed => transactionId(signed, this.#domain)))
    const lost = reverted.map(signed => this.#entryOf(signed)).filter(({ id }) => !included.has(id))
    // Gossip may have brought one back before the reorg did. The limit of a sender does not apply, or it would leave
    // a gap.
    for (const entry of lost)
      if (!this.has(entry.id) && entry.nonce >= accountAt(entry.signed.message.sender).nonce)
        this.#place(entry, this.ownSenders.has(entry.sender))
    for (const sender of returning) this.#dropStale(sender, accountAt)
    const ids = lost.map(({ id }) => id)
    return { returned: ids.filter(id => this.has(id)), dropped: ids.filter(id => !this.has(id)) }
  }

  /**
   * Removes the sender's transactions whose nonces are used. The queue stops being kept if its next transaction cannot
   * be included and pay a fee, unless `awaitsReturns` says that a reorg is about to put transactions back.
   */
  #dropStale(sender: Address, accountAt: AccountReader, awaitsReturns = false): void {
    const queue = this.#queues.get(sender)
    if (!queue) return
    const { nonce } = accountAt(queue.address)
    for (const entry of queue.entries.values()) if (entry.nonce < nonce) this.#remove(entry)
    if (!awaitsReturns && queue.entries.size > 0 && !paysNext(queue.entries.get(nonce), accountAt))
      this.#setKept(queue, false)
  }
}
