// One secure connection. Urgent messages are sent first. After the handshake only the initiator sends messages.
import { EventEmitter, once } from 'node:events'
import type { Duplex } from 'node:stream'
import { type Lane, type LaneLimits, Outbox } from '../../gossip/outbox.ts'
import { decodeMessage, encodedLength, encodeMessage, MAX_HANDSHAKE_BYTES, type Message } from './messages.ts'
import { Joiner, loadOf, splitIntoPieces } from './pieces.ts'

export interface ChannelOptions {
  readonly maxBytes: Readonly<Record<Lane, number>>
  readonly room: LaneLimits
  readonly onTraffic: (message: Message, direction: 'in' | 'out', bytes: number) => void
}

type Handler = (message: Message) => void

export class Channel {
  readonly #socket: Duplex
  readonly #options: ChannelOptions
  readonly #joiner: Joiner
  readonly #outbox: Outbox<Uint8Array>
  /** Emits `room` after each flush, which may have made room in the outbox. */
  readonly #events = new EventEmitter().setMaxListeners(0)
  readonly #closed = new AbortController()
  readonly #arrived: Message[] = []
  #handler: Handler | undefined
  #flushing = false
  /** Whether bytes have arrived since the last call of `takeReceived`. */
  #received = true
  /** Whether bytes were written since the last call of `takeMoving`. */
  #written = true

  constructor(socket: Duplex, options: ChannelOptions) {
    this.#socket = socket
    this.#options = options
    this.#joiner = new Joiner(options.maxBytes, MAX_HANDSHAKE_BYTES)
    this.#outbox = new Outbox(options.room)
    socket.on('data', bytes => this.#read(bytes as Buffer))
    socket.on('drain', () => this.#flush())
    socket.once('close', () => this.close('closed by the peer'))
    socket.pause()
  }

  /** This signal aborts with an Error when the channel closes. */
  get closed(): AbortSignal {
    return this.#closed.signal
  }

  /** Whether anything arrived since the last call. */
  takeReceived(): boolean {
    const received = this.#received
    this.#received = false
    return received
  }

  /**
   * Tells whether the peer keeps reading, which it does if we could write since the last call or have nothing to send.
   */
  takeMoving(): boolean {
    const moving = this.#written || this.#outbox.isEmpty
    this.#written = false
    return moving
  }

  /** Resolves to the first message and pauses the connection until `listen`. Rejects when the channel closes. */
  async first(): Promise<Message> {
    const { promise, resolve, reject } = Promise.withResolvers<Message>()
    const onClose = (): void => reject(this.closed.reason)
    this.closed.addEventListener('abort', onClose, { once: true })
    this.listen(message => {
      this.#handler = undefined
      this.#socket.pause()
      resolve(message)
    })
    if (this.closed.aborted) onClose()
    return await promise.finally(() => this.closed.removeEventListener('abort', onClose))
  }

  /** Passes every message from now on to the handler, in order. */
  listen(handler: Handler): void {
    this.#handler = handler
    this.#deliver()
    if (this.#handler !== undefined) this.#socket.resume()
  }

  /** Queues a message. Returns false, and drops the message, if the lane is full or the channel is closed. */
  send(lane: Lane, message: Message): boolean {
    if (this.closed.aborted) return false
    // Checked before encoding, so that a message without room costs nothing.
    const { items, bytes } = loadOf(encodedLength(message))
    const waiting = this.#outbox.waiting(lane)
    const room = this.#options.room[lane]
    if (waiting.items + items > room.items || waiting.bytes + bytes > room.bytes) return false
    for (const piece of splitIntoPieces(lane, encodeMessage(message))) this.#outbox.offer(lane, piece, piece.length)
    this.#options.onTraffic(message, 'out', bytes)
    this.#flushSoon()
    return true
  }

  /** Like `send`, but waits for room. Rejects when the signal aborts first; it must abort when the channel closes. */
  async sendInTurn(lane: Lane, message: Message, signal: AbortSignal): Promise<void> {
    signal.throwIfAborted()
    while (!this.send(lane, message)) await once(this.#events, 'room', { signal })
  }

  /** Closes the connection at once. Later calls do not change the reason. */
  close(reason: string): void {
    if (this.closed.aborted) return
    this.#closed.abort(new Error(reason))
    this.#socket.destroy()
  }

  #read(bytes: Uint8Array): void {
    if (this.closed.aborted) return
    this.#received = true
    try {
      for (const encoded of this.#joiner.push(bytes)) {
        const message = decodeMessage(encoded)
        this.#options.onTraffic(message, 'in', encoded.length)
        this.#arrived.push(message)
      }
    } catch (error) {
      this.#closed.abort(error)
      this.#socket.destroy()
      return
    }
    this.#deliver()
  }

  #deliver(): void {
    while (this.#handler !== undefined && !this.closed.aborted) {
      const message = this.#arrived.shift()
      if (message === undefined) return
      this.#handler(message)
    }
  }

  /** Schedules a flush, so that the messages of one turn of the event loop are written together. */
  #flushSoon(): void {
    if (this.#flushing) return
    this.#flushing = true
    setImmediate(() => {
      this.#flushing = false
      this.#flush()
    })
  }

  #flush(): void {
    if (this.closed.aborted || this.#socket.writableNeedDrain) return
    this.#socket.cork()
    let more = true
    while (more) {
      const piece = this.#outbox.take()
      if (piece === undefined) break
      more = this.#socket.write(piece)
      this.#written = true
    }
    this.#socket.uncork()
    this.#events.emit('room')
  }
}
