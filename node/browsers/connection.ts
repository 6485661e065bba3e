// A connection between a browser and a node, whatever its transport. Both ends use these types.
import type { Hash } from '../chain/types.ts'
import type { Method, PeerId, RequestOptions, StackEvents } from '../port/stack.ts'

/** The only host that the content security policy of the page allows. */
export const BROWSER_HOST = '127.0.0.1'
/** The most connections of one listener. This is twice the number of pages that one `trellis open` serves. */
export const MAX_BROWSERS = 16
/** A browser sends only requests and statuses; the longest lists 256 hashes. */
export const MAX_BROWSER_MESSAGE_BYTES = 32 * 1024

export interface BrowserConnection {
  /** The peer id of the other end. */
  readonly id: PeerId
  /** Resolves when the connection has ended, for whatever reason. */
  readonly closed: Promise<unknown>
  /** Works like `Stack.request`. */
  request(method: Method, bytes: Uint8Array, options: RequestOptions): AsyncIterable<Uint8Array>
  close(): void
}

export interface ConnectionEnd extends Pick<StackEvents, 'onRequest'> {
  readonly genesisHash: Hash
  readonly maxBlockBytes: number
}

export interface ListeningEnd extends ConnectionEnd {
  /** The seed of the node's network key, in hex. */
  readonly key: string
  onConnection(connection: BrowserConnection): void
}

export interface BrowserListener {
  /** The multiaddr that browsers dial. */
  readonly address: string
  close(): Promise<void>
}
