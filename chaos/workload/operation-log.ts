// Writes the operations and block readings of a workload to the journal, and keeps it small enough to be judged.
//
// An *operation* is one request with its outcome, such as a sent transaction or a read. A *block reading* is the answer
// of a node about what a block has executed. The *bulk* transactions are those of a heavy load, which are left
// *unchecked*, and so out of the journal, once it has too many.

import { hashKey } from '../../api/values/hash.ts'
import type { BlockReading, BlockResults, Operation } from '../../api/workload/operations.ts'
import type { SentTransaction } from '../../api/workload/wallet.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { JournalEntry } from '../journal/entries.ts'
import { MAX_CHECKED_TRANSACTIONS } from '../model/load.ts'

/**
 * The journal takes at most this many operations, events, readings, executions and commitments together. Each takes
 * about 300 bytes.
 */
const MAX_ITEMS = 1_200_000
/**
 * This many of the items may come from queries. A quarter is available from the start, and the rest is spread over the
 * run. The end of the run may exceed the limit.
 */
const MAX_QUERY_ITEMS = 400_000
const MAX_UNCHECKED_IDS = 200_000

export class OperationLog {
  /**
   * Counts the transactions that were sent and not recorded. From the first one on, the state can no longer be
   * replayed.
   */
  unchecked = 0
  /** This share of the run's longest time has passed. */
  progress = 0
  readonly #append: (entry: JournalEntry) => void
  readonly #uncheckedIds = new Set<string>()
  readonly #items = { sends: 0, queries: 0, results: 0 }
  #unwritten: Operation[] = []

  constructor(append: (entry: JournalEntry) => void) {
    this.#append = append
  }

  get isFull(): boolean {
    return this.#items.sends + this.#items.queries + this.#items.results >= MAX_ITEMS
  }

  /** True if the queries have not used up their room for this part of the run. */
  get takesQueries(): boolean {
    return this.#items.queries < this.#allowedQueries
  }

  /** True if the queries have used less than half of their room. Only then are written keys read back in bulk. */
  get hasSpareRoom(): boolean {
    return this.#items.queries < this.#allowedQueries / 2
  }

  get #allowedQueries(): number {
    return (MAX_QUERY_ITEMS * (1 + 3 * Math.min(1, this.progress))) / 4
  }

  /** Queues sent transactions for the journal. Bulk transactions beyond the limit are only counted as unchecked. */
  sent(all: readonly SentTransaction[], place: Pick<Operation, 'node' | 'start' | 'end'>, isBulk: boolean): void {
    if (isBulk && this.#items.sends >= MAX_CHECKED_TRANSACTIONS) {
      this.unchecked += all.length
      for (const { id } of all) if (id !== undefined) this.#uncheckedIds.add(hashKey(id))
      dropOldest(this.#uncheckedIds, MAX_UNCHECKED_IDS)
      return
    }
    this.#items.sends += all.length
    for (const { next: _next, ...sent } of all) this.#unwritten.push({ ...sent, ...place })
  }

  /** Queues a query with its answer. Reads of state and events are dropped once any transaction is unchecked. */
  asked(operation: Operation): void {
    if (this.isFull || (this.unchecked > 0 && (operation.kind === 'read' || operation.kind === 'events'))) return
    this.#items.queries += 1 + (operation.kind === 'events' ? (operation.events?.length ?? 0) : 0)
    this.#unwritten.push(operation)
  }

  /** Returns the executions of a block without those of unchecked transactions. */
  checkedOf({ transactions }: BlockResults): BlockResults['transactions'] {
    return this.unchecked === 0 ? transactions : transactions.filter(({ id }) => !this.#uncheckedIds.has(hashKey(id)))
  }

  /** Writes a block reading to the journal, if it has room. */
  read(reading: BlockReading): void {
    if (this.isFull) return
    const size = 1 + (reading.transactions?.length ?? 0) + Object.keys(reading.commitments?.computed ?? {}).length
    this.#items[reading.transactions ? 'results' : 'queries'] += size
    // The sends are written first, because they explain the block and a journal can stop anywhere.
    if (reading.transactions?.length) this.flush()
    this.#append({ kind: 'block-reading', reading })
  }

  /** Writes the queued operations to the journal. */
  flush(): void {
    if (this.#unwritten.length > 0) this.#append({ kind: 'operations', operations: this.#unwritten })
    this.#unwritten = []
  }
}
