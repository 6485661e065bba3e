// Flood routing: sends every accepted object to all peers that want its topic and have not sent it themselves.
import { CompactRelay, type CompactRelayInit } from '../../gossip/compact/relay.ts'
import { Flood, type MessageId } from '../../gossip/flood.ts'
import type { PeerId, StackEvents, Topic, ValidationResult } from '../../port/stack.ts'
import { topicLimits } from '../limits.ts'
import { PendingVerdicts } from '../pending.ts'
import type { MessageRates } from '../rates.ts'
import { type Announcement, announcementOf, messageId, topicOf } from './announcements.ts'
import { byteLengthOf, bytesOf, MessageError } from './messages.ts'

export interface FloodingInit extends Pick<CompactRelayInit, 'pooled' | 'send' | 'now'> {
  readonly maxBlockBytes: number
  readonly events: StackEvents
  /**
   * Sends the message to every peer except the holders; `bytes` is its object. Returns the number of peers that took it
   * at once.
   */
  readonly spread: (message: Announcement, holders: ReadonlySet<PeerId>, bytes: Uint8Array) => number
  readonly rates: MessageRates<Topic | 'compact'>
}

export class Flooding {
  readonly relay: CompactRelay
  readonly #init: FloodingInit
  readonly #flood = new Flood()
  readonly #maxBytes: Readonly<Record<Topic, number>>
  readonly #pending = new PendingVerdicts()

  constructor(init: FloodingInit) {
    this.#init = init
    this.#maxBytes = topicLimits(init.maxBlockBytes)
    this.relay = new CompactRelay({
      ...init,
      idOf: block => messageId('block', block),
      repeats: (id, from) => this.#isDuplicate('block', id, from),
      deliver: (id, block, from) => {
        if (!this.#isDuplicate('block', id, from))
          void this.#validateAndForward('block', announcementOf('block', id, block), block, from)
      },
      onMisbehaviour: (peer, offence) => init.events.onMisbehaviour(peer, offence),
      after: (delayMs, run) => setTimeout(run, delayMs).unref(),
    })
  }

  /** Sends an object of this node. Returns the number of peers that took it at once; 0 if it was published before. */
  publish(topic: Topic, bytes: Uint8Array): number {
    const id = messageId(topic, bytes)
    const holders = this.#flood.publish(id)
    if (holders === null) return 0
    const taken = this.#init.spread(announcementOf(topic, id, bytes), holders, bytes)
    if (taken === 0 && holders.size === 0) this.#flood.unsent(id)
    return taken
  }

  /** Whether the message is a duplicate, which need not be decoded. */
  repeats(topic: Topic, id: MessageId, from: PeerId): boolean {
    if (!this.#isDuplicate(topic, id, from)) return false
    this.#init.rates.take(topic, from)
    return true
  }

  #isDuplicate(topic: Topic, id: MessageId, from: PeerId): boolean {
    if (!this.#flood.repeats(id, from)) return false
    this.#init.events.onDuplicate?.(topic)
    return true
  }

  /**
   * Has the node validate a new object, and forwards it if it is accepted. Throws MessageError when the id does
   * not match.
   */
  receive(message: Announcement, from: PeerId): void {
    const { events, rates } = this.#init
    const topic = topicOf(message.type)
    if (this.repeats(topic, message.id, from) || !rates.take(topic, from)) return
    // An oversized object costs its sender reputation, like a rejected one, and does not end the connection.
    if (byteLengthOf(message.data) > this.#maxBytes[topic]) events.onMisbehaviour(from, 'oversized-message')
    else {
      const bytes = bytesOf(message.data, this.#maxBytes[topic])
      if (messageId(topic, bytes) !== message.id)
        throw new MessageError('malformed', 'the id does not match the object')
      void this.#validateAndForward(topic, message, bytes, from)
    }
  }

  /** Takes the `data` of COMPACT_RELAY. Throws MessageError when it is not base64, or longer than a block. */
  receiveCompact(data: string, from: PeerId): void {
    if (this.#init.rates.take('compact', from)) this.relay.receive(bytesOf(data, this.#maxBytes.block), from)
  }

  /** Lets the node validate an object, and forwards it if it is accepted. It never rejects. */
  async #validateAndForward(topic: Topic, message: Announcement, bytes: Uint8Array, from: PeerId): Promise<void> {
    const { events, spread } = this.#init
    if (!this.#pending.take(from, bytes.length)) return
    try {
      if (!this.#flood.begin(message.id, from)) return
      // A defect of ours is not the peer's fault.
      const verdict = await events.onGossip(topic, bytes, from).catch((): ValidationResult => 'ignore')
      const holders = this.#flood.judged(message.id, verdict)
      if (holders !== null) spread(message, holders, bytes)
    } finally {
      this.#pending.release(from, bytes.length)
    }
  }
}
