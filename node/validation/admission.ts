// Bounds the work that is in progress. Further work waits in the order of its arrival, and starts in a later turn of the event loop.

export class Admission {
  readonly #maxCost: number
  /** The caller bounds it. */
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
          // Not immediately: work that awaits nothing would run the whole queue in one turn.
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
    while (this.#waiting.length > 0 && this.#cost < this.#maxCost) this.#waiting.shift()!()
  }
}
