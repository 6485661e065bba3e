// The evidence that a clock fault has reached the client: its own timestamps, in its output and in the answers of its API.
import type { TimestampCounts } from '../../api/observation.ts'
import { requestText } from '../../foundation/http-request.ts'
import { workLimitMs } from '../../foundation/time-lapse.ts'
import { type ClientTime, clockShown, timeInLine, zoneOfLine } from './client-times.ts'

/** Not a whole second: an answer in seconds shows a small skew only at some moments. */
const ASK_EVERY_MS = 370
/** A time that is read so soon after a change may have been written before it. */
const CHANGE_MS = 100

export class ClientClock {
  readonly #ask: () => Promise<ClientTime | undefined> | undefined
  #skew: { readonly offsetMs: number; readonly since: number; skewed: number; unskewed: number } | undefined
  /** Of the times in its output; learned while the clock is right. */
  #zoneMs: number | undefined
  #timer: NodeJS.Timeout | undefined

  /** `ask` requests the time from the client's API. */
  constructor(ask: () => Promise<ClientTime | undefined> | undefined) {
    this.#ask = ask
  }

  get offsetMs(): number {
    return this.#skew?.offsetMs ?? 0
  }

  /** Since the offset last changed; undefined while no clock fault is in force. */
  get counts(): TimestampCounts | undefined {
    return this.#skew && { skewed: this.#skew.skewed, unskewed: this.#skew.unskewed }
  }

  /** Takes the offset that the client's processes have got; undefined without a clock fault. */
  setOffset(offsetMs: number | undefined): void {
    if (offsetMs === this.#skew?.offsetMs) return
    this.#skew = offsetMs === undefined ? undefined : { offsetMs, since: Date.now(), skewed: 0, unskewed: 0 }
    clearInterval(this.#timer)
    const ask = async (): Promise<void> => this.#count(await this.#ask()?.catch(() => undefined))
    if (this.#skew) this.#timer = setInterval(ask, ASK_EVERY_MS).unref()
  }

  /** Takes whole lines that the client writes. */
  read(output: Buffer): void {
    if (!this.#skew && this.#zoneMs !== undefined) return
    const now = Date.now()
    const localZoneMs = -60_000 * new Date(now).getTimezoneOffset()
    for (const line of output.toString('utf8').split('\n'))
      if (this.#skew) this.#count(timeInLine(line, now, this.#zoneMs ?? localZoneMs))
      else this.#zoneMs ??= zoneOfLine(line, now)
  }

  #count(time: ClientTime | undefined): void {
    const skew = this.#skew
    if (!time || !skew || time.from < skew.since + CHANGE_MS) return
    const shown = clockShown(time, skew.offsetMs)
    if (shown) skew[shown]++
  }
}

/** Returns the time in the Date header of an HTTP server. @throws Error when it does not answer */
export async function askDateHeader({
  host,
  api: port,
}: {
  readonly host: string
  readonly api: number
}): Promise<ClientTime | undefined> {
  const from = Date.now()
  const { headers } = await requestText(
    { host, port, path: '/' },
    { method: 'HEAD', withinMs: workLimitMs(3_000), maxBytes: 0 },
  )
  const time = Date.parse(headers.date ?? '')
  return Number.isNaN(time) ? undefined : { time, stepMs: 1_000, from, to: Date.now() }
}
