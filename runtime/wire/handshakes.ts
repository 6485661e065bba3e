// Shares the places for inbound connections whose peer has not proved its identity yet between their hosts.
import type { Defences } from '../../api/control/attack.ts'
import { isShared } from '../../foundation/net/address-host.ts'

/** Inbound connections whose peer has not proved its identity yet. */
export const MAX_PENDING_INBOUND = 64
/** The same from one host, so that one host cannot block all others. */
export const MAX_PENDING_INBOUND_PER_HOST = 16
/** New connections per second from one host; nodes on one machine may share a host. */
export const MAX_INBOUND_PER_HOST_PER_SECOND = 64
/** Longer than any handshake may take. A connection that fails while a link row holds its bytes reports no `close`. */
export const HANDSHAKE_PLACE_MS = 15_000

export class PendingHandshakes {
  readonly #places = new Map<EventTarget, { readonly host: string; readonly until: number }>()
  readonly #hasShares: boolean

  constructor(defences: Defences | undefined) {
    this.#hasShares = defences?.handshakeShares !== false
  }

  /** Gives the connection a place until `finish` or its event `close`; false when its host gets none. `now`: milliseconds. */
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

  /** The second half of the places is for hosts that have none, so it takes 34 hosts to fill all. */
  #hasRoomFor(host: string): boolean {
    const { size } = this.#places
    if (size >= MAX_PENDING_INBOUND) return false
    if (!this.#hasShares || isShared(host)) return true
    const own = [...this.#places.values()].filter(other => other.host === host).length
    return own < (size < MAX_PENDING_INBOUND / 2 ? MAX_PENDING_INBOUND_PER_HOST : 1)
  }
}
