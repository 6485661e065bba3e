// Delays and rate-limits one direction of one connection, as a link rule says. Pieces of bytes arrive, and leave in the
// same order when the link lets them. It reads no clock and draws no randomness: `now` (milliseconds of any monotonic
// clock) and `rng` are arguments. A byte stream cannot lose bytes, so a lost packet is what TCP makes of it: a wait for
// its retransmission. Likewise a packet that overtakes others waits at the receiver until they have arrived.

import { dropsEverything, isOpen, type Link, openLink, type StreamProperty, sameLink } from '../../api/control/link.ts'
import type { Rng } from '../../foundation/math/random.ts'
import { required } from '../../foundation/required.ts'

/**
 * With this many bytes queued in one direction, the caller must stop reading or accepting. Nothing is ever discarded.
 */
export const MAX_HELD_BYTES = 1024 * 1024
/** Once full, the shaper has room again when it holds no more than this. */
export const RESUME_HELD_BYTES = MAX_HELD_BYTES / 2
/** First retransmission time-out, doubled for each further loss of the same packet. Source: Linux TCP_RTO_MIN. */
export const RETRANSMISSION_TIMEOUT_MS = 200
/** One packet is lost at most this many times, and the next try gets through. */
const MAX_RETRANSMISSIONS = 6
/**
 * The payload of one packet on Ethernet. It determines how many packets a piece stands for, each of which may be lost.
 */
export const PACKET_BYTES = 1_448
/** The Ethernet, IP and TCP headers of a packet. A rate counts the bytes on the wire, as the kernel's does. */
const HEADER_BYTES = 66

/**
 * A *line* models the wire whose rate is limited. All connections between two nodes share one line in each direction.
 */
export interface SharedLine {
  /** When it will have sent everything it was given, by the shapers' clock. */
  busyUntil: number
}
export const freeLine = (): SharedLine => ({ busyUntil: Number.NEGATIVE_INFINITY })

interface QueueEntry<T> {
  readonly item: T
  arrivedAt: number
  /** When the line has sent it. */
  sentAt: number
  /** The earliest time at which it leaves. The pieces ahead of it leave first, however long they take. */
  dueAt: number
  /**
   * The random numbers that were drawn for the piece. They are kept, so that a changed link can reschedule it without
   * drawing again.
   */
  readonly deviation: number
  /** All its packets skip the delay, which is how netem reorders. */
  readonly overtakes: boolean
  readonly lossDraws: readonly number[]
}

/** Queues the pieces of one direction of a connection, and releases them when the link lets them pass. */
export class Shaper<T extends { readonly byteLength: number }> {
  #link = openLink
  #isOpen = true
  #blocks = false
  #line = freeLine()
  #queue: QueueEntry<T>[] = []
  #first = 0
  /**
   * The index of the first piece that the line has not got yet. The line gets one piece at a time, so that connections
   * take turns.
   */
  #next = 0
  /** When the line has sent the piece before that. */
  #sentAt = Number.NEGATIVE_INFINITY
  #heldBytes = 0
  #full = false
  #deviation = 0

  get link(): Link {
    return this.#link
  }

  /** True when the link lets nothing pass. */
  get blocks(): boolean {
    return this.#blocks
  }

  get heldBytes(): number {
    return this.#heldBytes
  }

  get empty(): boolean {
    return this.#first === this.#queue.length
  }

  /** True from the moment MAX_HELD_BYTES are held until RESUME_HELD_BYTES are reached: stop reading or accepting. */
  get full(): boolean {
    return this.#full
  }

  /** Bytes that may still be put before the shaper is full; 0 while it is. */
  get room(): number {
    return this.#full ? 0 : Math.max(0, MAX_HELD_BYTES - this.#heldBytes)
  }

  /** True when bytes may bypass the shaper: nothing is held and the link is open. */
  get transparent(): boolean {
    return this.empty && this.#isOpen
  }

  /** Takes a piece that arrived at `now`. It never refuses one: the caller stops the source when `full` is true. */
  put(item: T, now: number, rng: Rng): void {
    const { jitterMs, correlation = 0, reordering, loss } = this.#link
    if (jitterMs)
      this.#deviation = correlation * this.#deviation + Math.sqrt(1 - correlation * correlation) * normalDeviate(rng)
    const draws: number[] = []
    if (loss && item.byteLength > 0) for (let i = 0; i < MAX_RETRANSMISSIONS; i++) draws.push(rng())
    const overtakes = reordering !== undefined && rng() < reordering ** packetsOf(item.byteLength)
    this.#queue.push({
      item,
      arrivedAt: now,
      sentAt: 0,
      dueAt: 0,
      deviation: this.#deviation,
      overtakes,
      lossDraws: draws,
    })
    this.#heldBytes += item.byteLength
    if (this.#heldBytes >= MAX_HELD_BYTES) this.#full = true
    this.#send(now)
  }

  /**
   * Changes the link. Pieces that the line has already sent take as long as the new link says, and the others are sent
   * again. After a drop, all pieces start now, in order. `line` is the line that all connections with the same node
   * share while the link has a rate.
   */
  relink(link: Link, now: number, line = freeLine()): void {
    this.#line = line
    if (sameLink(this.#link, link)) return
    // A property of streams that this class does not handle does not compile.
    const { drop, delayMs, jitterMs, correlation, reordering, loss, rate, ...unhandled }: Pick<Link, StreamProperty> =
      link
    unhandled satisfies Record<string, never>
    const dropped = this.#blocks
    this.#link = link
    this.#isOpen = isOpen(link)
    this.#blocks = dropsEverything(link)
    let next = this.#first
    for (; next < this.#next && !dropped && this.#entryAt(next).sentAt <= now; next++)
      this.#setDueTime(this.#entryAt(next))
    this.#next = next
    this.#sentAt = now
    if (dropped) for (; next < this.#queue.length; next++) this.#entryAt(next).arrivedAt = now
    this.#send(now)
  }

  /**
   * Returns when `take` must be called again, by the caller's clock. Returns null if nothing waits or the link drops
   * everything.
   */
  nextAt(): number | null {
    if (this.empty || this.#blocks) return null
    const due = this.#first < this.#next ? this.#entryAt(this.#first).dueAt : Number.POSITIVE_INFINITY
    return this.#next < this.#queue.length ? Math.min(due, this.#sentAt) : due
  }

  /** Removes and returns the next piece that is due. Call it until it returns undefined. */
  take(now: number): T | undefined {
    this.#send(now)
    if (this.#blocks || this.#first === this.#next || this.#entryAt(this.#first).dueAt > now) return undefined
    const { item } = this.#entryAt(this.#first)
    this.#first++
    if (this.empty || this.#first > 1_024) {
      this.#queue = this.#queue.slice(this.#first)
      this.#next -= this.#first
      this.#first = 0
    }
    this.#heldBytes -= item.byteLength
    if (this.#heldBytes <= RESUME_HELD_BYTES) this.#full = false
    return item
  }

  /** Discards everything held: this end reset the connection, so unsent bytes never leave. */
  clear(): void {
    this.#queue = []
    this.#first = 0
    this.#next = 0
    this.#heldBytes = 0
    this.#full = false
  }

  #entryAt(index: number): QueueEntry<T> {
    return required(this.#queue[index], 'the queued piece', index)
  }

  /** Gives the line the next pieces while it is this connection's turn. */
  #send(now: number): void {
    const { rate } = this.#link
    while (!this.#blocks && this.#next < this.#queue.length && this.#sentAt <= now) {
      const held = this.#entryAt(this.#next++)
      if (rate === undefined) held.sentAt = held.arrivedAt
      else {
        const start = Math.max(held.arrivedAt, this.#sentAt, this.#line.busyUntil)
        held.sentAt = start + (wireBytes(held.item.byteLength) / rate) * 1_000
        this.#line.busyUntil = held.sentAt
      }
      this.#sentAt = held.sentAt
      this.#setDueTime(held)
    }
  }

  /** Computes when a sent piece reaches the other end, after its delay, jitter and retransmissions. */
  #setDueTime(held: QueueEntry<T>): void {
    const { delayMs = 0, jitterMs = 0, loss = 0 } = this.#link
    const travel = held.overtakes ? 0 : Math.max(0, delayMs + jitterMs * held.deviation)
    held.dueAt = held.sentAt + travel + retransmissionMs(held.item.byteLength, loss, held.lossDraws)
  }
}

const packetsOf = (bytes: number): number => Math.max(1, Math.ceil(bytes / PACKET_BYTES))

/** Returns how many bytes these bytes of a connection take on the wire. */
export const wireBytes = (bytes: number): number => bytes + Math.ceil(bytes / PACKET_BYTES) * HEADER_BYTES

/**
 * Returns the wait for the retransmissions of a piece. The first loss may hit any of its packets, and further losses
 * hit only that packet.
 */
function retransmissionMs(bytes: number, loss: number, draws: readonly number[]): number {
  if (loss <= 0) return 0
  let total = 0
  let timeout = RETRANSMISSION_TIMEOUT_MS
  let chance = 1 - (1 - loss) ** packetsOf(bytes)
  for (let i = 0; i < MAX_RETRANSMISSIONS; i++) {
    const draw = draws[i]
    if (draw === undefined || draw >= chance) break
    total += timeout
    timeout *= 2
    chance = loss
  }
  return total
}

/** Standard normal deviate by the Box-Muller transform. */
function normalDeviate(rng: Rng): number {
  return Math.sqrt(-2 * Math.log(1 - rng())) * Math.cos(2 * Math.PI * rng())
}
