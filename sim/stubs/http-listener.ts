// In the place of foundation/http-listener.ts: the same HTTP servers, reached through connections in memory.
import { createServer, type RequestListener, request } from 'node:http'
import { Duplex } from 'node:stream'
import type { ListenOptions, RunningServer } from '../../foundation/http-listener.ts'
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
  // As HTTP expects of sockets.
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

/** What the runner uses of a `Response`, whose web streams cost more than the request. */
interface Answer {
  readonly ok: boolean
  readonly status: number
  readonly body: readonly Uint8Array[] | (AsyncIterable<Uint8Array> & { cancel(): Promise<void> })
}

/** Replaces the global `fetch`. */
export async function fetch(input: string | URL, init: RequestInit = {}): Promise<Answer> {
  const url = new URL(input)
  const { signal, method = 'GET', headers, body } = init
  signal?.throwIfAborted()
  if (url.pathname === '/status') return await fetchStatus(url, signal)
  const near = new SocketStream(connectSocket(url.hostname, Number(url.port)))
  const answered = Promise.withResolvers<Answer>()
  const sent = request(url, {
    method,
    headers: { ...(headers as Record<string, string>), connection: 'close' },
    createConnection: () => near as never,
  })
  sent.on('error', error => answered.reject(new TypeError('fetch failed', { cause: error })))
  sent.on('response', response => {
    const status = response.statusCode ?? 0
    const cancel = async (): Promise<void> => void near.destroy()
    answered.resolve({ ok: status >= 200 && status < 300, status, body: Object.assign(response, { cancel }) })
  })
  const onAbort = (): void => {
    answered.reject(signal?.reason)
    near.destroy()
  }
  signal?.addEventListener('abort', onAbort)
  near.once('close', () => signal?.removeEventListener('abort', onAbort))
  sent.end(body ?? undefined)
  return await answered.promise
}

/** Where a node sends its status on every connection (public-server.ts). No other port is negative. */
export const statusPortOf = (httpPort: number): number => -httpPort

function fetchStatus({ hostname, port }: URL, signal: RequestInit['signal']): Promise<Answer> {
  const { promise, resolve, reject } = Promise.withResolvers<Answer>()
  const socket = connectSocket(hostname, statusPortOf(Number(port)))
  const body: Uint8Array[] = []
  const onAbort = (): void => {
    socket.close('reset')
    reject(signal?.reason)
  }
  socket.onSegment = segment => {
    if (segment.kind === 'data') body.push(segment.bytes)
    else if (segment.kind === 'closed') resolve({ ok: true, status: 200, body })
    else reject(new TypeError('fetch failed', { cause: new Error('the connection was reset') }))
  }
  signal?.addEventListener('abort', onAbort)
  return promise.finally(() => signal?.removeEventListener('abort', onAbort))
}
