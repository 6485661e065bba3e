// Counts the bytes that wait in one direction of a connection, for each link rule that holds or delays them. Rules
// begin, change and end while bytes wait. Each rule counts a byte only once, and only if the rule itself acts on it.
// Bytes are *held* under a rule that drops everything, because a TCP stream cannot lose them. Bytes that pass in spite
// of such a rule have *leaked*.
import { dropsEverything, isOpen, type Link } from '../../api/control/link.ts'

/** What was done to the bytes of one link, over all its connections. */
export interface ByteCounts {
  heldBytes: number
  delayedBytes: number
  leakedBytes: number
}
export const noBytes = (): ByteCounts => ({ heldBytes: 0, delayedBytes: 0, leakedBytes: 0 })

/** What a link rule does to the bytes of a link, and how many bytes it has affected. */
export interface Influence {
  readonly does: CountedBytes | 'nothing'
  /** This object stays the same for as long as the rule names the peer. */
  readonly counts: ByteCounts
}
type CountedBytes = 'heldBytes' | 'delayedBytes'

export const actionOf = (link: Link): Influence['does'] =>
  dropsEverything(link) ? 'heldBytes' : isOpen(link) ? 'nothing' : 'delayedBytes'

export class ByteCounter {
  readonly #totals: ByteCounts
  /** The number of bytes that have ever waited, including those that wait now. */
  #last = 0
  /**
   * The position up to which each rule has counted. One number is enough, because bytes leave in order, and a rule acts
   * on all that wait.
   */
  readonly #counted = new WeakMap<ByteCounts, Record<CountedBytes, number>>()

  /** `totals` count each byte once, however many link rules act on it. */
  constructor(totals: ByteCounts) {
    this.#totals = totals
  }

  /** Counts `arrived` further bytes; `waiting` is how many wait now, under these influences. */
  count(influences: readonly Influence[], arrived: number, waiting: number): void {
    this.#last += arrived
    // Held bytes do not also count as delayed. Their delay begins when no rule holds them any more.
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
