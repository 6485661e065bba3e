// Counts how often each numeric field of a message was sent at a bound, such as zero or its greatest value. Pure.
import { RecentMap } from '../../../foundation/bounded-map.ts'

/** Each numeric field is sent at a bound this many times. */
const TRIES = 6
/**
 * A try that was refused for a reason other than the number is made up for by another, up to this many times. The limit
 * is needed because a module's errors may never name the field.
 */
const FREE_TRIES = 12
const MAX_NUMBERS = 5_000

export class BoundTries {
  readonly #sent = new RecentMap<string, number>(MAX_NUMBERS)
  readonly #missed = new RecentMap<string, number>(MAX_NUMBERS)

  /** Returns whether a field has tries left. `question` names the message type and the field. */
  isDue(question: string): boolean {
    return (this.#sent.get(question) ?? 0) < TRIES + Math.min(FREE_TRIES, this.#missed.get(question) ?? 0)
  }

  noteSent(question: string): void {
    this.#sent.set(question, (this.#sent.get(question) ?? 0) + 1)
  }

  /** Notes that a try was refused with an error that does not blame the number. */
  noteMissed(question: string): void {
    this.#missed.set(question, (this.#missed.get(question) ?? 0) + 1)
  }
}
