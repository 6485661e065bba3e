// Bounds the work that is in progress. Further work waits in the order of its arrival, and starts in a later turn of
// the event loop.
// Each piece of work has a cost in a unit that the caller chooses, such as bytes or transactions.

export class Admission {
  readonly #maxCost: number
  /** The work that has not started. The caller limits its amount. */
  readonly #waiting: (() => void)[] = []
  #cost = 0
  #waitingCost = 0

  constructor(maxCost: number) {
    this.#maxCost = maxCost
  }

  /** The cost of the work that has not started. */
  get waitingCost(): number {
    return this.#waitingCost
  }

  /** Runs `work` as soon as the work in progress costs less than the bound. */
  run<T>(cost: number, work: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#waitingCost += cost
      this.#waiting.push(() => {
        this.#waitingCost -= cost
        this.#cost += cost
        work()
          .then(resolve, reject)
          // The release waits for the next turn, because work that awaits nothing would otherwise run the whole queue
          // in one turn.
          .finally(() => setImmediate(() => this.#release(cost)))
      })
      this.#admit()
    })
  }

  #release(cost: number): void {
    this.#cost -= cost
    this.#admit()
  }

  #admit(): void {
    while (this.#cost < this.#maxCost) {
      const start = this.#waiting.shift()
      if (!start) return
      start()
    }
  }
}
