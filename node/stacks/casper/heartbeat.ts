// Pings all peers of the casper stack, and finds dead links and peers that have stopped reading. A *tick* is one round
// of pings.
import { required } from '../../../foundation/required.ts'
import type { PeerId } from '../../port/stack.ts'
import { DEAD_AFTER_TICKS, smoothedLatency, TickWatch } from '../keep-alive.ts'
import type { SymmetricPeer } from './peers.ts'

/** Ticks after which a peer that reads nothing is dropped, even if it sends messages. */
const STUCK_AFTER_TICKS = 20
/** The most pings that a peer may send between two ticks. */
const MAX_PINGS_PER_TICK = 32

/**
 * The state of one peer's heartbeat. `pings` counts its pings in this tick. `nonce` and `sentAt` are of our last ping.
 */
interface Pulse {
  silentTicks: number
  stuckTicks: number
  pings: number
  nonce: number
  sentAt: number
}

export class Heartbeat {
  readonly #now: () => number
  /** Every connected peer has one entry. */
  readonly #pulses = new Map<PeerId, Pulse>()
  readonly #ticks = new TickWatch()

  /** @param now A clock that only runs forward. */
  constructor(now: () => number) {
    this.#now = now
  }

  begin(peer: SymmetricPeer): void {
    this.#pulses.set(peer.id, { silentTicks: 0, stuckTicks: 0, pings: 0, nonce: 0, sentAt: 0 })
    this.#ping(peer)
  }

  end(peer: PeerId): void {
    this.#pulses.delete(peer)
  }

  /** Pings every peer, and returns those that send nothing or read nothing. Call it every PING_INTERVAL_MS. */
  tick(peers: readonly SymmetricPeer[]): SymmetricPeer[] {
    const late = this.#ticks.isLate(this.#now())
    return peers.filter(peer => {
      const pulse = this.#pulseOf(peer)
      pulse.pings = 0
      pulse.silentTicks = peer.incoming.takeReceived() || late ? 0 : pulse.silentTicks + 1
      pulse.stuckTicks = peer.outgoing.takeMoving() || late ? 0 : pulse.stuckTicks + 1
      if (pulse.silentTicks >= DEAD_AFTER_TICKS || pulse.stuckTicks >= STUCK_AFTER_TICKS) return true
      this.#ping(peer)
      return false
    })
  }

  /** Answers a ping; false when the peer sends too many. */
  onPing(peer: SymmetricPeer, nonce: number): boolean {
    if (++this.#pulseOf(peer).pings > MAX_PINGS_PER_TICK) return false
    peer.outgoing.send('consensus', { kind: 'Pong', nonce })
    return true
  }

  onPong(peer: SymmetricPeer, nonce: number): void {
    const pulse = this.#pulseOf(peer)
    if (nonce !== pulse.nonce) return
    peer.latencyMs = smoothedLatency(peer.latencyMs, this.#now() - pulse.sentAt)
  }

  #pulseOf({ id }: SymmetricPeer): Pulse {
    return required(this.#pulses.get(id), 'the heartbeat of', id)
  }

  #ping(peer: SymmetricPeer): void {
    const pulse = this.#pulseOf(peer)
    pulse.nonce++
    pulse.sentAt = this.#now()
    peer.outgoing.send('consensus', { kind: 'Ping', nonce: pulse.nonce })
  }
}
