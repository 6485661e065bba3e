// Flood routing: a new valid message is sent to every peer that has not sent it itself. Ids keep it from circulating.
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { PeerId, ValidationResult } from '../port/stack.ts'

/** Derived from the content, so that a peer cannot pass one message off as another. */
export type MessageId = string

/** Ids remembered: minutes of a busy network. The chain and the pool recognise what returns later. */
const MAX_SEEN = 32_768
/** Messages whose verdict is awaited. */
const MAX_JUDGED_AT_ONCE = 16_384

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

  /** True when the message came before. It will not be sent to the peer. */
  repeats(id: MessageId, from: PeerId): boolean {
    const holders = this.#judged.get(id)
    holders?.add(from)
    return holders !== undefined || this.#seen.has(id)
  }

  /** Call it before a new message is validated. False when too many are: another copy will count as new. */
  begin(id: MessageId, from: PeerId): boolean {
    if (this.#judged.size >= this.#bounds.judged) return false
    this.#judged.set(id, new Set([from]))
    return true
  }

  /** Takes the verdict. Returns the peers that have the message already, or null when it is not to be forwarded. */
  judged(id: MessageId, verdict: ValidationResult): ReadonlySet<PeerId> | null {
    const holders = this.#judged.get(id)
    this.#judged.delete(id)
    const forward = verdict === 'accept' && holders !== undefined
    this.#remember(id, forward)
    return forward ? holders : null
  }

  /** A message of our own. Returns as `judged` does: null when it was published already. */
  publish(id: MessageId): ReadonlySet<PeerId> | null {
    if (this.#seen.get(id) === true) return null
    const holders = this.#judged.get(id) ?? new Set()
    this.#judged.delete(id)
    this.#remember(id, true)
    return holders
  }

  /** No peer was there to take the published message: it may be published again. */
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
