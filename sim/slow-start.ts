// TCP's slow start for one direction of a connection, in whole round trips. Pure.
import { PACKET_BYTES, RETRANSMISSION_TIMEOUT_MS } from '../runtime/links/shaper.ts'

/** The initial window is that of RFC 6928. */
export const INITIAL_WINDOW_BYTES = 10 * PACKET_BYTES
/** Linux's largest send buffer (tcp_wmem). */
const MAX_WINDOW_BYTES = 4 * 1_024 * 1_024

/** Bytes that leave together. */
export interface Flight {
  readonly at: number
  readonly bytes: number
}

export class SlowStart {
  readonly #roundTripMs: number
  #windowBytes = INITIAL_WINDOW_BYTES
  #roundBeganAt = 0
  #sentInRound = 0
  #lastAt = 0

  constructor(roundTripMs: number) {
    this.#roundTripMs = roundTripMs
  }

  /** When the last byte so far leaves, in milliseconds. */
  get lastAt(): number {
    return this.#lastAt
  }

  /** Returns when the bytes that are written at `now` leave, behind all earlier ones. */
  send(bytes: number, now: number): Flight[] {
    const flights: Flight[] = []
    for (let left = bytes; left > 0;) {
      const acknowledgedAt = this.#roundBeganAt + this.#roundTripMs
      const at = Math.max(now, this.#sentInRound < this.#windowBytes ? this.#lastAt : acknowledgedAt)
      if (at >= acknowledgedAt) this.#beginRound(at)
      const taken = Math.min(left, this.#windowBytes - this.#sentInRound)
      flights.push({ at, bytes: taken })
      this.#sentInRound += taken
      this.#lastAt = at
      left -= taken
    }
    return flights
  }

  /**
   * The window grows only as far as it is used, and halves for each retransmission time-out without traffic (RFC 2861).
   */
  #beginRound(at: number): void {
    const grown = Math.min(MAX_WINDOW_BYTES, Math.max(this.#windowBytes, 2 * this.#sentInRound))
    const timeouts = Math.floor((at - this.#lastAt) / (this.#roundTripMs + RETRANSMISSION_TIMEOUT_MS))
    this.#windowBytes = Math.max(INITIAL_WINDOW_BYTES, Math.floor(grown / 2 ** timeouts))
    this.#roundBeganAt = at
    this.#sentInRound = 0
  }
}
