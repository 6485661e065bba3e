// Keep-alive: measures the round trip of every connection and ends those on which nothing arrives any more.
//
// The dialler opens one stream and sends `ping`; the other end answers `pong`; the dialler acknowledges, so both can
// measure. Foreign clients may not know this protocol: a silent dialler also receives a ping of Yamux, which every
// client answers.
// Each of the three messages is a *beat*. A *tick* is one round of checks, every `PING_INTERVAL_MS`.
import type { Connection, Libp2p, Stream } from '@libp2p/interface'
import { concatBytes } from '@noble/hashes/utils.js'
import type { PeerId } from '../../port/stack.ts'
import { DEAD_AFTER_TICKS, PING_INTERVAL_MS, TickWatch } from '../keep-alive.ts'
import type { ConnectionTable } from './connections.ts'

/** The most messages that a peer may send on the stream between two ticks. */
const MAX_BEATS_PER_TICK = 32
const OPEN_TIMEOUT_MS = 10_000

/** A link is busy with this many reads in a tick; our ping causes one. */
const BUSY_READS = 2
/** The most pings that are left out in a row on a busy link whose round trip is steady. */
const MAX_SKIPPED_PINGS = 3
/** A round trip is steady if it differs from the average by no more than this. */
const STEADY_WITHIN_MS = 10

const BEAT_BYTES = 5
const PING = 0
const PONG = 1
const ACK = 2

/** The keep-alive state of one connection. */
interface Pulse {
  readonly connection: Connection
  /** The reads since the last tick. */
  reads: number
  skippablePings: number
  silentTicks: number
  stream: Stream | 'opening' | null
  sequence: number
  /** When the last ping was sent, or at the dialled end the last pong. */
  sentAt: number
}

/** The raw connection and its multiplexer, which are not in libp2p's interface. */
interface WithTransport {
  readonly maConn?: { addEventListener(type: 'message', listener: () => void): void }
  readonly muxer: { ping(): Promise<number> }
}

export interface LivenessInit {
  readonly libp2p: Libp2p
  readonly protocol: string
  readonly connections: ConnectionTable
  readonly onAbuse: (peer: PeerId) => void
}

export class Liveness {
  readonly #init: LivenessInit
  /** Every open connection has one entry. */
  readonly #pulses = new Map<string, Pulse>()
  #timer: NodeJS.Timeout | null = null
  readonly #ticks = new TickWatch()

  constructor(init: LivenessInit) {
    this.#init = init
  }

  async start(): Promise<void> {
    const { libp2p, protocol } = this.#init
    await libp2p.handle(protocol, (stream, connection) => this.#listen(stream, this.#pulseOf(connection)), {
      maxInboundStreams: 2,
      maxOutboundStreams: 2,
    })
    this.#timer = setInterval(() => this.#tick(), PING_INTERVAL_MS)
  }

  stop(): void {
    if (this.#timer !== null) clearInterval(this.#timer)
    this.#timer = null
  }

  /** Watches a new connection and sends the first ping. */
  opened(connection: Connection): void {
    this.#sendPing(this.#pulseOf(connection))
  }

  #pulseOf(connection: Connection): Pulse {
    const known = this.#pulses.get(connection.id)
    if (known !== undefined) return known
    const pulse: Pulse = {
      connection,
      reads: 1,
      skippablePings: 0,
      silentTicks: 0,
      stream: null,
      sequence: 0,
      sentAt: 0,
    }
    this.#pulses.set(connection.id, pulse)
    ;(connection as unknown as WithTransport).maConn?.addEventListener('message', () => {
      pulse.reads++
    })
    connection.addEventListener('close', () => this.#pulses.delete(connection.id))
    return pulse
  }

  #tick(): void {
    const late = this.#ticks.isLate(performance.now())
    for (const pulse of [...this.#pulses.values()]) {
      if (pulse.reads > 0 || late) pulse.silentTicks = 0
      else pulse.silentTicks++
      const isBusy = pulse.reads >= BUSY_READS
      pulse.reads = 0
      if (pulse.silentTicks >= DEAD_AFTER_TICKS) this.#abortDeadLink(pulse)
      else if (isBusy && pulse.skippablePings > 0) pulse.skippablePings--
      else this.#sendPing(pulse)
    }
  }

  #abortDeadLink(pulse: Pulse): void {
    const peer = pulse.connection.remotePeer.toString()
    if (this.#init.connections.get(peer) === pulse.connection) this.#init.connections.abort(peer, 'dead link')
    else pulse.connection.abort(new Error('dead link'))
  }

  #sendPing(pulse: Pulse): void {
    const { connection } = pulse
    if (connection.status !== 'open') return
    if (connection.direction === 'inbound') {
      // The answer counts like any other data; a dead link does not answer.
      if (pulse.silentTicks > 0) (connection as unknown as WithTransport).muxer.ping().catch(() => undefined)
    } else if (pulse.stream === null) this.#open(pulse)
    else if (pulse.stream !== 'opening') send(pulse, PING, ++pulse.sequence)
  }

  #open(pulse: Pulse): void {
    pulse.stream = 'opening'
    pulse.connection
      .newStream(this.#init.protocol, { signal: AbortSignal.timeout(OPEN_TIMEOUT_MS) })
      .then(stream => {
        this.#listen(stream, pulse)
        send(pulse, PING, ++pulse.sequence)
      })
      .catch(() => {
        pulse.stream = null
      })
  }

  /** Reads the beats on a ping stream, and aborts the stream if the peer sends too many. */
  #listen(stream: Stream, pulse: Pulse): void {
    pulse.stream = stream
    let rest: Uint8Array = new Uint8Array(0)
    let beats = 0
    let countedFrom = performance.now()
    stream.addEventListener('message', event => {
      pulse.reads ||= 1
      const bytes = concatBytes(rest, event.data.subarray())
      let at = 0
      for (; bytes.byteLength - at >= BEAT_BYTES; at += BEAT_BYTES) {
        if (performance.now() - countedFrom > PING_INTERVAL_MS) {
          beats = 0
          countedFrom = performance.now()
        }
        if (++beats > MAX_BEATS_PER_TICK) {
          this.#init.onAbuse(pulse.connection.remotePeer.toString())
          stream.abort(new Error('too many pings'))
          return
        }
        const beat = new DataView(bytes.buffer, bytes.byteOffset + at)
        this.#onBeat(pulse, beat.getUint8(0), beat.getUint32(1))
      }
      rest = bytes.slice(at)
    })
    stream.addEventListener('close', () => {
      if (pulse.stream === stream) pulse.stream = null
    })
    stream.addEventListener('remoteCloseWrite', () => stream.abort(new Error('ping stream closed')))
  }

  /** Answers a ping. For a pong or an acknowledgement, it measures the round trip. */
  #onBeat(pulse: Pulse, kind: number, sequence: number): void {
    if (kind === PING) {
      pulse.sequence = sequence
      send(pulse, PONG, sequence)
      return
    }
    if (sequence !== pulse.sequence) return
    const measuredMs = performance.now() - pulse.sentAt
    const averageMs = this.#init.connections.addLatency(pulse.connection.remotePeer.toString(), measuredMs)
    if (kind !== PONG) return
    send(pulse, ACK, sequence)
    pulse.skippablePings = skippablePings(averageMs, measuredMs)
  }
}

/**
 * Returns how many pings to leave out on a busy link. It is 0 while the round trip changes, so that the average follows
 * quickly.
 */
export const skippablePings = (averageMs: number | null, measuredMs: number): number =>
  averageMs !== null && Math.abs(measuredMs - averageMs) <= STEADY_WITHIN_MS ? MAX_SKIPPED_PINGS : 0

function send(pulse: Pulse, kind: number, sequence: number): void {
  const stream = pulse.stream
  // If the stream cannot send, the ping is skipped rather than queued; the next tick sends another.
  if (stream === null || stream === 'opening' || stream.status !== 'open' || stream.writableNeedsDrain) return
  const bytes = new Uint8Array(BEAT_BYTES)
  bytes[0] = kind
  new DataView(bytes.buffer).setUint32(1, sequence)
  if (kind !== ACK) pulse.sentAt = performance.now()
  try {
    stream.send(bytes)
  } catch (error) {
    stream.abort(error as Error)
  }
}
