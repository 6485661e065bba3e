// The HTTP upgrade of RFC 6455 over secure connections, for both ends.
import { createServer, type Server } from 'node:http'
import type { Duplex } from 'node:stream'
import { WebSocket, WebSocketServer } from 'ws'

/** The size limit of the request's headers, which carry no information here. */
const MAX_HEADER_BYTES = 4_096
/** The upgrade request must have a URL; the connection exists already. */
const PLACEHOLDER_URL = 'ws://trellis/'

export class Upgrades {
  readonly #options: { readonly maxPayload: number; readonly perMessageDeflate: false }
  readonly #server: WebSocketServer
  readonly #http: Server
  readonly #waiting = new Map<Duplex, (socket: WebSocket) => void>()

  /** A peer that sends a message above `maxPayload` bytes is disconnected. */
  constructor(maxPayload: number) {
    // Hashes and signatures hardly compress, and a compressed message may be a decompression bomb.
    this.#options = { maxPayload, perMessageDeflate: false }
    this.#server = new WebSocketServer({ ...this.#options, noServer: true, clientTracking: false })
    this.#http = createServer({ maxHeaderSize: MAX_HEADER_BYTES }, (_request, response) => {
      response.writeHead(426, { connection: 'close', upgrade: 'websocket' }).end('this port speaks WebSocket only\n')
    })
    this.#http.on('upgrade', (request, stream, head) => {
      this.#server.handleUpgrade(request, stream, head, socket => this.#waiting.get(stream)?.(paused(socket)))
    })
  }

  /**
   * Waits for the dialler's upgrade request. The socket is paused. Rejects and destroys the stream when it closes first
   * or the signal aborts.
   */
  accept(stream: Duplex, signal: AbortSignal): Promise<WebSocket> {
    const { promise, resolve, reject } = Promise.withResolvers<WebSocket>()
    this.#waiting.set(stream, resolve)
    this.#http.emit('connection', stream)
    return opened(promise, reject, stream, signal).finally(() => this.#waiting.delete(stream))
  }

  /** Requests the upgrade at the dialler's end; otherwise like `accept`. */
  request(stream: Duplex, signal: AbortSignal): Promise<WebSocket> {
    const { promise, resolve, reject } = Promise.withResolvers<WebSocket>()
    const socket = new WebSocket(PLACEHOLDER_URL, { ...this.#options, createConnection: () => stream as never })
    socket.once('open', () => resolve(paused(socket)))
    socket.on('error', reject)
    return opened(promise, reject, stream, signal)
  }
}

/** Pauses the socket until the caller has added its listeners. */
function paused(socket: WebSocket): WebSocket {
  socket.pause()
  // An error also closes the socket, and the caller listens to that.
  socket.on('error', () => undefined)
  return socket
}

/** Waits for the upgrade. Rejects and destroys the stream if that fails, the stream closes or the signal aborts. */
async function opened(
  upgraded: Promise<WebSocket>,
  reject: (reason: unknown) => void,
  stream: Duplex,
  signal: AbortSignal,
): Promise<WebSocket> {
  const onClose = (): void => reject(new Error('the peer closed the connection before it was upgraded'))
  const onAbort = (): void => reject(signal.reason)
  stream.once('close', onClose)
  signal.addEventListener('abort', onAbort, { once: true })
  if (signal.aborted) onAbort()
  try {
    return await upgraded
  } catch (error) {
    stream.destroy()
    throw error
  } finally {
    stream.off('close', onClose)
    signal.removeEventListener('abort', onAbort)
  }
}
