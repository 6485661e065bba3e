// Opens our gossip stream on every connection, in place of the library's own code. The library stores streams by peer:
// it keeps a stream that closed while it was being opened, and opens none on the connection that replaces the first.
// Nodes that dial each other simultaneously would then stay connected without gossip.
import type { RPC } from '@libp2p/gossipsub/message'
import type { Connection, PeerId as Libp2pPeerId, Stream } from '@libp2p/interface'
import type { PeerId } from '../../port/stack.ts'
import type { GossipStream, GossipSubRouter } from './library.ts'

export interface GossipStreamsInit {
  readonly router: GossipSubRouter
  /** Tells whether the peer is connected right now, because libp2p's events may arrive late. */
  readonly isConnected: (peer: PeerId) => boolean
  /** Bytes of message data that peers accept in one RPC. */
  readonly maxDataBytes: number
  /** Bytes that may wait for a slow peer before its stream is reset. */
  readonly maxBacklogBytes: number
}

export class GossipStreams {
  readonly #router: GossipSubRouter
  readonly #maxBacklogBytes: number
  /** Connections on which our stream is being negotiated. */
  readonly #opening = new Set<Connection>()

  /** Replaces the library's handling of outbound streams. */
  constructor({ router, isConnected, maxDataBytes, maxBacklogBytes }: GossipStreamsInit) {
    this.#router = router
    this.#maxBacklogBytes = maxBacklogBytes
    const forget = router.onPeerDisconnected.bind(router)
    router.onPeerDisconnected = peer => {
      if (!isConnected(peer.toString())) forget(peer)
    }
    // This resolves immediately. The library opens one stream after another, so a slow peer would delay the streams to
    // all others.
    router.createOutboundStream = async (peer, connection) => void this.#open(peer, connection)
    const send = router.sendRpc.bind(router)
    router.sendRpc = (peer, rpc) => partsOf(rpc, maxDataBytes).every(part => send(peer, part))
  }

  /** Makes the library forget a peer whose connection has ended, so that it handles the next connection as new. */
  ended(peer: PeerId): void {
    const known = this.#router.peers.get(peer)
    if (known !== undefined) this.#router.onPeerDisconnected(known)
  }

  /** Opens our stream on a connection that has none, because the peer closed or refused it. */
  reopen(connection: Connection): void {
    if (!this.#router.streamsOutbound.has(connection.remotePeer.toString()))
      this.#router.onPeerConnected(connection.remotePeer, connection)
  }

  async #open(peer: Libp2pPeerId, connection: Connection): Promise<void> {
    const id = peer.toString()
    const { peers, streamsOutbound, protocols } = this.#router
    if (!peers.has(id) || streamsOutbound.has(id) || this.#opening.has(connection)) return
    this.#opening.add(connection)
    try {
      const rawStream = await connection.newStream(protocols)
      if (rawStream.status !== 'open' || !peers.has(id)) return
      rawStream.maxWriteBufferLength = this.#maxBacklogBytes
      const stream = new LongGossipStream(rawStream)
      streamsOutbound.set(id, stream)
      rawStream.addEventListener('close', () => {
        if (streamsOutbound.get(id) === stream) streamsOutbound.delete(id)
      })
      const topics = this.#router.getTopics()
      if (topics.length > 0) this.#router.sendSubscriptions(id, topics, true)
    } catch {
      // The connection has ended or the peer does not support gossipsub: the stack's review handles both.
    } finally {
      this.#opening.delete(connection)
    }
  }
}

/**
 * Splits an RPC whose messages are too long together: the library answers an IWANT for several messages with one RPC.
 */
function partsOf(rpc: RPC, maxDataBytes: number): RPC[] {
  const { messages } = rpc
  const bytes = messages.reduce((sum, { data }) => sum + (data?.length ?? 0), 0)
  if (messages.length < 2 || bytes <= maxDataBytes) return [rpc]
  return messages.map((message, index) => ({ ...(index === 0 ? rpc : { subscriptions: [] }), messages: [message] }))
}

/** Sends RPCs of any length. The library's own stream refuses those above 4 MiB. */
class LongGossipStream implements GossipStream {
  readonly rawStream: Stream

  constructor(rawStream: Stream) {
    this.rawStream = rawStream
  }

  get protocol(): string {
    return this.rawStream.protocol
  }

  push(rpc: Uint8Array): void {
    this.pushPrefixed(Buffer.concat([lengthPrefix(rpc.length), rpc]))
  }

  pushPrefixed(data: Parameters<Stream['send']>[0]): void {
    this.rawStream.send(data)
  }

  async close(): Promise<void> {
    await this.rawStream.close().catch((error: Error) => this.rawStream.abort(error))
  }
}

/** Encodes a length as an unsigned varint, with seven bits in a byte and the lowest bits first. */
function lengthPrefix(length: number): Uint8Array {
  const bytes: number[] = []
  let rest = length
  for (; rest > 127; rest >>>= 7) bytes.push((rest & 127) | 128)
  return Uint8Array.from([...bytes, rest])
}
