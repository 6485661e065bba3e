// An HTTP server that listens on one address, with a bound on every time, size and count.
import { createServer, type RequestListener, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { workLimitMs } from './time-lapse.ts'

/** A request's head must have arrived by then, and its body by the second. */
const HEADERS_TIMEOUT_MS = workLimitMs(5_000)
const REQUEST_TIMEOUT_MS = workLimitMs(10_000)

export interface ListenOptions {
  /** All addresses of the machine when absent. */
  readonly host?: string | undefined
  /** 0: any free one. */
  readonly port: number
  /** The server closes further connections at once. */
  readonly maxConnections?: number
  /**
   * The server closes a connection that carries no byte for this long: a client that does not read its answer keeps memory
   * occupied. 0: never.
   */
  readonly idleTimeoutMs?: number
  readonly maxHeaderBytes?: number
  /** Closes the server and its connections. */
  readonly signal?: AbortSignal
  /** Holds back each request until it calls `handle`. Returns the function that withdraws it. */
  readonly whenRunning?: (handle: () => void) => () => void
}

export interface RunningServer {
  readonly host: string
  readonly port: number
  /** The listening server, for those that handle upgrades. */
  readonly listening: Server
  /** Ends open connections and streams, and resolves when the port is free. */
  close(): Promise<void>
}

/** @throws the system's error: EADDRINUSE, EADDRNOTAVAIL, EACCES */
export async function listen(
  handler: RequestListener,
  {
    host,
    port,
    maxConnections = 512,
    idleTimeoutMs = 30_000,
    maxHeaderBytes = 8 * 1_024,
    signal,
    whenRunning,
  }: ListenOptions,
): Promise<RunningServer> {
  signal?.throwIfAborted()
  const server = createServer(
    {
      requestTimeout: REQUEST_TIMEOUT_MS,
      headersTimeout: HEADERS_TIMEOUT_MS,
      connectionsCheckingInterval: 1_000,
      maxHeaderSize: maxHeaderBytes,
    },
    whenRunning
      ? (request, response) =>
          response.once(
            'close',
            whenRunning(() => handler(request, response)),
          )
      : handler,
  )
  server.maxConnections = maxConnections
  server.timeout = workLimitMs(idleTimeoutMs)
  // A client in true time uses a connection for as long as the server announces.
  server.keepAliveTimeoutBuffer =
    workLimitMs(server.keepAliveTimeout + server.keepAliveTimeoutBuffer) - server.keepAliveTimeout
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  server.once('error', reject)
  server.listen({ port, host, signal }, resolve)
  signal?.addEventListener('abort', () => server.closeAllConnections(), { once: true })
  await promise
  server.off('error', reject)
  const { address, port: bound } = server.address() as AddressInfo
  return {
    host: address,
    port: bound,
    listening: server,
    close: async () => {
      const closed = new Promise<void>(done => server.close(() => done()))
      server.closeAllConnections()
      await closed
    },
  }
}
