/** Numbered requests that wait for their answers. The answering side limits their number and their time. */
export class PendingCalls<T> {
  readonly #waiting = new Map<number, PromiseWithResolvers<T>>()
  #last = 0

  /** Calls `send` with a new number. */
  add(send: (id: number) => void): Promise<T> {
    const call = Promise.withResolvers<T>()
    this.#waiting.set(++this.#last, call)
    send(this.#last)
    return call.promise
  }

  take(id: number): PromiseWithResolvers<T> | undefined {
    const call = this.#waiting.get(id)
    this.#waiting.delete(id)
    return call
  }

  rejectAll(error: Error): void {
    for (const id of this.#waiting.keys()) this.take(id)?.reject(error)
  }
}
