// Replaces foundation/net/http-listener.ts: the same HTTP servers, reached through connections in memory.
import { createServer, type RequestListener } from 'node:http'
import { Duplex } from 'node:stream'
import type { ListenOptions, RunningServer } from '../../foundation/net/http-listener.ts'
import { type BoundedRequest, requestText, type TextAnswer } from '../../foundation/net/http-request.ts'
import { connectSocket, openPort, type SimulatedSocket } from '../sockets.ts'

export async function listen(handler: RequestListener, { host = '', port }: ListenOptions): Promise<RunningServer> {
  const server = createServer({ connectionsCheckingInterval: 2 ** 31 - 1 }, handler)
  // Node renews the date of its answers with a real timer.
  server.prependListener('request', (_, response) => {
    response.sendDate = false
  })
  const streams = new Set<SocketStream>()
  const closePort = openPort(port, socket => {
    const stream = new SocketStream(socket)
    streams.add(stream.once('close', () => streams.delete(stream)))
    server.emit('connection', stream)
  })
  const close = async (): Promise<void> => {
    closePort()
    for (const stream of streams) stream.destroy()
  }
  return { host, port, listening: server, close }
}

class SocketStream extends Duplex {
  readonly #socket: SimulatedSocket

  constructor(socket: SimulatedSocket) {
    super({ allowHalfOpen: false })
    this.#socket = socket
    socket.onSegment = segment => {
      if (segment.kind === 'data') this.push(segment.bytes)
      else if (segment.kind === 'closed') this.push(null)
      else this.destroy()
    }
  }

  override _read(): void {}
  override _writev(parts: { chunk: Buffer }[], done: () => void): void {
    this.#socket.write(Buffer.concat(parts.map(({ chunk }) => chunk)))
    done()
  }
  override _final(done: () => void): void {
    this.#socket.close('closed')
    this.push(null)
    done()
  }
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.#socket.close('reset')
    done(error)
  }
  // Node's HTTP code expects these methods of a socket.
  setTimeout(): this {
    return this
  }
  setNoDelay(): this {
    return this
  }
  setKeepAlive(): this {
    return this
  }
  ref(): this {
    return this
  }
  unref(): this {
    return this
  }
}

type Answer = Omit<TextAnswer, 'headers'>

/** Works like `requestText`, for the runner. */
export async function simulatedRequest(target: string, options: BoundedRequest): Promise<Answer> {
  const url = new URL(target)
  options.signal?.throwIfAborted()
  const near = new SocketStream(connectSocket(url.hostname, Number(url.port)))
  return await requestText(target, {
    ...options,
    headers: { connection: 'close', ...options.headers },
    agent: undefined,
    createConnection: () => near as never,
  })
}
