// Counts how often each number of a message was sent at a bound. Pure.
import { RecentMap } from '../../../foundation/bounded-map.ts'

/** A number is sent at a bound so many times. */
const TRIES = 6
/** So many tries that were refused for another reason do not count. A module's errors may never name the number. */
const FREE_TRIES = 12
const MAX_NUMBERS = 5_000

export class BoundTries {
  readonly #sent = new RecentMap<string, number>(MAX_NUMBERS)
  readonly #missed = new RecentMap<string, number>(MAX_NUMBERS)

  /** Returns whether the number with this question has tries left. */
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
