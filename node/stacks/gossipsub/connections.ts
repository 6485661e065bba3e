// The connected peers: one connection per peer. Reports changes to the node.

import type { Connection } from '@libp2p/interface'
import { hostOf } from '../../../foundation/net/address-host.ts'
import type { PeerId, PeerInfo, StackEvents } from '../../port/stack.ts'
import { smoothedLatency } from '../keep-alive.ts'
import { replacesFirst } from '../second-connection.ts'

const CLOSE_TIMEOUT_MS = 500

interface Entry {
  readonly connection: Connection
  readonly address: string
  readonly host: string
  readonly connectedAt: number
  latencyMs: number | null
}

export class ConnectionTable {
  readonly #self: PeerId
  readonly #now: () => number
  readonly #entries = new Map<PeerId, Entry>()
  /** Why a connection is being closed, by connection id; bounded by the open connections. */
  readonly #reasons = new Map<string, string>()
  #events: Pick<StackEvents, 'onConnected' | 'onDisconnected'> | null = null

  constructor(self: PeerId, now: () => number) {
    this.#self = self
    this.#now = now
  }

  listen(events: Pick<StackEvents, 'onConnected' | 'onDisconnected'>): void {
    this.#events = events
  }

  /**
   * Tells whether to accept a new connection to the peer. If it replaces an open one, that one is aborted. Both ends
   * keep the same connection.
   */
  admits(peer: PeerId, direction: 'inbound' | 'outbound'): boolean {
    const existing = this.#entries.get(peer)
    if (existing === undefined || existing.connection.status !== 'open') return true
    const first = { direction: existing.connection.direction, connectedAt: existing.connectedAt }
    if (!replacesFirst(this.#self, peer, first, direction, this.#now())) return false
    this.abort(peer, 'replaced by a newer connection')
    return true
  }

  opened(connection: Connection): void {
    const id = connection.remotePeer.toString()
    const existing = this.#entries.get(id)
    if (existing !== undefined && existing.connection !== connection) this.abort(id, 'replaced by a newer connection')
    if (connection.status !== 'open') return
    const address = connection.remoteAddr.toString().replace(/\/p2p\/[^/]+$/, '')
    const entry: Entry = { connection, address, host: hostOf(address), connectedAt: this.#now(), latencyMs: null }
    this.#entries.set(id, entry)
    connection.addEventListener('close', event => this.#closed(id, entry, event.error))
    this.#events?.onConnected(info(id, entry))
  }

  #closed(id: PeerId, entry: Entry, error: Error | undefined): void {
    const reason = this.#reasons.get(entry.connection.id) ?? foreignReason(error)
    this.#reasons.delete(entry.connection.id)
    if (this.#entries.get(id) !== entry) return
    this.#entries.delete(id)
    this.#events?.onDisconnected(info(id, entry), reason)
  }

  /** Ends the peer's connection without closing its streams: for links that are dead or replaced. */
  abort(peer: PeerId, reason: string): void {
    const entry = this.#entries.get(peer)
    if (entry === undefined) return
    this.#reasons.set(entry.connection.id, reason)
    entry.connection.abort(new Error(reason))
    this.#closed(peer, entry, undefined)
  }

  /** Closes the peer's connection; resolves when it is closed. */
  async close(peer: PeerId, reason: string): Promise<void> {
    const entry = this.#entries.get(peer)
    if (entry === undefined) return
    this.#reasons.set(entry.connection.id, reason)
    try {
      await entry.connection.close({ signal: AbortSignal.timeout(CLOSE_TIMEOUT_MS) })
    } catch (error) {
      entry.connection.abort(error as Error)
    }
    this.#closed(peer, entry, undefined)
  }

  /** Adds a measured round trip. Returns the average of the earlier ones, or null if there were none. */
  addLatency(peer: PeerId, measuredMs: number): number | null {
    const entry = this.#entries.get(peer)
    const previousMs = entry?.latencyMs ?? null
    if (entry !== undefined) entry.latencyMs = smoothedLatency(previousMs, measuredMs)
    return previousMs
  }

  get(peer: PeerId): Connection | null {
    const entry = this.#entries.get(peer)
    return entry !== undefined && entry.connection.status === 'open' ? entry.connection : null
  }

  ids(): PeerId[] {
    return [...this.#entries.keys()]
  }

  infos(): PeerInfo[] {
    return [...this.#entries].map(([id, entry]) => info(id, entry))
  }

  /** Counts the inbound connections, or only those from `host`. */
  inbound(host?: string): number {
    let count = 0
    for (const entry of this.#entries.values()) {
      if (entry.connection.direction === 'inbound' && (host === undefined || entry.host === host)) count++
    }
    return count
  }

  get size(): number {
    return this.#entries.size
  }
}

function info(id: PeerId, entry: Entry): PeerInfo {
  return {
    id,
    address: entry.address,
    host: entry.host,
    direction: entry.connection.direction,
    connectedAt: entry.connectedAt,
    latencyMs: entry.latencyMs,
  }
}

/** Describes why a connection ended that this node did not close. */
function foreignReason(error: Error | undefined): string {
  return error === undefined || error.name === 'StreamResetError' ? 'closed by the peer' : error.message
}
