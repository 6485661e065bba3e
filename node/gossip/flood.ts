// Flood routing: a new valid message is sent to every peer that has not sent it itself. Ids keep it from circulating.
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { PeerId, ValidationResult } from '../port/stack.ts'

/** Derived from the content, so that a peer cannot pass one message off as another. */
export type MessageId = string

/**
 * The remembered ids cover minutes of a busy network. The chain and the pool recognize a message that returns later.
 */
const MAX_SEEN = 32_768
/** The most messages that are being validated at one time. */
const MAX_JUDGED_AT_ONCE = 16_384

/** Counts of messages: those whose ids are remembered (`seen`), and those that are being validated (`judged`). */
export interface FloodBounds {
  readonly seen: number
  readonly judged: number
}

export class Flood {
  readonly #bounds: FloodBounds
  /** The messages in order of arrival; true when the message was forwarded. */
  readonly #seen = new Map<MessageId, boolean>()
  /** Messages that wait for their verdict, with the peers that have them already. */
  readonly #judged = new Map<MessageId, Set<PeerId>>()

  constructor(bounds: FloodBounds = { seen: MAX_SEEN, judged: MAX_JUDGED_AT_ONCE }) {
    this.#bounds = bounds
  }

  /** Tells whether the message came before, and notes that this peer has it and need not be sent it. */
  repeats(id: MessageId, from: PeerId): boolean {
    const holders = this.#judged.get(id)
    holders?.add(from)
    return holders !== undefined || this.#seen.has(id)
  }

  /**
   * Begins the validation of a new message. Returns false if too many are in progress. A later copy then counts as new.
   */
  begin(id: MessageId, from: PeerId): boolean {
    if (this.#judged.size >= this.#bounds.judged) return false
    this.#judged.set(id, new Set([from]))
    return true
  }

  /** Ends the validation of a message. Returns the peers that already have it, or null if it must not be forwarded. */
  judged(id: MessageId, verdict: ValidationResult): ReadonlySet<PeerId> | null {
    const holders = this.#judged.get(id)
    this.#judged.delete(id)
    const forward = verdict === 'accept' && holders !== undefined
    this.#remember(id, forward)
    return forward ? holders : null
  }

  /** Notes a message of our own. Returns the peers that already have it, or null if it was published before. */
  publish(id: MessageId): ReadonlySet<PeerId> | null {
    if (this.#seen.get(id) === true) return null
    const holders = this.#judged.get(id) ?? new Set()
    this.#judged.delete(id)
    this.#remember(id, true)
    return holders
  }

  /** Notes that no peer took a published message, so that it may be published again. */
  unsent(id: MessageId): void {
    this.#seen.set(id, false)
  }

  get size(): FloodBounds {
    return { seen: this.#seen.size, judged: this.#judged.size }
  }

  #remember(id: MessageId, sent: boolean): void {
    // A message that was published while it was being validated stays sent.
    this.#seen.set(id, sent || this.#seen.get(id) === true)
    dropOldest(this.#seen, this.#bounds.seen)
  }
}
