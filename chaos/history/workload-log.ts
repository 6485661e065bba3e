// An index of the operations and of the results of blocks, on all branches. It grows with the record, and reads each
// entry once. All hashes and ids in its own fields and keys are in the form of `hashKey`.

import { hashKey } from '../../api/hash.ts'
import type { BlockReading, BlockResults, OperationOf } from '../../api/operations.ts'
import type { RunRecord } from '../journal/record.ts'

/** A block with the results of its first reading. */
export interface ReadBlock extends Readonly<BlockResults> {
  /** All readings, the first one first. */
  readonly readings: BlockReading[]
}

export interface Execution {
  readonly block: ReadBlock
  readonly result: BlockResults['transactions'][number]
}

/** All that is known of one id. */
export interface TransactionFacts {
  /** Empty for a transaction of somebody else. */
  sends: readonly OperationOf<'send'>[]
  /** On all branches, failed ones too. */
  executions: readonly Execution[]
}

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
  /** The transactions that a workload sent, in the order of their first answers. A send without an id is one too. */
  readonly sent: TransactionFacts[] = []
  /** How many of each have been read. */
  readonly #read = { operations: 0, readings: 0 }

  /** Reads what is new at the ends of the two lists. */
  extend({ operations = [], blockReadings = [] }: Pick<RunRecord, 'operations' | 'blockReadings'>): this {
    for (const operation of operations.slice(this.#read.operations)) {
      if (operation.kind !== 'send') continue
      const facts = operation.id === undefined ? blank() : this.#factsOf(operation.id)
      if (facts.sends === NONE) this.sent.push(facts)
      facts.sends = appended(facts.sends, operation)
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

  #factsOf(id: string): TransactionFacts {
    return this.transactions.getOrInsertComputed(hashKey(id), blank)
  }

  #addReading(reading: BlockReading): void {
    const { height, transactions } = reading
    const hash = hashKey(reading.hash)
    const known = this.blocks.get(hash)
    known?.readings.push(reading)
    if (known || !transactions) return
    const block = { hash, parent: hashKey(reading.parent), height, transactions, readings: [reading] }
    this.blocks.set(hash, block)
    for (const result of transactions) {
      const facts = this.#factsOf(result.id)
      facts.executions = appended(facts.executions, { block, result })
    }
  }
}

const blank = (): TransactionFacts => ({ sends: NONE, executions: NONE })
