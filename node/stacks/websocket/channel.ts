// Sends messages to one peer: urgent messages overtake others, and messages for a slow peer wait in a bounded queue.

import type { WebSocket } from 'ws'
import { unlessAborted } from '../../../foundation/async/unless-aborted.ts'
import { type Lane, type LaneLimits, Outbox } from '../../gossip/outbox.ts'
import type { Traffic } from '../traffic.ts'
import { MAX_IN_FLIGHT_BYTES, STALLED_AFTER_MS } from './limits.ts'
import { encodeMessage, type Message } from './messages.ts'
import { trafficLabelOf } from './methods.ts'

/** An encoded message, which can be sent to several peers. */
export interface Parcel {
  readonly text: Buffer
  readonly protocol: string
}

export const parcelOf = (message: Message): Parcel => ({
  text: encodeMessage(message),
  protocol: trafficLabelOf(message),
})

export class Channel {
  readonly #socket: WebSocket
  readonly #outbox: Outbox<Parcel>
  readonly #traffic: Traffic
  readonly #now: () => number
  #inFlightBytes = 0
  /** When the socket last sent a message, or when it was given a new one after it had sent all. */
  #movedAt: number
  #drained = Promise.withResolvers<void>()
  /** Messages that found no room since the outbox was last empty. */
  #lost = 0

  constructor(socket: WebSocket, room: LaneLimits, traffic: Traffic, now: () => number) {
    this.#socket = socket
    this.#traffic = traffic
    this.#outbox = new Outbox(room)
    this.#now = now
    this.#movedAt = now()
  }

  /** Queues a message. Returns false, and drops the message, if the queue of a slow peer is full. */
  send(lane: Lane, parcel: Parcel): boolean {
    const queued = this.#outbox.offer(lane, parcel, parcel.text.length)
    if (queued) this.#pump()
    else this.#lost++
    return queued
  }

  /** Waits for room. Rejects with the signal's reason; the signal must abort when the socket closes. */
  async sendWhenRoom(lane: Lane, parcel: Parcel, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted()
    while (!this.#outbox.offer(lane, parcel, parcel.text.length)) await unlessAborted(this.#drained.promise, signal)
    this.#pump()
  }

  /** Whether the peer has stopped reading. */
  get isStalled(): boolean {
    return this.#inFlightBytes > 0 && this.#now() - this.#movedAt > STALLED_AFTER_MS
  }

  /** Returns the number of messages lost since the last call, or 0 as long as messages are waiting. */
  takeLost(): number {
    if (!this.#outbox.isEmpty) return 0
    const lost = this.#lost
    this.#lost = 0
    return lost
  }

  /** Moves messages from the outbox to the socket, until it has `MAX_IN_FLIGHT_BYTES` that are not sent yet. */
  #pump(): void {
    while (this.#inFlightBytes < MAX_IN_FLIGHT_BYTES) {
      const parcel = this.#outbox.take()
      if (parcel === undefined) break
      const { text, protocol } = parcel
      if (this.#inFlightBytes === 0) this.#movedAt = this.#now()
      this.#inFlightBytes += text.length
      this.#traffic.count(protocol, 'out', text.length)
      this.#socket.send(text, { binary: false }, error => this.#sent(text.length, error))
    }
  }

  #sent(bytes: number, error: Error | null | undefined): void {
    this.#inFlightBytes -= bytes
    this.#movedAt = this.#now()
    // A socket that fails is closing, and the waiting messages are dropped with it.
    if (error) return
    this.#drained.resolve()
    this.#drained = Promise.withResolvers()
    this.#pump()
  }
}
