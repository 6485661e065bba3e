// Yamux with three changes: it writes its frames in batches, a stream starts with its largest window, and a connection
// that receives data is never silent for long.
import type { StreamMuxer, StreamMuxerFactory } from '@libp2p/interface'
import { type YamuxMuxerInit, yamux } from '@libp2p/yamux'
import { PING_INTERVAL_MS } from '../../keep-alive.ts'
import { batchWrites } from './batched-writes.ts'

/** The type of a window update in the header of a frame. Source: the specification of Yamux, "Type Field". */
const WINDOW_UPDATE = 1

/** Members of Yamux that are not in libp2p's interface. muxer.test.ts fails when an upgrade changes them. */
interface MuxerInternals {
  send(data: unknown): boolean
  _newStream(...args: unknown[]): StreamInternals
}
interface StreamInternals {
  readonly maxStreamWindowSize: number
  recvWindow: number
  readonly streamId: number
  sendWindowUpdate(): void
  sendFrame(header: { type: number; flag: number; streamID: number; length: number }): void
}

export function muxer(init: YamuxMuxerInit): () => StreamMuxerFactory {
  const factoryOf = yamux(init)
  return () => {
    const factory = factoryOf()
    return {
      protocol: factory.protocol,
      createStreamMuxer: connection => {
        const flush = batchWrites(connection)
        return flushingOnClose(withOwnWindowUpdates(factory.createStreamMuxer(connection)), flush)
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
 * Makes each stream grant its largest window immediately, where the library would let it grow over several round trips.
 *
 * The library renews a window only when half of it is used, which takes long on a narrow link. The peer's pings wait
 * behind its data there, so it would take our silence for a dead link. A connection that has had nothing to send for a
 * while therefore answers data with a window update of zero bytes.
 */
function withOwnWindowUpdates(muxer: StreamMuxer): StreamMuxer {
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
    stream.recvWindow = stream.maxStreamWindowSize
    stream.sendWindowUpdate = () => {
      update()
      if (performance.now() - sentAt >= PING_INTERVAL_MS)
        stream.sendFrame({ type: WINDOW_UPDATE, flag: 0, streamID: stream.streamId, length: 0 })
    }
    return stream
  }
  return muxer
}
