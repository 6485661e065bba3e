// Estimates how far this node's clock is off from the only other clocks it sees: the timestamps of the
// producers' blocks.
import { dropOldest } from '../../foundation/bounded-map.ts'
import { median } from '../../foundation/math/statistics.ts'

/** The latest block of at most this many producers is remembered. */
export const MAX_CLOCKS = 256
/** Older blocks are ignored: clocks may have changed. */
export const CLOCK_MEMORY_MS = 120_000

export class ClockOffset {
  /** Holds for each producer our clock at receipt minus the block's timestamp, and when that was. */
  readonly #latest = new Map<string, { readonly offsetMs: number; readonly at: number }>()

  /**
   * Notes a block that gossip has brought. A fetched block must not be passed, because its age would count as an
   * offset. `now` is monotonic.
   */
  saw(producer: string, offsetMs: number, now: number): void {
    this.#latest.delete(producer)
    this.#latest.set(producer, { offsetMs, at: now })
    dropOldest(this.#latest, MAX_CLOCKS)
  }

  /**
   * Returns the own clock minus the others' in milliseconds, or undefined without recent blocks. It is the median, so
   * that one wrong clock among three producers does not count. Blocks take time to arrive, so the true offset is a
   * little lower.
   */
  estimate(now: number): number | undefined {
    for (const [producer, { at }] of this.#latest) if (now - at > CLOCK_MEMORY_MS) this.#latest.delete(producer)
    return median([...this.#latest.values()].map(({ offsetMs }) => offsetMs))
  }
}
