// Limits the inbound connections whose peer has not proved its identity yet, and shares their places fairly between
// hosts.
import type { Defences } from '../../api/control/attack.ts'
import { isShared } from '../../foundation/net/address-host.ts'

/** At most this many inbound connections may be in their handshake. */
export const MAX_PENDING_INBOUND = 64
/** One host may have at most this many of them, so that it cannot block all others. */
export const MAX_PENDING_INBOUND_PER_HOST = 16
/**
 * One host may open this many connections a second. The limit is high, because nodes on one machine may share a host.
 */
export const MAX_INBOUND_PER_HOST_PER_SECOND = 64
/**
 * A place expires after this time, which is longer than any handshake. The expiry is needed, because a connection that
 * fails while a link rule holds its bytes reports no `close`.
 */
export const HANDSHAKE_PLACE_MS = 15_000

export class PendingHandshakes {
  readonly #places = new Map<EventTarget, { readonly host: string; readonly until: number }>()
  readonly #hasShares: boolean

  constructor(defences: Defences | undefined) {
    this.#hasShares = defences?.handshakeShares !== false
  }

  /**
   * Gives the connection a place until `finish` or its event `close`. Returns false if there is no place for its host.
   * `now` is in milliseconds.
   */
  admit(connection: EventTarget, host: string, now: number): boolean {
    for (const [other, { until }] of this.#places) if (until <= now) this.finish(other)
    if (!this.#hasRoomFor(host)) return false
    this.#places.set(connection, { host, until: now + HANDSHAKE_PLACE_MS })
    connection.addEventListener('close', () => this.finish(connection))
    return true
  }

  finish(connection: EventTarget): void {
    this.#places.delete(connection)
  }

  /** The second half of the places is reserved for hosts that have none yet, so it takes 34 hosts to fill them all. */
  #hasRoomFor(host: string): boolean {
    const { size } = this.#places
    if (size >= MAX_PENDING_INBOUND) return false
    if (!this.#hasShares || isShared(host)) return true
    const own = [...this.#places.values()].filter(other => other.host === host).length
    return own < (size < MAX_PENDING_INBOUND / 2 ? MAX_PENDING_INBOUND_PER_HOST : 1)
  }
}
