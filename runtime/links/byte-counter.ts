// Counts the bytes that wait in one direction of a connection, for each link row that holds or delays them. Rows begin,
// change and end while bytes wait: a row counts each byte once, and none that only another row acts on.
import { dropsEverything, isOpen, type Link } from '../../api/control/link.ts'

/** What was done to the bytes of one link, over all its connections. */
export interface ByteCounts {
  heldBytes: number
  delayedBytes: number
  leakedBytes: number
}
export const noBytes = (): ByteCounts => ({ heldBytes: 0, delayedBytes: 0, leakedBytes: 0 })

/** What a row does to the bytes of a link, and how many it has done it to. */
export interface Influence {
  readonly does: CountedBytes | 'nothing'
  /** The same object as long as the row names the peer. */
  readonly counts: ByteCounts
}
type CountedBytes = 'heldBytes' | 'delayedBytes'

export const actionOf = (link: Link): Influence['does'] =>
  dropsEverything(link) ? 'heldBytes' : isOpen(link) ? 'nothing' : 'delayedBytes'

export class ByteCounter {
  readonly #totals: ByteCounts
  /** Bytes that have waited so far, those that wait now included. */
  #last = 0
  /** Up to which byte each row has counted. That is enough: bytes leave in order, and a row acts on all that wait. */
  readonly #counted = new WeakMap<ByteCounts, Record<CountedBytes, number>>()

  /** `totals` count each byte once, however many rows act on it. */
  constructor(totals: ByteCounts) {
    this.#totals = totals
  }

  /** Counts `arrived` further bytes; `waiting` is how many wait now, under these influences. */
  count(influences: readonly Influence[], arrived: number, waiting: number): void {
    this.#last += arrived
    // Held bytes are not delayed as well: their delay begins when no row holds them any more.
    const counter = influences.some(({ does }) => does === 'heldBytes') ? 'heldBytes' : 'delayedBytes'
    const acting = influences.filter(({ does }) => does === counter)
    if (acting.length === 0) return
    for (const counts of [this.#totals, ...acting.map(influence => influence.counts)]) {
      const counted = this.#counted.get(counts) ?? { heldBytes: 0, delayedBytes: 0 }
      this.#counted.set(counts, counted)
      counts[counter] += this.#last - Math.max(this.#last - waiting, counted[counter])
      counted[counter] = this.#last
    }
  }
}
