// What the request client of the websocket stack uses of node:stream: a queue of frames that can fail.
export class Readable {
  readonly #stream: ReadableStream<Uint8Array>
  #queue!: ReadableStreamDefaultController<Uint8Array>

  constructor({ signal }: { signal: AbortSignal }) {
    this.#stream = new ReadableStream({
      start: queue => {
        this.#queue = queue
      },
    })
    signal.addEventListener('abort', () => this.destroy(signal.reason), { once: true })
  }

  push(frame: Uint8Array | null): void {
    if (frame) this.#queue.enqueue(frame)
    else this.#queue.close()
  }

  destroy(error: Error): void {
    this.#queue.error(error)
  }

  [Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    return this.#stream.values()
  }
}
