// Collects the writes that were sent to each key of the chain's state, for the finding `reads`. They explain reads that
// the recorded blocks do not, and can prove that a read is stale. An *amount* is a key to which transactions add, such
// as a balance. The *settled height* is the one up to which no unseen fork can have changed the chain.

import type { OperationOf, StateChange } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import type { RunHistory } from '../../history/history.ts'
import { lastIndexUpTo } from '../../history/spans.ts'
import { sumByKey } from '../../history/workload/replay.ts'
import { workloadOf } from '../../history/workload/workload.ts'
import type { TransactionFacts } from '../../history/workload/workload-log.ts'

type Send = OperationOf<'send'>

/** When a write was first sent, and the highest block that may have executed it. */
export interface Write {
  readonly sentAt: number
  readonly height: number
}

/** What one transaction can do to an amount. */
interface Movement extends Write {
  /** The largest amount that it declares or has moved, without its sign. */
  readonly size: bigint
  /** The highest fee that the key may pay for it: 0 for a recipient, and undefined if nothing limits it. */
  readonly feeLimit: bigint | undefined
}

export const magnitude = (amount: bigint): bigint => (amount < 0n ? -amount : amount)
const larger = (a: bigint, b: bigint): bigint => (a > b ? a : b)

/** All writes to one key. */
export class KeyWrites {
  /** The writes of each value. */
  readonly values = new Map<string | null, Write>()
  /** Empty unless the key is an amount. */
  readonly movements: Movement[] = []
  /**
   * The writes that were acknowledged as executed, in the order of their ends. Each has a greater height than the
   * previous one.
   */
  readonly acknowledged: Send[] = []
  /** When each value was first sent without an id, so that no block can show it. Undefined stands for any value. */
  readonly untraced = new Map<string | null | undefined, number>()
  /** Whether a node has refused a write that no block has. */
  #hasRefusedWrite = false

  /** The heights of `values`, the lowest first. They are listed on demand, when all writes are known. */
  #heights: number[] | undefined

  /**
   * Tells whether the recorded writes gave the key this value at some height from `low` to `high`. Before its first
   * write, a key has the value null.
   */
  wasLastWritten(value: string | null, low: number, high: number): boolean {
    if (this.movements.length > 0) return false
    if (this.values.size === 0) return value === null && this.#hasRefusedWrite
    this.#heights ??= Array.from(this.values.values(), ({ height }) => height).sort((a, b) => a - b)
    // This is the height of the write that was in force at `low`. The value must be from that write or a later one.
    const heightAtLow = this.#heights[lastIndexUpTo(this.#heights, height => height, low)]
    const writtenAt = this.values.get(value)?.height ?? Infinity
    if (writtenAt <= high && writtenAt >= (heightAtLow ?? 0)) return true
    // Null is right if the first write came after `low`. That is certain only if the heights of all writes are known,
    // because any other write may be in an unread block.
    return (
      value === null &&
      heightAtLow === undefined &&
      required(this.#heights.at(-1), 'the height of the last write') < Infinity
    )
  }

  /** Tells whether a write without an id may have given the key this value by then. */
  mayBeUntraced(value: string | null, at: number): boolean {
    const isAmount = this.movements.length > 0
    const candidates = [value, undefined, ...(isAmount ? this.untraced.keys() : [])]
    return candidates.some(candidate => {
      const sentAt = this.untraced.get(candidate)
      return sentAt !== undefined && sentAt <= at
    })
  }

  /** Tells whether a transaction that was sent by this time moved the amount above the settled height. */
  isUnsettled(at: number, settledHeight: number): boolean {
    // A transaction that is in no block, such as the loser of a conflict, has the height Infinity. It is left out,
    // because it would keep the balance in doubt for ever.
    return this.movements.some(({ sentAt, height }) => sentAt <= at && height > settledHeight && height < Infinity)
  }

  /**
   * Returns by how much a block that nobody saw can have raised and lowered the amount. Such a block may contain or
   * lack each transaction that was sent by this time and is not settled at this height. `down` is undefined if a fee
   * has no limit.
   */
  reachOf(at: number, settledHeight: number): { up: bigint; down: bigint | undefined } {
    // A rollup charges fees beyond the signed limit. To allow for them, each payment may also cost as much as the
    // largest payment of this key.
    const largest = this.movements.map(({ size, feeLimit }) => (feeLimit === 0n ? 0n : size)).reduce(larger, 0n)
    let up = 0n
    let down: bigint | undefined = 0n
    for (const { sentAt, height, size, feeLimit } of this.movements) {
      if (sentAt > at || height <= settledHeight) continue
      up += size
      if (down === undefined || feeLimit === undefined) down = undefined
      else down += size + (feeLimit === 0n ? 0n : feeLimit + largest)
    }
    return { up, down }
  }

  /** Returns the highest write that was acknowledged as executed before a time. */
  acknowledgedBefore(at: number): Send | undefined {
    return this.acknowledged[lastIndexUpTo(this.acknowledged, ({ end }) => end, at - 1)]
  }

  /** Notes a write that the nodes refused, and that no block has. */
  refuse(change: StateChange): void {
    this.#hasRefusedWrite ||= 'set' in change
  }

  /** Notes a write that was sent or executed. `height` is that of its block, or Infinity if that is not known. */
  add(change: StateChange, height: number, send: Send | undefined): void {
    const sentAt = send?.start ?? -Infinity
    const value = 'set' in change ? change.set : undefined
    if (send && send.id === undefined) this.untraced.set(value, Math.min(sentAt, this.untraced.get(value) ?? sentAt))
    if (value === undefined) return
    const other = this.values.get(value) ?? { sentAt, height }
    this.values.set(value, { sentAt: Math.min(sentAt, other.sentAt), height: Math.max(height, other.height) })
  }
}

/** Returns the writes to each of these keys. */
export function writesByKey(history: RunHistory, keys: ReadonlySet<string>): ReadonlyMap<string, KeyWrites> {
  const { log, keptExecutions } = workloadOf(history)
  const byKey = new Map(keys.values().map(key => [key, new KeyWrites()]))
  const acknowledged: [Send, readonly StateChange[]][] = []
  for (const transaction of [...log.sent, ...log.transactions.values().filter(({ sends }) => sends.length === 0)]) {
    const { sends, executions } = transaction
    const send = sends.find(({ outcome }) => outcome !== 'failed')
    if (!send && executions.length === 0) {
      for (const change of sends[0]?.changes ?? []) byKey.get(change.key)?.refuse(change)
      continue
    }
    const kept = keptExecutions(transaction).at(-1)
    const height = kept?.block.height ?? (sends.length === 1 ? send?.height : undefined) ?? Infinity
    const changes = send?.changes ?? executions.flatMap(({ result }) => result.changes ?? [])
    for (const change of changes) byKey.get(change.key)?.add(change, height, send)
    for (const [key, amounts] of amountsByKey(transaction, keys)) {
      // A key that the transaction does not raise is its sender's, and so also pays the fee.
      const isPayer = amounts.some(amount => amount <= 0n)
      const signedFee = isPayer && send?.cost !== undefined ? BigInt(send.cost) : undefined
      const feeLimit = isPayer ? signedFee : 0n
      const size = amounts.map(magnitude).reduce(larger)
      byKey.get(key)?.movements.push({ sentAt: send?.start ?? -Infinity, height, size, feeLimit })
    }
    const done = sends.find(({ outcome, height }) => outcome === 'ok' && height !== undefined)
    if (done && kept?.result.failure === undefined) acknowledged.push([done, changes])
  }
  for (const [send, changes] of acknowledged.sort(([a], [b]) => a.end - b.end))
    for (const { key } of changes) {
      const ofKey = byKey.get(key)?.acknowledged
      if (ofKey && required(send.height, 'the height of a write') > (ofKey.at(-1)?.height ?? -1)) ofKey.push(send)
    }
  return byKey
}

/** Returns what the transaction adds to each of these keys, by its declaration and by each of its executions. */
function amountsByKey({ sends, executions }: TransactionFacts, keys: ReadonlySet<string>): Map<string, bigint[]> {
  const byKey = new Map<string, bigint[]>()
  for (const { changes = [] } of [...sends, ...executions.map(({ result }) => result)])
    for (const [key, sum] of sumByKey(changes)) if (keys.has(key)) byKey.getOrInsert(key, []).push(sum)
  return byKey
}
