// Transactions waiting for a block. Bounded by count, bytes and per sender; one transaction a sender and nonce, so two in
// the pool never exclude each other. Signatures are verified before `add`.
import TinyQueue from 'tinyqueue'
import type { Account } from './accounts.ts'
import { transactionBytes } from './body.ts'
import { toHex } from './hex.ts'
import { transactionId } from './roots.ts'
import type { Address, Hash, SignedTransaction } from './types.ts'

export interface PoolBounds {
  readonly maxCount: number
  readonly maxBytes: number
  readonly maxPerSender: number
  /** How far a nonce may run ahead of the account's. */
  readonly maxNonceAhead: number
}

/** 50,000 is what CometBFT needed for 4,000 tx/s at one-second blocks. */
const defaultPoolBounds: PoolBounds = {
  maxCount: 50_000,
  maxBytes: 67_108_864,
  maxPerSender: 8_192,
  maxNonceAhead: 8_192,
}

/** A transaction takes another's place only when it pays at least 110 % of its fee. */
const REPLACE_PERCENT = 110

export type Refusal =
  | 'stale-nonce'
  | 'nonce-too-far'
  | 'insufficient-balance'
  | 'replacement-underpriced'
  | 'sender-limit'
  | 'pool-full'

export type AddResult =
  | { readonly kind: 'added'; readonly id: Hash; readonly replaced?: Hash; readonly evicted: readonly Hash[] }
  | { readonly kind: 'known'; readonly id: Hash }
  | { readonly kind: 'refused'; readonly id: Hash; readonly code: Refusal }

/** The account at the head. */
export type AccountReader = (address: Uint8Array) => Account

interface Entry {
  readonly id: Hash
  readonly sender: Address
  readonly signed: SignedTransaction
  readonly fee: number
  readonly nonce: number
  readonly bytes: number
  /** This node has accepted it from a client or taken it back from a block, and does not evict it. */
  readonly isKept: boolean
}

/** What the pool holds of one sender. */
interface Queue {
  readonly address: Uint8Array
  readonly entries: Map<number, Entry>
  highest: number
}

const cheaper = (a: Entry, b: Entry): number => a.fee - b.fee || (a.id > b.id ? -1 : 1)
const evictedFirst = (a: Entry, b: Entry): number => Number(a.isKept) - Number(b.isKept) || cheaper(a, b)
const dearer = (a: Entry, b: Entry): number => cheaper(b, a)

export class Pool {
  readonly #domain: Uint8Array
  readonly #bounds: PoolBounds
  readonly #byId = new Map<Hash, Entry>()
  readonly #queues = new Map<Address, Queue>()
  /** Candidates for eviction: every sender's last entry, and outdated ones that are skipped when they come up. */
  #tails = new TinyQueue<Entry>([], evictedFirst)
  #bytes = 0
  readonly #kept = { count: 0, bytes: 0 }

  /** `domain` is Chain.domain. */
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
  /** Kept transactions get half of the pool, so that clients cannot keep out those of the network. */
  get canKeepMore(): boolean {
    return 2 * this.#kept.count < this.#bounds.maxCount && 2 * this.#kept.bytes < this.#bounds.maxBytes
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

  /** The nonce a sender's next transaction should have, after those in the pool without a gap. */
  nextNonce(address: Uint8Array, view: AccountReader): number {
    let { nonce } = view(address)
    const entries = this.#queues.get(toHex(address))?.entries
    while (entries?.has(nonce)) nonce++
    return nonce
  }

  /** Why the account cannot send this now, whatever else is in the pool; undefined when it can. Needs no signature. */
  refusal({ message }: SignedTransaction, view: AccountReader): Refusal | undefined {
    const { balance, nonce } = view(message.sender)
    if (message.nonce < nonce) return 'stale-nonce'
    if (message.nonce > nonce + this.#bounds.maxNonceAhead) return 'nonce-too-far'
    // Only what this one costs: what waits before it may still be replaced, and `select` counts exactly.
    return message.amount + message.fee > balance ? 'insufficient-balance' : undefined
  }

  /** Adds a transaction whose signature was verified, or returns why it is refused. One that `isKept` is not evicted. */
  add(signed: SignedTransaction, view: AccountReader, isKept = false): AddResult {
    const entry = this.#entryOf(signed, isKept)
    const { id } = entry
    if (this.#byId.has(id)) return { kind: 'known', id }
    const code = isKept && !this.canKeepMore ? 'pool-full' : this.refusal(signed, view)
    return code ? { kind: 'refused', id, code } : this.#place(entry)
  }

  #entryOf(signed: SignedTransaction, isKept: boolean): Entry {
    const { sender, fee, nonce } = signed.message
    const id = transactionId(signed, this.#domain)
    return { id, sender: toHex(sender), signed, fee, nonce, bytes: transactionBytes(signed), isKept }
  }

  #place(entry: Entry): AddResult {
    const { id, sender, nonce } = entry
    const queue = this.#queues.get(sender)
    const rival = queue?.entries.get(nonce)
    if (rival) {
      if (entry.fee * 100 < rival.fee * REPLACE_PERCENT || entry.fee <= rival.fee) {
        return { kind: 'refused', id, code: 'replacement-underpriced' }
      }
      this.#remove(rival)
    } else if (queue && queue.entries.size >= this.#bounds.maxPerSender) {
      return { kind: 'refused', id, code: 'sender-limit' }
    }
    this.#insert(entry)
    const evicted = this.#evict()
    if (evicted.some(other => other === entry || other.isKept)) {
      // What was evicted is put back: a refusal changes nothing.
      if (this.has(id)) this.#remove(entry)
      for (const other of rival ? [rival, ...evicted] : evicted) if (other !== entry) this.#insert(other)
      return { kind: 'refused', id, code: 'pool-full' }
    }
    return { kind: 'added', id, ...(rival && { replaced: rival.id }), evicted: evicted.map(one => one.id) }
  }

  #insert(entry: Entry): void {
    const { id, sender, nonce } = entry
    let queue = this.#queues.get(sender)
    if (!queue) {
      queue = { address: entry.signed.message.sender, entries: new Map(), highest: nonce }
      this.#queues.set(sender, queue)
    }
    queue.entries.set(nonce, entry)
    queue.highest = Math.max(queue.highest, nonce)
    this.#byId.set(id, entry)
    this.#count(entry, 1)
    if (queue.highest === nonce) this.#pushTail(entry)
  }

  #count({ bytes, isKept }: Entry, sign: 1 | -1): void {
    this.#bytes += sign * bytes
    if (!isKept) return
    this.#kept.count += sign
    this.#kept.bytes += sign * bytes
  }

  #remove(entry: Entry): void {
    const { id, sender, nonce } = entry
    const queue = this.#queues.get(sender)!
    queue.entries.delete(nonce)
    this.#byId.delete(id)
    this.#count(entry, -1)
    if (queue.entries.size === 0) {
      this.#queues.delete(sender)
    } else if (nonce === queue.highest) {
      while (!queue.entries.has(queue.highest)) queue.highest--
      this.#pushTail(queue.entries.get(queue.highest)!)
    }
  }

  #isTail(entry: Entry): boolean {
    return this.#byId.get(entry.id) === entry && this.#queues.get(entry.sender)!.highest === entry.nonce
  }

  #pushTail(entry: Entry): void {
    this.#tails.push(entry)
    // Outdated entries pile up while nothing is evicted: start over with the senders' present tails.
    if (this.#tails.length <= 2 * this.#byId.size + 64) return
    const tails = [...this.#queues.values()].map(({ entries, highest }) => entries.get(highest)!)
    this.#tails = new TinyQueue(tails, evictedFirst)
  }

  /** Drops the cheapest last entries of senders until the bounds hold: what is left can still be included. */
  #evict(): Entry[] {
    const evicted: Entry[] = []
    while (this.#byId.size > this.#bounds.maxCount || this.#bytes > this.#bounds.maxBytes) {
      const entry = this.#tails.pop()
      if (!entry) break
      if (!this.#isTail(entry)) continue
      this.#remove(entry)
      evicted.push(entry)
    }
    return evicted
  }

  /**
   * What a block on the head can hold: nonce order per sender, at most `maxBytes`. Across senders the highest fee comes
   * first, or, with a `lot` above 0 and up to 1 for each of them, a weighted draw: a sender that pays twice as much is first
   * twice as often (Efraimidis and Spirakis, "Weighted random sampling with a reservoir", 2006).
   */
  *select(view: AccountReader, maxBytes: number, lot?: (sender: Uint8Array) => number): Generator<SignedTransaction> {
    const waits = new Map<Address, number>()
    const place = ({ sender, fee }: Entry): number => waits.get(sender)! / (fee + 1)
    const first = lot ? (a: Entry, b: Entry): number => place(a) - place(b) : dearer
    const balances = new Map<Address, number>()
    const ready: Entry[] = []
    for (const [sender, { address, entries }] of this.#queues) {
      const { nonce, balance } = view(address)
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
      const balance = balances.get(entry.sender)! - message.amount - message.fee
      // What does not fit or cannot be paid keeps the sender's later ones out too.
      if (balance < 0 || bytes + entry.bytes > maxBytes) continue
      bytes += entry.bytes
      balances.set(entry.sender, balance)
      yield entry.signed
      const next = this.#queues.get(entry.sender)?.entries.get(entry.nonce + 1)
      if (next) heap.push(next)
    }
  }

  /** Call it regularly. Once clients are refused, what no block can include may be evicted: it would hold its room for ever. */
  releaseStuck(view: AccountReader): void {
    if (this.canKeepMore) return
    const includable = new Set(this.select(view, Number.POSITIVE_INFINITY))
    for (const entry of [...this.#byId.values()])
      if (entry.isKept && !includable.has(entry.signed)) this.#mark(entry, false)
  }

  #mark(entry: Entry, isKept: boolean): void {
    this.#remove(entry)
    this.#insert({ ...entry, isKept })
  }

  /** The head jumped over blocks: takes out the transactions whose nonces those used. */
  dropExecuted(view: AccountReader): void {
    for (const sender of this.#queues.keys()) this.#dropStale(sender, view)
  }

  /**
   * The head moved. Takes out what was applied or became stale, takes back what was reverted and can still be included.
   * Balances are not checked: what pays for a returned transaction may itself have been reverted.
   */
  reorg(
    reverted: readonly SignedTransaction[],
    applied: readonly SignedTransaction[],
    view: AccountReader,
  ): { readonly returned: readonly Hash[]; readonly dropped: readonly Hash[] } {
    if (this.count > 0) {
      for (const sender of new Set(applied.map(({ message }) => toHex(message.sender)))) this.#dropStale(sender, view)
    }
    if (reverted.length === 0) return { returned: [], dropped: [] }
    const included = new Set(applied.map(signed => transactionId(signed, this.#domain)))
    const returned: Hash[] = []
    const dropped: Hash[] = []
    for (const signed of reverted) {
      const entry = this.#entryOf(signed, true)
      if (included.has(entry.id)) continue
      // Gossip may have brought it back before the reorg did, and then it was not kept.
      if (this.has(entry.id)) this.#mark(this.#byId.get(entry.id)!, true)
      else if (entry.nonce >= view(signed.message.sender).nonce) this.#place(entry)
      ;(this.has(entry.id) ? returned : dropped).push(entry.id)
    }
    return { returned, dropped }
  }

  #dropStale(sender: Address, view: AccountReader): void {
    const queue = this.#queues.get(sender)
    if (!queue) return
    const { nonce } = view(queue.address)
    for (const entry of queue.entries.values()) if (entry.nonce < nonce) this.#remove(entry)
  }
}
