// Keep-alive of one connection, without its socket: decides when to send a PING and when the link is dead.
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { DEAD_AFTER_TICKS } from '../keep-alive.ts'

/** The dialled end receives the dialler's PINGs, so it sends its own only to measure the round trip. */
const TICKS_BETWEEN_INBOUND_PINGS = 5
/** The most PINGs that wait for an answer. A slow link has round trips of several seconds. */
const MAX_AWAITED = 16
const MAX_NONCE = 0xffff_ffff

export class Heartbeat {
  readonly #pingEvery: number
  #received = true
  #silentTicks = 0
  #ticks = 0
  #nonce = 0
  /** When each unanswered PING was sent, by nonce. */
  readonly #awaited = new Map<number, number>()

  constructor(direction: 'inbound' | 'outbound') {
    this.#pingEvery = direction === 'outbound' ? 1 : TICKS_BETWEEN_INBOUND_PINGS
  }

  /** Notes that some bytes have arrived. */
  onData(): void {
    this.#received = true
  }

  /**
   * Returns the nonce of a PING to send, `dead` if the link is dead, or null. Call it every PING_INTERVAL_MS. `late`
   * says that this process did not run since the last call (see TickWatch).
   */
  tick(now: number, late: boolean): number | 'dead' | null {
    this.#silentTicks = this.#received || late ? 0 : this.#silentTicks + 1
    this.#received = false
    if (this.#silentTicks >= DEAD_AFTER_TICKS) return 'dead'
    // On a silent link the dialled end sends PINGs too: the dialler may have died.
    if (this.#ticks++ % this.#pingEvery !== 0 && this.#silentTicks === 0) return null
    this.#nonce = (this.#nonce + 1) % MAX_NONCE
    this.#awaited.set(this.#nonce, now)
    dropOldest(this.#awaited, MAX_AWAITED)
    return this.#nonce
  }

  /** Returns the round trip in milliseconds, or null when no PING with this nonce is unanswered. */
  onPong(nonce: number, now: number): number | null {
    const sentAt = this.#awaited.get(nonce)
    this.#awaited.delete(nonce)
    return sentAt === undefined ? null : now - sentAt
  }
}
