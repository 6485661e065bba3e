// Limits the rate at which peers use libp2p itself: streams of any protocol, data on them, pings, and lookups in the
// DHT. libp2p limits only how many are open at once, so that a flood would cost its sender nothing.
import type { Connection, Stream } from '@libp2p/interface'
import type { KadDHT } from '@libp2p/kad-dht'
import type { PeerId } from '../../../port/stack.ts'
import type { MessageRates } from '../../rates.ts'

const KIB = 1_024

/** `question` counts new streams and DHT lookups. `control` counts pings, and data in KiB. */
type Rates = MessageRates<'question' | 'control'>
type Data = Parameters<Stream['send']>[0]

/** Members that are not in libp2p's interface. */
interface WithMuxer {
  readonly muxer: {
    addEventListener(type: 'stream', listener: (event: { readonly detail: Stream }) => void): void
    handlePing(header: unknown): void
  }
}
interface WithData {
  onData(data: Data): void
}
interface WithMessages {
  readonly rpc: { handleMessage(peer: { toString(): string }, message: unknown): Promise<unknown> }
}

/** Counts the streams that the peer opens on this connection, and aborts those beyond its rate. */
export function meterStreams(connection: Connection, rates: Rates): void {
  const { muxer } = connection as unknown as WithMuxer
  const peer = connection.remotePeer.toString()
  muxer.addEventListener('stream', ({ detail: stream }) => {
    if (rates.take('question', peer)) meterData(stream, peer, rates)
    else stream.abort(new Error('too many streams'))
  })
  const onPing = muxer.handlePing.bind(muxer)
  muxer.handlePing = header => {
    if (rates.take('control', peer)) onPing(header)
  }
}

/** Counts the data on a stream, except gossip, whose entries reader.ts counts. */
function meterData(stream: Stream, peer: PeerId, rates: Rates): void {
  const inside = stream as unknown as WithData
  const onData = inside.onData.bind(stream)
  inside.onData = data => {
    if (stream.protocol.startsWith('/meshsub/') || rates.take('control', peer, 1 + Math.floor(data.byteLength / KIB)))
      onData(data)
    else stream.abort(new Error('too much data'))
  }
}

/** Counts lookups, since one stream may carry any number of them. */
export function meterLookups(dht: KadDHT, rates: Rates): void {
  const { rpc } = dht as unknown as WithMessages
  const handle = rpc.handleMessage.bind(rpc)
  rpc.handleMessage = async (peer, message) => {
    if (rates.take('question', peer.toString())) return await handle(peer, message)
    throw new Error('too many lookups')
  }
}
