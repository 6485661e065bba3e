// A priority queue of events by their times. It is a heap that keeps the times in an array of their own, so that
// comparing them reads no event.
import { required } from '../foundation/required.ts'

const CHILDREN = 4

export class EventQueue<T> {
  readonly #times: number[] = []
  readonly #events: T[] = []
  readonly #isBefore: (a: T, b: T) => boolean

  /** @param isBefore Orders events of the same time. */
  constructor(isBefore: (a: T, b: T) => boolean) {
    this.#isBefore = isBefore
  }

  get first(): T | undefined {
    return this.#events[0]
  }

  /** The time of the first event, which is infinite if the queue is empty. */
  get firstAt(): number {
    return this.#times.length > 0 ? this.#timeAt(0) : Number.POSITIVE_INFINITY
  }

  push(at: number, event: T): void {
    this.#insert(this.#times.length, at, event)
  }

  pop(): T | undefined {
    const times = this.#times
    const events = this.#events
    const { first } = this
    const lastAt = times.pop()
    const last = events.pop()
    if (times.length === 0 || lastAt === undefined || last === undefined) return first
    let gap = 0
    for (let child = 1; child < times.length; child = CHILDREN * gap + 1) {
      const end = Math.min(child + CHILDREN, times.length)
      for (let other = child + 1; other < end; other++)
        if (this.#precedes(this.#timeAt(other), this.#eventAt(other), child)) child = other
      times[gap] = this.#timeAt(child)
      events[gap] = this.#eventAt(child)
      gap = child
    }
    this.#insert(gap, lastAt, last)
    return first
  }

  /** Puts an event into the empty leaf, or as far above that leaf as it belongs. */
  #insert(leaf: number, at: number, event: T): void {
    let gap = leaf
    while (gap > 0) {
      const parent = Math.floor((gap - 1) / CHILDREN)
      if (!this.#precedes(at, event, parent)) break
      this.#times[gap] = this.#timeAt(parent)
      this.#events[gap] = this.#eventAt(parent)
      gap = parent
    }
    this.#times[gap] = at
    this.#events[gap] = event
  }

  #timeAt(index: number): number {
    return required(this.#times[index], 'the time of event', index)
  }

  #eventAt(index: number): T {
    return required(this.#events[index], 'event', index)
  }

  #precedes(at: number, event: T, index: number): boolean {
    const other = this.#timeAt(index)
    return at < other || (at === other && this.#isBefore(event, this.#eventAt(index)))
  }
}
