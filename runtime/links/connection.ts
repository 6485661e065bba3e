// Applies link rules to one libp2p connection. Its bytes pass a *shaper* in each direction, which is a queue that
// delays or holds them (shaper.ts). It sits below encryption, between a transport's own connection and libp2p's
// upgrader. While no link rule names the peer, bytes go straight through.
//
// The end of a connection travels like its bytes: during a drop neither a FIN nor a reset gets through, and a
// connection that this end closed lingers until the link lets the closing pass.
import type { AbortOptions, MultiaddrConnection } from '@libp2p/interface'
import { StreamResetError } from '@libp2p/interface'
import { AbstractMultiaddrConnection } from '@libp2p/utils'
import type { Uint8ArrayList } from 'uint8arraylist'
import { ByteCounter } from './byte-counter.ts'
import type { LinkRows } from './link-rows.ts'
import { Shaper } from './shaper.ts'
import type { LinkDirection, LinkEffect, Remote } from './table.ts'

/** Under a rate limit, data are cut into pieces of at most this size, so that the bytes flow evenly. */
const MAX_PIECE_BYTES = 16 * 1024
/**
 * The transport's connection may buffer this many unread bytes while the incoming shaper is full. TCP simply stops
 * reading, but a WebSocket cannot, and would close the connection at libp2p's default limit of 4 MiB.
 */
const MAX_UNREAD_BYTES = 16 * 1024 * 1024
/** The size of a SYN: its IP and TCP headers, with the options of Linux. */
const SYN_BYTES = 60

type Bytes = Uint8Array | Uint8ArrayList
/** The end of a connection, as an item in a shaper's queue. With `error` it is a reset. */
type Ending = { readonly byteLength: 0; readonly error?: Error }
type Piece = Bytes | Ending

/** Where and how a connection is shaped. */
export interface ShapedOptions {
  readonly links: LinkRows
  readonly remote: Remote
  readonly rng: () => number
  /** This is called when this end has closed the connection, but the link holds the close back. */
  readonly onLinger: (connection: ShapedConnection) => void
  /** This is called once, when the connection has ended and the link holds nothing back any more. */
  readonly onGone: (connection: ShapedConnection) => void
}

const isEnding = (piece: Piece): piece is Ending => piece.byteLength === 0

export class ShapedConnection extends AbstractMultiaddrConnection {
  readonly #inner: MultiaddrConnection
  readonly #links: LinkRows
  readonly #rng: () => number
  readonly #onLinger: ShapedOptions['onLinger']
  readonly #onGone: ShapedOptions['onGone']
  readonly #unsubscribe: () => void
  readonly #shapers: Record<LinkDirection, Shaper<Piece>> = { in: new Shaper(), out: new Shaper() }
  readonly #accounts: Record<LinkDirection, ByteCounter>
  readonly #timers: Partial<Record<LinkDirection, NodeJS.Timeout>> = {}
  #effects: Record<LinkDirection, LinkEffect>
  #remote: Remote
  #paused = false
  #gone = false

  constructor(inner: MultiaddrConnection, options: ShapedOptions) {
    super({ remoteAddr: inner.remoteAddr, direction: inner.direction, log: inner.log })
    this.#inner = inner
    this.#links = options.links
    this.#remote = options.remote
    this.#rng = options.rng
    this.#onLinger = options.onLinger
    this.#onGone = options.onGone
    inner.maxReadBufferLength = MAX_UNREAD_BYTES
    this.#accounts = { in: new ByteCounter(this.#links.totals.in), out: new ByteCounter(this.#links.totals.out) }
    this.#effects = this.#lookUp()
    this.#relink('in')
    this.#relink('out')
    this.#unsubscribe = this.#links.subscribe(() => this.#refresh())
    inner.addEventListener('message', event => this.#onReceived(event.data))
    inner.addEventListener('drain', () => this.#release('out'))
    inner.addEventListener('close', event => {
      // Bytes that it has read but not delivered come before its end.
      if (inner.readBufferLength > 0) inner.resume()
      this.#onReceived({ byteLength: 0, ...(event.error && { error: event.error }) })
    })
  }

  /** True when a link rule holds all bytes of a direction, so that a new connection could not be established. */
  get dropped(): boolean {
    return this.#shapers.in.blocks || this.#shapers.out.blocks
  }

  /**
   * Counts a connection attempt that has to wait. The rules that drop count its SYN, as the kernel's would, because
   * they may see no other traffic.
   */
  countAttempt(): void {
    for (const direction of ['in', 'out'] as const) {
      const { blocks, heldBytes } = this.#shapers[direction]
      if (blocks) this.#accounts[direction].count(this.#effects[direction].entries, SYN_BYTES, heldBytes + SYN_BYTES)
    }
  }

  /** The one-way delay of what this end sends. */
  get delayMs(): number {
    return this.#shapers.out.link.delayMs ?? 0
  }

  /** Sets the peer id that the handshake proved: link rules that name it apply from now on. */
  identify(peerId: string): void {
    if (this.#remote.peerId === peerId) return
    this.#remote = { ...this.#remote, peerId }
    this.#refresh()
  }

  /** True when the transport's connection has ended, even if the link still hides that. */
  get transportClosed(): boolean {
    return this.#inner.status !== 'open' && this.#inner.status !== 'closing'
  }

  onTransportClose(listener: () => void): void {
    this.#inner.addEventListener('close', listener, { once: true })
  }

  /** Resets the transport's connection at once, regardless of the link. */
  destroy(error: Error): void {
    this.#shapers.in.clear()
    this.#shapers.out.clear()
    this.#inner.abort(error)
    this.#finish()
  }

  override sendData(data: Uint8ArrayList): { sentBytes: number; canSendMore: boolean } {
    const shaper = this.#shapers.out
    if (shaper.transparent && !this.#inner.writableNeedsDrain) {
      const bytes = data.byteLength
      this.#countDelivered('out', bytes)
      return { sentBytes: bytes, canSendMore: this.#transmit(data) }
    }
    const sentBytes = Math.min(data.byteLength, shaper.room)
    if (sentBytes > 0) this.#put('out', data.sublist(0, sentBytes))
    return { sentBytes, canSendMore: sentBytes === data.byteLength && !shaper.full }
  }

  override async sendClose(options?: AbortOptions): Promise<void> {
    if (this.#shapers.out.transparent) {
      await this.#inner.close(options)
      this.#finish()
      return
    }
    this.#linger({ byteLength: 0 })
  }

  override sendReset(error: Error): void {
    // What was not sent before a reset is never sent.
    this.#shapers.out.clear()
    if (this.#shapers.out.transparent) {
      this.#inner.abort(error)
      this.#finish()
      return
    }
    this.#linger({ byteLength: 0, error })
  }

  override sendPause(): void {
    this.#paused = true
    this.#pauseOrResume()
  }

  override sendResume(): void {
    this.#paused = false
    this.#release('in')
    this.#pauseOrResume()
  }

  get #open(): boolean {
    return this.status === 'open' || this.status === 'closing'
  }

  /** Takes a piece from the transport, and delivers it immediately or queues it. */
  #onReceived(piece: Piece): void {
    if (this.#gone || !this.#open) {
      if (isEnding(piece)) this.#finish()
      return
    }
    const shaper = this.#shapers.in
    if (shaper.transparent && !this.#paused) {
      this.#deliver(piece)
      return
    }
    this.#put('in', piece)
    this.#pauseOrResume()
  }

  /** Passes received bytes, or the end of the connection, up to libp2p. */
  #deliver(piece: Piece): void {
    if (!isEnding(piece)) {
      this.#countDelivered('in', piece.byteLength)
      this.onData(piece)
      return
    }
    if (piece.error) {
      this.log('the connection was reset - %s', piece.error.message)
      this.#shapers.out.clear()
      this.onRemoteReset()
    } else this.onTransportClosed()
    this.#finish()
  }

  /**
   * Hands bytes to the transport. Returns false when it takes no more for now. Bytes for a closed connection are lost.
   */
  #transmit(bytes: Bytes): boolean {
    if (this.#inner.status !== 'open') return true
    try {
      // The bytes are sent in one piece. TCP would make a system call and a packet for each part of a list, and Noise's
      // length prefix is such a part.
      return this.#inner.send(bytes.subarray())
    } catch (error) {
      this.log('could not send - %s', error instanceof Error ? error.message : String(error))
      return true
    }
  }

  /** Queues a piece in the shaper, and counts its bytes for the link rules that act on it. */
  #put(direction: LinkDirection, piece: Piece): void {
    const shaper = this.#shapers[direction]
    const now = performance.now()
    if (shaper.link.rate === undefined || isEnding(piece)) shaper.put(piece, now, this.#rng)
    else {
      for (let at = 0; at < piece.byteLength; at += MAX_PIECE_BYTES) {
        const end = Math.min(piece.byteLength, at + MAX_PIECE_BYTES)
        shaper.put(piece instanceof Uint8Array ? piece.subarray(at, end) : piece.sublist(at, end), now, this.#rng)
      }
    }
    this.#accounts[direction].count(this.#effects[direction].entries, piece.byteLength, shaper.heldBytes)
    this.#release(direction)
  }

  /** Releases every piece that is due, then sets the timer for the next one. */
  #release(direction: LinkDirection): void {
    const shaper = this.#shapers[direction]
    clearTimeout(this.#timers[direction])
    while (this.#mayRelease(direction)) {
      const piece = shaper.take(performance.now())
      if (!piece) break
      if (direction === 'in') this.#deliver(piece)
      else this.#sendOut(piece)
      if (this.#gone) return
    }
    const next = this.#mayRelease(direction) ? shaper.nextAt() : null
    if (next !== null) {
      this.#timers[direction] = setTimeout(() => this.#release(direction), Math.max(0, next - performance.now()))
    }
    if (direction === 'in') this.#pauseOrResume()
    else if (this.#open && this.writableNeedsDrain && !shaper.full && !this.#inner.writableNeedsDrain) {
      this.safeDispatchEvent('drain')
    }
  }

  #mayRelease(direction: LinkDirection): boolean {
    return direction === 'in' ? !this.#paused && this.#open : !this.#inner.writableNeedsDrain || this.transportClosed
  }

  /** Passes a piece that is due down to the transport, or ends the transport's connection. */
  #sendOut(piece: Piece): void {
    if (!isEnding(piece)) {
      this.#countDelivered('out', piece.byteLength)
      this.#transmit(piece)
      return
    }
    if (piece.error) this.#inner.abort(piece.error)
    else void this.#inner.close().catch(error => this.#inner.abort(error))
    this.#finish()
  }

  #countDelivered(direction: LinkDirection, bytes: number): void {
    this.#links.delivered(this.#effects[direction].entries, direction, bytes)
  }

  /** Reads from the transport only while there is room; a lingering connection reads no more. */
  #pauseOrResume(): void {
    if (this.#inner.status !== 'open') return
    try {
      if (this.#paused || this.#shapers.in.full || !this.#open) this.#inner.pause()
      else this.#inner.resume()
    } catch {
      // The transport's connection is closing: it has stopped reading.
    }
  }

  /** Queues this end's close or reset behind the outgoing bytes, and discards the incoming ones. */
  #linger(ending: Ending): void {
    this.#shapers.in.clear()
    clearTimeout(this.#timers.in)
    this.#onLinger(this)
    this.#put('out', ending)
    this.#pauseOrResume()
  }

  #lookUp(): Record<LinkDirection, LinkEffect> {
    return { in: this.#links.effect(this.#remote, 'in'), out: this.#links.effect(this.#remote, 'out') }
  }

  #refresh(): void {
    if (this.#gone) return
    this.#effects = this.#lookUp()
    this.#relink('in')
    this.#relink('out')
  }

  /** Gives the shaper of this direction the link that is now in force. */
  #relink(direction: LinkDirection): void {
    const shaper = this.#shapers[direction]
    const { link, entries, line } = this.#effects[direction]
    shaper.relink(link, performance.now(), line)
    // New link rules act on bytes that are already waiting too.
    this.#accounts[direction].count(entries, 0, shaper.heldBytes)
    this.#release(direction)
  }

  #finish(): void {
    if (this.#gone) return
    this.#gone = true
    this.#unsubscribe()
    clearTimeout(this.#timers.in)
    clearTimeout(this.#timers.out)
    this.#onGone(this)
  }
}

/** The error of a connection that this end closed before it was established. */
export function resetError(message: string): Error {
  return new StreamResetError(message)
}
