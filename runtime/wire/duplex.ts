// A connection of a libp2p transport as a stream of Node, which TLS, HTTP/2 and WebSockets can run over.
import { Duplex } from 'node:stream'
import type { MultiaddrConnection } from '@libp2p/interface'

/** Ends and errors travel both ways; reading pauses the connection, so that TCP holds the sender back. */
export function duplexOf(connection: MultiaddrConnection): Duplex {
  return new ConnectionDuplex(connection)
}

class ConnectionDuplex extends Duplex {
  readonly #connection: MultiaddrConnection
  #drained: ((error?: Error | null) => void) | undefined
  #paused = false

  constructor(connection: MultiaddrConnection) {
    super({ allowHalfOpen: false })
    this.#connection = connection
    connection.addEventListener('message', ({ data }) => {
      if (this.destroyed) return
      const bytes = data.subarray()
      if (!this.push(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength))) this.#pause(true)
    })
    connection.addEventListener('drain', () => this.#finishPendingWrite())
    connection.addEventListener('close', ({ error }) => {
      this.#finishPendingWrite()
      if (error) this.destroy(error)
      else if (!this.destroyed) this.push(null)
    })
  }

  override _read(): void {
    this.#pause(false)
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    try {
      if (this.#connection.send(chunk)) done()
      else this.#drained = done
    } catch (error) {
      done(error as Error)
    }
  }

  override _final(done: (error?: Error | null) => void): void {
    this.#connection.close().then(
      () => done(),
      () => done(),
    )
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    if (this.#connection.status === 'open') this.#connection.abort(error ?? new Error('the stream was destroyed'))
    done(error)
  }

  #pause(paused: boolean): void {
    // A closing connection cannot be paused or resumed: it throws.
    if (paused === this.#paused || this.#connection.status !== 'open') return
    this.#paused = paused
    if (paused) this.#connection.pause()
    else this.#connection.resume()
  }

  #finishPendingWrite(): void {
    const done = this.#drained
    this.#drained = undefined
    done?.()
  }
}
