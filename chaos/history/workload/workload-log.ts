// An index of the operations and of the results of blocks, on all branches. It grows with the record, and reads each
// entry once. All hashes and ids in its own fields and keys are in the form of `hashKey`. An *operation* is a request
// of the workload: a send, a read, or a *lookup* of a transaction by its id. A *reading* is one node's answer with the
// results of a block's transactions.

import { hashKey } from '../../../api/values/hash.ts'
import type { BlockReading, BlockResults, OperationOf } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import type { RunRecord } from '../../journal/record.ts'

/** A block with the results from the first reading that had any. */
export interface ReadBlock extends Readonly<BlockResults> {
  /** That reading and all later ones of the block, in order. */
  readonly readings: [BlockReading, ...BlockReading[]]
}

export interface RecordedExecution {
  readonly block: ReadBlock
  readonly result: BlockResults['transactions'][number]
}

/** All that is known about the transaction with one id. */
export interface TransactionFacts {
  /** The operations that sent it. The list is empty for a transaction that somebody else sent. */
  sends: readonly OperationOf<'send'>[]
  /** Its executions on all branches, including failed ones. */
  executions: readonly RecordedExecution[]
  /** The last lookup at each node that found it in no block. */
  absences?: Map<string, OperationOf<'lookup'>>
  /** The lookups that have found it nowhere, since a node last showed it in a mempool. */
  denials?: OperationOf<'lookup'>[]
}

/** Returns the first operation that sent a transaction of `WorkloadLog.sent`, and throws for one that nobody sent. */
export const firstSendOf = ({ sends }: TransactionFacts): OperationOf<'send'> =>
  required(sends[0], 'the first send of a transaction')

const NONE: readonly never[] = []

/** Appends the item and returns the list. Most lists have one item, and `push` would reserve room for 17. */
function appended<T>(list: readonly T[], item: T): readonly T[] {
  if (list === NONE) return [item]
  ;(list as T[]).push(item)
  return list
}

export class WorkloadLog {
  readonly blocks = new Map<string, ReadBlock>()
  readonly transactions = new Map<string, TransactionFacts>()
  /**
   * The transactions that a workload sent, in the order of their first answers. A send without an id counts as a
   * transaction too.
   */
  readonly sent: TransactionFacts[] = []
  /** The transactions that conflict with each other, by what they all spend. */
  readonly conflicts = new Map<string, Set<TransactionFacts>>()
  /** The nodes at which a lookup has found a transaction in the mempool. */
  readonly nodesShowingPools = new Set<string>()
  readonly #firstSpenders = new Map<string, TransactionFacts>()
  /** How many operations and readings have been read. */
  readonly #read = { operations: 0, readings: 0 }

  /** Reads what is new at the ends of the two lists. */
  extend({ operations = [], blockReadings = [] }: Pick<RunRecord, 'operations' | 'blockReadings'>): this {
    for (const operation of operations.slice(this.#read.operations)) {
      if (operation.kind === 'lookup') this.#addLookup(operation)
      if (operation.kind !== 'send') continue
      const facts = operation.id === undefined ? blank() : this.#factsOf(operation.id)
      if (facts.sends === NONE) this.sent.push(facts)
      facts.sends = appended(facts.sends, operation)
      this.#addSpender(facts, operation.spends)
    }
    for (const reading of blockReadings.slice(this.#read.readings)) this.#addReading(reading)
    this.#read.operations = operations.length
    this.#read.readings = blockReadings.length
    return this
  }

  /** Returns what is known of an id in any spelling. */
  find(id: string): TransactionFacts | undefined {
    return this.transactions.get(hashKey(id))
  }

  /** Like `find`, for the id of a transaction in a block that was read. It throws for an unknown id. */
  get(id: string): TransactionFacts {
    return required(this.find(id), 'transaction', id)
  }

  #factsOf(id: string): TransactionFacts {
    return this.transactions.getOrInsertComputed(hashKey(id), blank)
  }

  /**
   * Notes what a transaction spends, such as a nonce or a coin. A second spender of the same thing makes a conflict.
   */
  #addSpender(facts: TransactionFacts, spends: string | undefined): void {
    if (spends === undefined) return
    const first = this.#firstSpenders.getOrInsert(spends, facts)
    if (first !== facts) this.conflicts.getOrInsert(spends, new Set([first])).add(facts)
  }

  /** Notes a lookup that found the transaction in a mempool or nowhere. Other lookups are ignored. */
  #addLookup(lookup: OperationOf<'lookup'>): void {
    const { outcome, found, node, id } = lookup
    if (outcome !== 'ok' || (found !== 'pool' && found !== 'nowhere')) return
    if (found === 'pool') this.nodesShowingPools.add(node)
    const facts = this.#factsOf(id)
    facts.absences = (facts.absences ?? new Map()).set(node, lookup)
    if (found === 'pool' || !facts.denials) facts.denials = []
    if (found === 'nowhere') facts.denials.push(lookup)
  }

  /** Adds a reading to its block. The first reading with results creates the block and the executions in it. */
  #addReading(reading: BlockReading): void {
    const { height, transactions } = reading
    const hash = hashKey(reading.hash)
    const known = this.blocks.get(hash)
    known?.readings.push(reading)
    if (known || !transactions) return
    const block: ReadBlock = { hash, parent: hashKey(reading.parent), height, transactions, readings: [reading] }
    this.blocks.set(hash, block)
    for (const result of transactions) {
      const facts = this.#factsOf(result.id)
      facts.executions = appended(facts.executions, { block, result })
      if (result.spends !== facts.sends[0]?.spends) this.#addSpender(facts, result.spends)
    }
  }
}

const blank = (): TransactionFacts => ({ sends: NONE, executions: NONE })
