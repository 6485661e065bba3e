// The library and the page import this file, so it must run on Node 20 and in browsers.

interface PendingCall<Answer> {
  resolve(answer: Answer): void
  reject(error: Error): void
}

/** Numbered requests that wait for their answers. The server limits their number and their time. */
export class PendingCalls<Answer> {
  readonly #waiting = new Map<number, PendingCall<Answer>>()
  #last = 0

  get size(): number {
    return this.#waiting.size
  }

  /** Calls `send` with a new number, and returns the promise that `take` settles. */
  add(send: (id: number) => void): Promise<Answer> {
    return new Promise((resolve, reject) => {
      this.#waiting.set(++this.#last, { resolve, reject })
      send(this.#last)
    })
  }

  /** Removes a call and returns it; undefined if it was answered already. */
  take(id: number): PendingCall<Answer> | undefined {
    const call = this.#waiting.get(id)
    this.#waiting.delete(id)
    return call
  }

  rejectAll(error: Error): void {
    for (const id of this.#waiting.keys()) this.take(id)?.reject(error)
  }
}
