// One connected peer: its socket, its capabilities and the open requests in both directions.
import type { WebSocket } from 'ws'
import type { RawConnection } from '../../../runtime/wire/wire.ts'
import type { Method, PeerId, PeerInfo, StackEvents } from '../../port/stack.ts'
import { smoothedLatency } from '../keep-alive.ts'
import type { MethodLimits } from '../limits.ts'
import type { Traffic } from '../traffic.ts'
import { Channel, parcelOf } from './channel.ts'
import { Heartbeat } from './heartbeat.ts'
import { outboxRoom } from './limits.ts'
import type { Message } from './messages.ts'
import { RequestClient } from './request-client.ts'
import { RequestServer } from './request-server.ts'
import type { Agreement } from './version.ts'

/** A socket that has not completed the closing handshake by then is terminated. */
const CLOSE_TIMEOUT_MS = 500
const MAX_REASON_BYTES = 120

export interface PeerInit {
  readonly id: PeerId
  readonly raw: RawConnection
  readonly socket: WebSocket
  readonly agreement: Agreement
  readonly limits: Readonly<Record<Method, MethodLimits>>
  readonly longestMessage: number
  readonly events: Pick<StackEvents, 'onRequest'>
  readonly traffic: Traffic
  readonly now: () => number
}

export class Peer {
  readonly id: PeerId
  readonly agreement: Agreement
  readonly connectedAt: number
  readonly channel: Channel
  readonly heartbeat: Heartbeat
  readonly requestClient: RequestClient
  readonly requestServer: RequestServer
  /** The peer's signed address record, once it has been verified. */
  record: Uint8Array | null = null
  #latencyMs: number | null = null
  readonly #raw: RawConnection
  readonly #socket: WebSocket

  constructor({ id, raw, socket, agreement, limits, longestMessage, events, traffic, now }: PeerInit) {
    this.id = id
    this.agreement = agreement
    this.connectedAt = now()
    this.#raw = raw
    this.#socket = socket
    this.channel = new Channel(socket, outboxRoom(longestMessage), traffic, now)
    this.heartbeat = new Heartbeat(raw.direction)
    this.requestClient = new RequestClient({ limits, send: message => this.send(message) })
    const send = (message: Message, signal: AbortSignal) =>
      this.channel.sendWhenRoom('answer', parcelOf(message), signal)
    this.requestServer = new RequestServer({ peer: id, limits, events, send })
    // Every chunk counts as a sign of life, because a long message may take longer than a silent link is tolerated.
    raw.stream.on('data', () => this.heartbeat.onData())
  }

  get direction(): 'inbound' | 'outbound' {
    return this.#raw.direction
  }

  get info(): PeerInfo {
    const { address, host, direction } = this.#raw
    return { id: this.id, address, host, direction, connectedAt: this.connectedAt, latencyMs: this.#latencyMs }
  }

  /** Sends a small message with the highest priority. */
  send(message: Message): void {
    this.channel.send('consensus', parcelOf(message))
  }

  onPong(nonce: number): void {
    const measuredMs = this.heartbeat.onPong(nonce, performance.now())
    if (measuredMs !== null) this.#latencyMs = smoothedLatency(this.#latencyMs, measuredMs)
  }

  /** Closes the socket with a reason for the peer. Resolves when it is closed. */
  async close(reason: string): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#socket.once('close', () => resolve())
    closeSocket(this.#socket, reason)
    await promise
  }

  /** Ends the connection without a closing handshake: for links that are dead or replaced. */
  abort(): void {
    this.#socket.terminate()
    this.#raw.stream.destroy()
  }

  /** Ends all requests, after the connection has ended. */
  ended(reason: string): void {
    this.requestClient.close(reason)
    this.requestServer.close(reason)
  }
}

/** Closes a socket with a reason, which the peer can log. Terminates it when the peer does not answer. */
export function closeSocket(socket: WebSocket, reason: string): void {
  const timer = setTimeout(() => socket.terminate(), CLOSE_TIMEOUT_MS)
  socket.once('close', () => clearTimeout(timer))
  // A reason must be valid UTF-8, so it is cut after a whole character. `close` throws for one above 123 bytes.
  const { read } = new TextEncoder().encodeInto(reason, new Uint8Array(MAX_REASON_BYTES))
  socket.close(1000, reason.slice(0, read))
}
