// The connected peers of the casper stack. Its connections carry messages one way only, so a node that dials us is
// dialled back. A peer is *symmetric*, and counts as connected, once each side has opened its own connection.

import { unlessAborted } from '../../../foundation/async/unless-aborted.ts'
import { dropOldest } from '../../../foundation/bounded-map.ts'
import { isShared } from '../../../foundation/net/address-host.ts'
import { required } from '../../../foundation/required.ts'
import { hostComponent } from '../../../runtime/wire/addresses.ts'
import { backoffMs } from '../../peers/backoff.ts'
import { gone, isSymmetryOverdue, opened, type Symmetry } from '../../peers/symmetry.ts'
import { type PeerAddress, type PeerId, type PeerInfo, RequestFailed, type RequestOptions } from '../../port/stack.ts'
import { INBOUND_SLACK, MAX_ADDRESSES_PER_PEER } from '../limits.ts'
import type { Channel } from './channel.ts'
import type { IdentifiedConnection } from './endpoint.ts'
import type { CertificateId } from './handshake.ts'
import { MessageError } from './messages.ts'
import { PieceError } from './pieces.ts'

/** A peer that is connected in one direction only is dropped after this. */
export const SYMMETRY_DEADLINE_MS = 10_000
/** A dial back that takes longer is retried. */
const DIAL_BACK_TIMEOUT_MS = 5_000
/** The most peers whose addresses are stored. It exceeds the connections that a node may have. */
const MAX_KNOWN = 4_096

export interface Peer {
  readonly id: PeerId
  readonly certificateId: CertificateId
  /** The address at which the peer claims to listen. */
  readonly address: string
  readonly host: string
  /** `outbound` when this node called `connect` for the peer. */
  readonly direction: PeerInfo['direction']
  /** The peer's connection to us, on which we only receive. */
  incoming?: Channel
  /** Our connection to the peer, on which we only send. */
  outgoing?: Channel
  symmetry: Symmetry
  latencyMs: number | null
  /** Attempts to dial the peer back, and the start of the last one. */
  dialsBack: number
  dialledBackAt: number
  /** Settled when the peer becomes symmetric or is dropped. */
  readonly met: PromiseWithResolvers<void>
}
/** A peer with both directions. */
export type SymmetricPeer = Peer & { readonly incoming: Channel; readonly outgoing: Channel }

export interface PeersInit {
  readonly self: PeerId
  readonly dial: (peer: PeerAddress, signal: AbortSignal) => Promise<IdentifiedConnection>
  readonly limits: { readonly inbound: number; readonly perHost: number }
  readonly deny: (peer: PeerId) => boolean
  readonly now: () => number
  readonly onSymmetric: (peer: SymmetricPeer) => void
  /** Called for every peer that was symmetric. */
  readonly onLost: (peer: SymmetricPeer, reason: string) => void
  /** The peer sent invalid bytes, or sent messages on our connection. */
  readonly onOffence: (peer: PeerId, offence: 'malformed-frame' | 'oversized-frame') => void
}

export class Peers {
  readonly #init: PeersInit
  readonly #entries = new Map<PeerId, Peer>()
  readonly #dialling = new Map<PeerId, Promise<void>>()
  /** Peers that `connect` waits for. */
  readonly #wanted = new Set<PeerId>()
  /** Addresses learned from other sources than the peer's own connection, the oldest first. */
  readonly #known = new Map<PeerId, readonly string[]>()
  readonly #stopped = new AbortController()

  constructor(init: PeersInit) {
    this.#init = init
  }

  get(id: PeerId): SymmetricPeer | undefined {
    const peer = this.#entries.get(id)
    return peer !== undefined && isSymmetric(peer) ? peer : undefined
  }

  symmetric(): SymmetricPeer[] {
    return [...this.#entries.values()].filter(isSymmetric)
  }

  /** Adds addresses at which a peer may be dialled back, besides the host it connects from. */
  learn({ id, addresses }: PeerAddress): void {
    this.#known.delete(id)
    this.#known.set(id, addresses.slice(0, MAX_ADDRESSES_PER_PEER))
    dropOldest(this.#known, MAX_KNOWN)
  }

  /** Dials the peer if necessary and waits for its connection back. Rejects with RequestFailed. */
  async connect(address: PeerAddress, { timeoutMs, signal }: RequestOptions): Promise<void> {
    if (this.get(address.id) !== undefined) return
    this.learn(address)
    const timeout = AbortSignal.timeout(timeoutMs)
    const anySignal = signal === undefined ? timeout : AbortSignal.any([timeout, signal])
    this.#wanted.add(address.id)
    try {
      await this.#open(address, anySignal)
      const peer = this.#entries.get(address.id)
      if (peer === undefined) throw new Error('the connection closed at once')
      // The peer keeps its own deadline, even when this call stops waiting.
      await unlessAborted(peer.met.promise, anySignal)
    } catch (error) {
      if (timeout.aborted) throw new RequestFailed('timeout', `not connected both ways in ${timeoutMs} ms`)
      throw new RequestFailed('closed', (error as Error).message)
    } finally {
      this.#wanted.delete(address.id)
    }
  }

  /** Takes or refuses the connection of a node that has dialled us. */
  accept(introduced: IdentifiedConnection): void {
    const refusal = this.#refusal(introduced)
    if (refusal === undefined) this.#opened('incoming', introduced)
    else introduced.channel.close(refusal)
  }

  drop(id: PeerId, reason: string): void {
    const peer = this.#entries.get(id)
    if (peer === undefined) return
    this.#entries.delete(id)
    peer.incoming?.close(reason)
    peer.outgoing?.close(reason)
    peer.met.reject(new Error(reason))
    if (isSymmetric(peer)) this.#init.onLost(peer, reason)
  }

  /** Drops peers that have not connected back, and retries our own dials back. Call it about once a second. */
  tick(): void {
    const now = this.#init.now()
    for (const peer of [...this.#entries.values()]) {
      if (isSymmetryOverdue(peer.symmetry, now, SYMMETRY_DEADLINE_MS)) this.drop(peer.id, 'connected one way only')
      else if (peer.symmetry.kind === 'IncomingOnly') this.#dialBack(peer)
    }
  }

  stop(): void {
    this.#stopped.abort()
    for (const id of [...this.#entries.keys()]) this.drop(id, 'stopped')
  }

  /** Opens our connection to the peer, or waits for a dial in progress. */
  #open(address: PeerAddress, signal: AbortSignal): Promise<void> {
    if (this.#entries.get(address.id)?.outgoing !== undefined) return Promise.resolve()
    const running = this.#dialling.get(address.id)
    if (running !== undefined) return running
    const dial = this.#init
      .dial(address, AbortSignal.any([signal, this.#stopped.signal]))
      .then(introduced => {
        const refusal = this.#refusal(introduced)
        if (refusal === undefined) return this.#opened('outgoing', introduced)
        introduced.channel.close(refusal)
        throw new Error(refusal)
      })
      .finally(() => this.#dialling.delete(address.id))
    this.#dialling.set(address.id, dial)
    return dial
  }

  /**
   * Dials the host that the peer connects from, on the port it names, so that a peer cannot make this node dial others.
   * Addresses from other sources are tried in turn, for peers that are reached at another host.
   */
  #dialBack(peer: Peer): void {
    const { id, address, host } = peer
    const now = this.#init.now()
    if (this.#dialling.has(id) || now - peer.dialledBackAt < backoffMs(peer.dialsBack, 1, false)) return
    const source = `${hostComponent(host)}/tcp/${address.split('/')[4]}`
    const places = [...new Set([source, ...(this.#known.get(id) ?? [])])]
    const place = required(places[peer.dialsBack++ % places.length], 'the address of', id)
    peer.dialledBackAt = now
    // A later tick retries.
    this.#open({ id, addresses: [place] }, AbortSignal.timeout(DIAL_BACK_TIMEOUT_MS)).catch(() => undefined)
  }

  /** Registers a new connection. It reports the peer if both directions are now open, and otherwise dials back. */
  #opened(direction: 'incoming' | 'outgoing', introduced: IdentifiedConnection): void {
    const { peer: id, channel } = introduced
    const before = this.#entries.get(id)
    // A second connection in the same direction, or another certificate, means that the peer has lost the earlier one.
    if (before !== undefined && (before[direction] !== undefined || before.certificateId !== introduced.certificateId))
      this.drop(id, 'replaced by a newer connection')
    const peer = this.#entries.get(id) ?? this.#add(introduced)
    peer[direction] = channel
    peer.symmetry = opened(peer.symmetry, direction, this.#init.now())
    const onClose = (): void => this.#closed(peer, channel.closed.reason)
    channel.closed.addEventListener('abort', onClose, { once: true })
    // Only the initiator sends on a connection, so the peer must not send on ours.
    if (direction === 'outgoing') {
      channel.listen(() => {
        this.#init.onOffence(id, 'malformed-frame')
        this.drop(id, 'sent a message on our connection')
      })
    }
    if (channel.closed.aborted) onClose()
    else if (isSymmetric(peer)) {
      this.#init.onSymmetric(peer)
      peer.met.resolve()
    } else if (direction === 'incoming') this.#dialBack(peer)
  }

  #add({ peer: id, certificateId, address, host }: IdentifiedConnection): Peer {
    const peer: Peer = {
      id,
      certificateId,
      address,
      host,
      direction: this.#wanted.has(id) ? 'outbound' : 'inbound',
      symmetry: gone(this.#init.now()),
      latencyMs: null,
      dialsBack: 0,
      dialledBackAt: 0,
      met: Promise.withResolvers(),
    }
    // There may be no caller that waits for this promise.
    peer.met.promise.catch(() => undefined)
    this.#entries.set(id, peer)
    return peer
  }

  /** Returns why the peer may not connect, or undefined if it may. */
  #refusal({ peer, host }: IdentifiedConnection): string | undefined {
    const { self, deny, limits } = this.#init
    if (this.#stopped.signal.aborted) return 'stopped'
    if (peer === self) return 'connected to itself'
    if (deny(peer)) return 'refused'
    if (this.#entries.has(peer) || this.#wanted.has(peer)) return undefined
    const inbound = [...this.#entries.values()].filter(({ direction }) => direction === 'inbound')
    if (inbound.length >= limits.inbound + INBOUND_SLACK) return 'too many peers'
    const ofHost = inbound.filter(other => other.host === host).length
    return ofHost >= limits.perHost && !isShared(host) ? 'too many peers from one host' : undefined
  }

  /** Drops a peer whose connection has closed, and reports it if invalid bytes were the reason. */
  #closed(peer: Peer, reason: Error): void {
    if (this.#entries.get(peer.id) !== peer) return
    if (reason instanceof PieceError) this.#init.onOffence(peer.id, `${reason.code}-frame`)
    if (reason instanceof MessageError) this.#init.onOffence(peer.id, 'malformed-frame')
    this.drop(peer.id, reason.message)
  }
}

const isSymmetric = (peer: Peer): peer is SymmetricPeer => peer.symmetry.kind === 'Symmetric'

export const infoOf = ({ id, address, host, direction, symmetry, latencyMs }: SymmetricPeer): PeerInfo => ({
  id,
  address,
  host,
  direction,
  connectedAt: symmetry.since,
  latencyMs,
})
