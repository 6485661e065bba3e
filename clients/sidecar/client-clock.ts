// Collects the evidence that a clock fault has reached the client: the times in the answers of its API, and the
// tracer's report.

import { aheadMsAt, type TimeJumps } from '../../api/control/time-jumps.ts'
import type { TimestampCounts } from '../../api/observing/observation.ts'
import { type ClientTime, clockShown } from '../observer/client-times.ts'

/**
 * An API that reports whole seconds reveals a skew below a second only during part of each second. So the interval
 * does not divide a second, and the polls fall on different parts of it.
 */
const POLL_EVERY_MS = 370
/** A request that starts this soon after a change of the offset is ignored, because its answer may predate it. */
const SETTLE_MS = 100

interface ClockSources {
  /** Requests the time from the client's API. */
  readonly askTime: () => Promise<ClientTime | undefined> | undefined
  /** Resolves with whether the tracer has applied the offset to every process of the client. */
  readonly hasSkewedAll: () => Promise<boolean>
  /** Returns the testnet's time jumps. They are subtracted from the client's time before the skew is measured. */
  readonly jumps: () => TimeJumps
}

interface Skew {
  readonly offsetMs: number
  readonly since: number
  readonly counts: { skewed: number; unskewed: number; patched?: boolean }
}

/** While a clock fault is active, polls the client's time and counts the answers that show the skew and that do not. */
export class ClientClock {
  readonly #sources: ClockSources
  #skew: Skew | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(sources: ClockSources) {
    this.#sources = sources
  }

  get offsetMs(): number {
    return this.#skew?.offsetMs ?? 0
  }

  /** Returns the counts since the offset last changed, or undefined while no clock fault is in force. */
  get counts(): TimestampCounts | undefined {
    return this.#skew && { ...this.#skew.counts }
  }

  /**
   * Sets the offset that the fault gives the client, and restarts the counts if it has changed. Undefined
   * stops polling.
   */
  setOffset(offsetMs: number | undefined): void {
    if (offsetMs === this.#skew?.offsetMs) return
    clearInterval(this.#timer)
    const counts = { skewed: 0, unskewed: 0 }
    const skew = offsetMs === undefined ? undefined : { offsetMs, since: Date.now(), counts }
    this.#skew = skew
    if (skew) this.#timer = setInterval(() => this.#poll(skew), POLL_EVERY_MS).unref()
  }

  async #poll({ offsetMs, since, counts }: Skew): Promise<void> {
    const time = await this.#sources.askTime()?.catch(() => undefined)
    const shown =
      time &&
      time.from >= since + SETTLE_MS &&
      clockShown({ ...time, time: time.time - aheadMsAt(this.#sources.jumps(), time.from) }, offsetMs)
    if (shown) counts[shown]++
    counts.patched = await this.#sources.hasSkewedAll()
  }
}
