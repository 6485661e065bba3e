// Counts the messages that wait for validation, so that one peer's messages cannot take all the room.
import { required } from '../../foundation/required.ts'
import type { PeerId } from '../port/stack.ts'
import {
  MAX_PENDING_VERDICT_BYTES,
  MAX_PENDING_VERDICT_BYTES_PER_PEER,
  MAX_PENDING_VERDICTS,
  MAX_PENDING_VERDICTS_PER_PEER,
} from './limits.ts'

interface Load {
  count: number
  bytes: number
}

export class PendingVerdicts {
  /** This has only the peers with waiting messages, so those messages limit its size. */
  readonly #byPeer = new Map<PeerId, Load>()
  readonly #all: Load = { count: 0, bytes: 0 }

  /** Reserves room for a message; false when there is none. */
  take(peer: PeerId, bytes: number): boolean {
    const ofPeer = this.#byPeer.get(peer) ?? { count: 0, bytes: 0 }
    if (!fits(ofPeer, bytes, MAX_PENDING_VERDICTS_PER_PEER, MAX_PENDING_VERDICT_BYTES_PER_PEER)) return false
    if (!fits(this.#all, bytes, MAX_PENDING_VERDICTS, MAX_PENDING_VERDICT_BYTES)) return false
    this.#byPeer.set(peer, ofPeer)
    for (const load of [ofPeer, this.#all]) {
      load.count++
      load.bytes += bytes
    }
    return true
  }

  /** Frees the room of a message that has been validated. */
  release(peer: PeerId, bytes: number): void {
    const ofPeer = required(this.#byPeer.get(peer), 'the pending messages of', peer)
    for (const load of [ofPeer, this.#all]) {
      load.count--
      load.bytes -= bytes
    }
    if (ofPeer.count === 0) this.#byPeer.delete(peer)
  }
}

const fits = (load: Load, bytes: number, maxCount: number, maxBytes: number): boolean =>
  load.count < maxCount && load.bytes + bytes <= maxBytes
