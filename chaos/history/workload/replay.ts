// Replays the blocks: computes the value of each key after each block of each branch, from the effects of the
// transactions (ADR 13). The judge compares the nodes' reads with these values. A *key* names one value of the chain's
// state, such as a balance.

import type { StateChange } from '../../../api/workload/operations.ts'
import { required } from '../../../foundation/required.ts'
import { blockTreeOf, buildsOn, indexAtHeight, type TreeBlock } from '../chain/block-tree.ts'
import type { RunHistory } from '../history.ts'
import { oncePerHistory } from '../once.ts'
import { workloadOf } from './workload.ts'
import type { RecordedExecution } from './workload-log.ts'

type Result = RecordedExecution['result']

/**
 * The value to which later additions apply. It is unknown at the beginning, after a block that was not read, and after
 * a transaction whose effect is unknown. Only reads can then reveal it.
 */
export interface BaseValue {
  readonly value?: string | null
}

/** The value of a key is `base` plus `added`. So two states with the same unknown base can still be compared. */
export interface KeyState {
  readonly base: BaseValue
  readonly added: bigint
  /** The id of the transaction that last changed the key. */
  readonly by?: string
}

/** A part of the block tree in which all effects are known. It maps each key to the state with which it began. */
type Stretch = Map<string, KeyState>

/** The state of a key after a block that changed it. */
interface Version extends KeyState {
  readonly block: TreeBlock
  readonly height: number
  readonly stretch: Stretch
}

/** Returns a value as a whole number, or undefined if it is not one. A key that does not exist counts as 0. */
export const amountIn = (value: string | null): bigint | undefined =>
  value === null || /^(-?\d+|0x[\da-f]+)$/i.test(value) ? BigInt(value ?? 0) : undefined

/** Returns what these changes add to each key. */
export function sumByKey(changes: readonly StateChange[]): Map<string, bigint> {
  const sums = new Map<string, bigint>()
  for (const change of changes)
    if ('add' in change) sums.set(change.key, (sums.get(change.key) ?? 0n) + BigInt(change.add))
  return sums
}

/**
 * Returns the transactions that a lookup has reported as failed. A block that lists only ids does not show failures.
 */
const calledFailed = oncePerHistory(history => {
  const { operations = [] } = history.record
  const lookups = operations.filter(it => it.kind === 'lookup').filter(({ succeeded }) => succeeded === false)
  return new Set(lookups.map(({ id }) => workloadOf(history).log.find(id)))
})

/**
 * Returns the effects that the sender of a transaction declared, or undefined if they may not hold for this execution.
 */
export function declaredEffects(history: RunHistory, block: TreeBlock, result: Result): Partial<Result> | undefined {
  const transaction = workloadOf(history).log.get(result.id)
  const { sends, executions } = transaction
  const send = sends.find(({ changes, events }) => changes || events)
  // A failed transaction that only sets keys has changed nothing. Any other may have paid a fee, so its effects are
  // unknown.
  if (result.failure !== undefined) return send?.changes?.every(it => 'set' in it) ? { changes: [] } : undefined
  const isEarlier = (other: RecordedExecution): boolean => {
    if (other.result === result || other.result.failure !== undefined) return false
    const executedIn = blockTreeOf(history).find(other.block.hash)
    return !executedIn || buildsOn(block, executedIn)
  }
  // The effects are also unknown if a lookup reported a failure, or if the transaction may have succeeded earlier on
  // this branch, because a chain may skip a repetition silently.
  return executions.some(isEarlier) || calledFailed(history).has(transaction) ? undefined : send
}

export class StateReplay {
  /** The keys to which a transaction has added. */
  readonly amounts = new Set<string>()
  readonly #tree: ReturnType<typeof blockTreeOf>
  readonly #hidesFees: boolean
  /** The state of each key after the blocks that changed it, lowest first. */
  readonly #versions = new Map<string, Version[]>()
  readonly #stretches = new Map<TreeBlock | undefined, Stretch>()
  /** The blocks in which a stretch begins, lowest first. */
  readonly #breaks: TreeBlock[] = []

  /** Replays all blocks for these keys. */
  constructor(history: RunHistory, keys: Iterable<string>) {
    this.#tree = blockTreeOf(history)
    this.#hidesFees = history.record.testnet.receiptsShowFees === false
    for (const key of keys) this.#versions.set(key, [])
    for (const block of this.#tree.blocks) {
      const before = this.#stretches.get(block.parent)
      // A block continues the stretch of its parent. An unread block, or a transaction with unknown effects, may have
      // changed any key, and so begins a new stretch.
      this.#stretches.set(block, (block.results && before) ?? new Map())
      for (const result of block.results?.transactions ?? []) {
        const shown = result.changes
        const declared = declaredEffects(history, block, result)?.changes
        if (!shown && !declared) this.#stretches.set(block, new Map())
        for (const change of shown ?? []) this.#applyChange(block, change, result.id)
        // The block's results show only the keys that the wallet knows. For other keys, the declared effects count.
        for (const change of declared ?? [])
          if (!shown?.some(({ key }) => key === change.key)) this.#applyChange(block, change, result.id)
      }
      if (this.#stretches.get(block) !== before) this.#breaks.push(block)
    }
  }

  /** Returns the state of a key after a block. */
  stateAt(key: string, block: TreeBlock): KeyState {
    const versions = this.#versionsOf(key)
    const stretch = this.#stretchOf(block)
    // The newest version on the block's own branch counts, unless an unknown effect has come since.
    for (let index = indexAtHeight(versions, block.height); index >= 0; index--) {
      const version = required(versions[index], 'a version of key', key)
      if (!buildsOn(block, version.block)) continue
      if (version.stretch === stretch) return version
      break
    }
    return stretch.getOrInsertComputed(key, () => ({ base: {}, added: 0n }))
  }

  /** Yields all states that a key has from one height to another, after the blocks that count. */
  *statesBetween(key: string, low: number, high: number, counts = (_: TreeBlock) => true): Generator<KeyState> {
    for (const block of this.#tree.at(low)) if (counts(block)) yield this.stateAt(key, block)
    for (const version of within(this.#versionsOf(key), low, high)) if (counts(version.block)) yield version
    for (const block of within(this.#breaks, low, high)) if (counts(block)) yield this.stateAt(key, block)
  }

  #versionsOf(key: string): Version[] {
    return required(this.#versions.get(key), 'the replay of key', key)
  }

  #stretchOf(block: TreeBlock): Stretch {
    return required(this.#stretches.get(block), 'the stretch of the block at height', block.height)
  }

  /** Stores the state of a key after a change by the transaction `by`. Keys that are not replayed are ignored. */
  #applyChange(block: TreeBlock, change: StateChange, by: string): void {
    const versions = this.#versions.get(change.key)
    if (!versions) return
    const { base, added } =
      'add' in change
        ? this.#stateAfterAdding(block, change)
        : { base: 'set' in change ? { value: change.set } : {}, added: 0n }
    // Only the last state in a block is kept, because no node may show one from the middle of a block.
    if (versions.at(-1)?.block === block) versions.pop()
    versions.push({ base, added, by, block, height: block.height, stretch: this.#stretchOf(block) })
  }

  /**
   * Returns the state of a key after an addition. The state becomes unknown if the old value is not a number, or if the
   * key may have paid a fee that the receipt does not show.
   */
  #stateAfterAdding(block: TreeBlock, { key, add }: { key: string; add: string }): KeyState {
    const { base, added } = this.stateAt(key, block)
    this.amounts.add(key)
    const isUnknown = (this.#hidesFees && BigInt(add) <= 0n) || (base.value && amountIn(base.value) === undefined)
    return isUnknown ? { base: {}, added: 0n } : { base, added: added + BigInt(add) }
  }
}

/** Yields the entries above one height and up to another. */
function* within<T extends { readonly height: number }>(all: readonly T[], low: number, high: number): Generator<T> {
  for (let index = indexAtHeight(all, low) + 1; index < all.length; index++) {
    const entry = required(all[index], 'entry', index)
    if (entry.height <= high) yield entry
    else return
  }
}
