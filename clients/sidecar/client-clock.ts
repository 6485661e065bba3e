// Collects the evidence that a clock fault has reached the client: the times in the answers of its API, and the
// tracer's report.

import { aheadMsAt, type TimeJumps } from '../../api/control/time-jumps.ts'
import type { TimestampCounts } from '../../api/observing/observation.ts'
import { type ClientTime, clockShown } from '../observer/client-times.ts'

/** The interval is not a whole second, because an answer in seconds shows a small skew only at some moments. */
const ASK_EVERY_MS = 370
/** A time that is read this soon after a change is ignored, because it may have been written before the change. */
const CHANGE_MS = 100

interface ClockSources {
  /** Requests the time from the client's API. */
  readonly askTime: () => Promise<ClientTime | undefined> | undefined
  readonly hasSkewedAll: () => Promise<boolean>
  /** Returns the jumps of the chain time, from which a skew counts. */
  readonly jumps: () => TimeJumps
}

interface Skew {
  readonly offsetMs: number
  readonly since: number
  readonly counts: { skewed: number; unskewed: number; patched?: boolean }
}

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

  /** Takes the offset that the client's processes have got, or undefined if there is no clock fault. */
  setOffset(offsetMs: number | undefined): void {
    if (offsetMs === this.#skew?.offsetMs) return
    clearInterval(this.#timer)
    const counts = { skewed: 0, unskewed: 0 }
    const skew = offsetMs === undefined ? undefined : { offsetMs, since: Date.now(), counts }
    this.#skew = skew
    if (skew) this.#timer = setInterval(() => this.#poll(skew), ASK_EVERY_MS).unref()
  }

  async #poll({ offsetMs, since, counts }: Skew): Promise<void> {
    const time = await this.#sources.askTime()?.catch(() => undefined)
    const shown =
      time &&
      time.from >= since + CHANGE_MS &&
      clockShown({ ...time, time: time.time - aheadMsAt(this.#sources.jumps(), time.from) }, offsetMs)
    if (shown) counts[shown]++
    counts.patched = await this.#sources.hasSkewedAll()
  }
}
