// An HTTP server that listens on one address, with a bound on every time, size and count.
import { createServer, type RequestListener, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'

/**
 * The headers of a request must arrive within this time. It is also the interval at which the server checks both
 * time limits.
 */
const HEADERS_TIMEOUT_MS = 5_000
/** The whole request, with its body, must arrive within this time. */
const REQUEST_TIMEOUT_MS = 10_000
export const MAX_CONNECTIONS = 512

export interface ListenOptions {
  /** By default, the server listens on all addresses of the machine. */
  readonly host?: string | undefined
  /** With 0, the system chooses a free port. */
  readonly port: number
  /** The server closes further connections immediately. */
  readonly maxConnections?: number
  /**
   * The server closes a connection that carries no byte for this long: a client that does not read its answer keeps
   * memory occupied. With 0, idle connections stay open.
   */
  readonly idleTimeoutMs?: number
  readonly maxHeaderBytes?: number
  /** Closes the server and its connections. */
  readonly signal?: AbortSignal
}

export interface RunningServer {
  readonly host: string
  readonly port: number
  /** This is Node's own server, for callers that handle upgrades to WebSocket. */
  readonly listening: Server
  /** Ends open connections and streams, and resolves when the port is free. */
  close(): Promise<void>
}

/**
 * Starts an HTTP server, and resolves when it listens.
 * @throws the system's error, such as EADDRINUSE, EADDRNOTAVAIL or EACCES
 */
export async function listen(
  handler: RequestListener,
  {
    host,
    port,
    maxConnections = MAX_CONNECTIONS,
    idleTimeoutMs = 30_000,
    maxHeaderBytes = 8 * 1_024,
    signal,
  }: ListenOptions,
): Promise<RunningServer> {
  signal?.throwIfAborted()
  const server = createServer(
    {
      requestTimeout: REQUEST_TIMEOUT_MS,
      headersTimeout: HEADERS_TIMEOUT_MS,
      connectionsCheckingInterval: HEADERS_TIMEOUT_MS,
      maxHeaderSize: maxHeaderBytes,
    },
    handler,
  )
  server.maxConnections = maxConnections
  server.timeout = idleTimeoutMs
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
