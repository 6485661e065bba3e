// In the place of foundation/http-listener.ts: the same HTTP servers, reached through connections in memory.
import { createServer, type RequestListener, request, type Server } from 'node:http'
import { Duplex, Readable } from 'node:stream'
import type { ListenOptions, RunningServer } from '../../foundation/http-listener.ts'
import { currentProcess, type SimulatedProcess, schedule } from '../clock.ts'

interface Listening {
  readonly server: Server
  readonly process: SimulatedProcess
}
/** By `host:port`. */
const servers = new Map<string, Listening>()

export async function listen(handler: RequestListener, { host = '', port }: ListenOptions): Promise<RunningServer> {
  const server = createServer({ connectionsCheckingInterval: 2 ** 31 - 1 }, handler)
  // Node renews the date of its answers with a real timer.
  server.prependListener('request', (_, response) => {
    response.sendDate = false
  })
  const address = `${host}:${port}`
  servers.set(address, { server, process: currentProcess() })
  const owner = currentProcess()
  const close = async (): Promise<void> => {
    servers.delete(address)
    for (const socket of sockets) if (socket.process === owner) socket.destroy()
  }
  return { host, port, listening: server, close }
}

/** What the kernel does for a process that was killed: it closes its ports and connections. */
export function closeServers(process: SimulatedProcess): void {
  for (const [address, listening] of servers) if (listening.process === process) servers.delete(address)
  for (const socket of sockets) if (socket.process === process) socket.destroy()
}

const sockets = new Set<MemorySocket>()

/** One end of a connection. What it sends arrives in the process of the other end. */
class MemorySocket extends Duplex {
  readonly process: SimulatedProcess
  other: MemorySocket | undefined

  constructor(process: SimulatedProcess) {
    super({ allowHalfOpen: true })
    this.process = process
    sockets.add(this)
  }

  #tell(act: (other: MemorySocket) => void): void {
    const { other } = this
    if (other) schedule(other.process, 0, () => other.destroyed || act(other))
  }

  override _read(): void {}
  override _write(bytes: Buffer, _encoding: string, done: () => void): void {
    this.#tell(other => void other.push(bytes))
    done()
  }
  override _final(done: () => void): void {
    this.#tell(other => void other.push(null))
    done()
  }
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    sockets.delete(this)
    this.#tell(other => void other.destroy())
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

/** In the place of the global `fetch`. */
export async function fetch(input: string | URL, init: RequestInit = {}): Promise<Response> {
  const url = new URL(input)
  const { signal, method = 'GET', headers, body } = init
  signal?.throwIfAborted()
  const found = servers.get(url.host)
  if (found === undefined || found.process.state === 'ended')
    throw new TypeError('fetch failed', { cause: new Error(`connect ECONNREFUSED ${url.host}`) })
  const [near, far] = [new MemorySocket(currentProcess()), new MemorySocket(found.process)]
  near.other = far
  far.other = near
  schedule(found.process, 0, () => void found.server.emit('connection', far))
  const answered = Promise.withResolvers<Response>()
  const sent = request(url, {
    method,
    headers: { ...(headers as Record<string, string>), connection: 'close' },
    createConnection: () => near as never,
  })
  sent.on('error', error => answered.reject(new TypeError('fetch failed', { cause: error })))
  sent.on('response', response => {
    const isEmpty = response.statusCode === 204
    const stream = isEmpty ? null : (Readable.toWeb(response) as ReadableStream)
    answered.resolve(new Response(stream, { status: response.statusCode ?? 0 }))
  })
  signal?.addEventListener('abort', () => {
    answered.reject(signal.reason)
    near.destroy()
  })
  sent.end(body ?? undefined)
  return await answered.promise
}
