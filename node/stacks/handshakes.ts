// Shares the places for inbound connections whose peer has not proved its identity yet between their hosts.
import type { Defences } from '../../api/attack.ts'
import { isShared } from '../peers/host.ts'
import { MAX_PENDING_INBOUND, MAX_PENDING_INBOUND_PER_HOST } from './limits.ts'

export class PendingHandshakes {
  readonly #hosts = new Map<EventTarget, string>()
  readonly #hasShares: boolean

  constructor(defences: Defences | undefined) {
    this.#hasShares = defences?.handshakeShares !== false
  }

  /** Gives the connection a place until `finish` or its event `close`. False when there is none for its host. */
  admit(connection: EventTarget, host: string): boolean {
    if (!this.#hasRoomFor(host)) return false
    this.#hosts.set(connection, host)
    connection.addEventListener('close', () => this.finish(connection))
    return true
  }

  finish(connection: EventTarget): void {
    this.#hosts.delete(connection)
  }

  /** The second half of the places is for hosts that have none, so it takes 34 hosts to fill all. */
  #hasRoomFor(host: string): boolean {
    const { size } = this.#hosts
    if (size >= MAX_PENDING_INBOUND) return false
    if (!this.#hasShares || isShared(host)) return true
    const own = [...this.#hosts.values()].filter(other => other === host).length
    return own < (size < MAX_PENDING_INBOUND / 2 ? MAX_PENDING_INBOUND_PER_HOST : 1)
  }
}
