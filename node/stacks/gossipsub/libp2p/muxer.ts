// Yamux with two changes: it writes its frames in batches, and it does not answer every frame with a window update.
import type { StreamMuxer, StreamMuxerFactory } from '@libp2p/interface'
import { type YamuxMuxerInit, yamux } from '@libp2p/yamux'
import { PING_INTERVAL_MS } from '../../keep-alive.ts'
import { batchWrites } from './batched-writes.ts'

/** A stream reports what it has read in steps of at least this share of its window. */
const WINDOW_STEP = 1 / 8

/** Members of Yamux that are not in libp2p's interface. muxer.test.ts fails when an upgrade changes them. */
interface MuxerInternals {
  send(data: unknown): boolean
  _newStream(...args: unknown[]): StreamInternals
}
interface StreamInternals {
  readonly maxStreamWindowSize: number
  recvWindow: number
  readonly recvWindowCapacity: number
  sendWindowUpdate(): void
}

export function muxer(init: YamuxMuxerInit): () => StreamMuxerFactory {
  const factoryOf = yamux(init)
  return () => {
    const factory = factoryOf()
    return {
      protocol: factory.protocol,
      createStreamMuxer: connection => {
        const flush = batchWrites(connection)
        return flushingOnClose(withFewWindowUpdates(factory.createStreamMuxer(connection)), flush)
      },
    }
  }
}

/** Sends the last batch when the multiplexer closes, because libp2p closes the socket right after that. */
function flushingOnClose(muxer: StreamMuxer, flush: () => void): StreamMuxer {
  const close = muxer.close.bind(muxer)
  muxer.close = options => close(options).finally(flush)
  return muxer
}

/**
 * Reduces window updates, because one for every frame doubles the packets of gossip. A stream grants its largest window
 * immediately and renews it in steps.
 * A connection that has nothing else to send still sends updates. On a narrow link the peer's pings wait behind its
 * data, and it would take our silence for a dead link.
 */
function withFewWindowUpdates(muxer: StreamMuxer): StreamMuxer {
  const internals = muxer as unknown as MuxerInternals
  const send = internals.send.bind(muxer)
  const newStream = internals._newStream.bind(muxer)
  let sentAt = performance.now()
  internals.send = data => {
    sentAt = performance.now()
    return send(data)
  }
  internals._newStream = (...args) => {
    const stream = newStream(...args)
    const update = stream.sendWindowUpdate.bind(stream)
    // The first update opens or accepts the stream.
    let isFirst = true
    stream.recvWindow = stream.maxStreamWindowSize
    stream.sendWindowUpdate = () => {
      const isDue = stream.recvWindow - stream.recvWindowCapacity >= WINDOW_STEP * stream.recvWindow
      if (isFirst || isDue || performance.now() - sentAt >= PING_INTERVAL_MS) update()
      isFirst = false
    }
    return stream
  }
  return muxer
}
