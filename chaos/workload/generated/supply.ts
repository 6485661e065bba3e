// Works out which drafts of one `transactions` fault are due. A *draft* is one transaction or query. The fault either
// has a rate at which drafts are generated, or a *written* list in which each has its time. Pure.

import type { Draft } from '../../../api/workload/generator.ts'
import type { DraftOrder } from '../../model/drafts.ts'

/** Generated transactions that are overdue by more than this are skipped, so that no burst follows a stall. */
const MAX_BACKLOG_MS = 1_000

interface WrittenOrder {
  /** Returns whether the draft with this label has yet to be sent, or to get its outcome. */
  isOpen(label: number): boolean
  readonly patienceMs: number
}

export class DraftSupply {
  readonly order: DraftOrder
  readonly #startedAt: number
  #countedAt: number
  /** The first transaction does not wait, however low the rate is. */
  #due = 1
  #taken = 0
  /** These are the written drafts of the latest time that has been taken. */
  #last = { atMs: -1, takenAt: -Infinity, labels: [] as number[] }

  constructor(order: DraftOrder, now: number) {
    this.order = order
    this.#startedAt = now
    this.#countedAt = now
  }

  /** Returns how many new transactions are due, and counts them as made. `factor` multiplies the rate. */
  takeCount(now: number, factor: number): number {
    const { source } = this.order
    if (!('rate' in source)) return 0
    const elapsedMs = Math.min(MAX_BACKLOG_MS, now - this.#countedAt)
    this.#countedAt = now
    if (factor * source.rate === 0) return 0
    this.#due += (factor * source.rate * elapsedMs) / 1_000
    const count = Math.floor(this.#due)
    this.#due -= count
    return count
  }

  /**
   * Returns the next written drafts whose time has come. None is skipped, however late it is.
   *
   * The drafts of one time wait while a draft of the time before is still open, so that they find it executed. They
   * stop waiting once they are `patienceMs` late, but still keep half of their written distance. So after a stall,
   * drafts that are written 4 s apart go out 2 s apart, and the list catches up without landing in one block.
   */
  takeWritten(now: number, most: number, { isOpen, patienceMs }: WrittenOrder): Draft[] {
    const { source } = this.order
    if (!('drafts' in source)) return []
    const due: Draft[] = []
    for (const { atMs, draft } of source.drafts.slice(this.#taken, this.#taken + most)) {
      const lateMs = now - this.#startedAt - atMs
      if (lateMs < 0) break
      if (atMs > this.#last.atMs) {
        const follows = due.length > 0 || this.#last.labels.some(isOpen)
        const isTooClose = now - this.#last.takenAt < (atMs - this.#last.atMs) / 2
        if (follows && (lateMs < patienceMs || isTooClose)) break
        this.#last = { atMs, takenAt: now, labels: [] }
      }
      this.#last.labels.push(draft.label)
      due.push(draft)
    }
    this.#taken += due.length
    return due
  }
}
