// HTTP to the API server. client-node's KubeConfig provides the address and the credentials. The requests are our own,
// because client-node's clients drop unknown fields, and its `fetch` opens a new connection for each request.
import http, { type ClientRequest, type IncomingMessage } from 'node:http'
import https from 'node:https'
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import type { KubeConfig } from '@kubernetes/client-node/dist/config.js'
import { ConnectionError } from './api-error.ts'

/** Ordinary requests use at most this many connections at a time. */
const MAX_CONNECTIONS = 128
/** Each watch has its own connection. The limit allows ten resources in as many namespaces as an operator may serve. */
const MAX_WATCHES = 1_024
/** This many idle connections are kept for later requests. */
const MAX_IDLE_CONNECTIONS = 16
const KEEP_ALIVE_MS = 15_000

export interface Exchange {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  readonly path: string
  readonly query?: Readonly<Record<string, string | undefined>> | undefined
  readonly body?: unknown
  readonly contentType?: string | undefined
  readonly headers?: Readonly<Record<string, string>> | undefined
  /** Aborts the exchange and its connection; the error is the signal's reason. */
  readonly signal: AbortSignal
  /** Called immediately before the request is sent; it may throw to prevent that. */
  readonly check?: (() => unknown) | undefined
  /** The time limit for the whole exchange, up to the last byte. */
  readonly deadlineMs: number
}

export interface HttpAnswer {
  readonly status: number
  readonly headers: IncomingMessage['headers']
  /** @throws ConnectionError when the body is incomplete */
  readonly chunks: AsyncIterable<Buffer>
}

export class Transport {
  readonly #config: KubeConfig
  readonly #userAgent: string
  readonly #server: URL
  readonly #agent: http.Agent | undefined
  /** Watches have a separate HTTP agent, because they could otherwise use up all connections. */
  readonly #watchAgent: http.Agent | undefined

  constructor(config: KubeConfig, userAgent: string) {
    const cluster = config.getCurrentCluster()
    if (!cluster) throw new Error(`the kubeconfig has no cluster for its context ${config.getCurrentContext()}`)
    this.#config = config
    this.#userAgent = userAgent
    this.#server = new URL(cluster.server)
    const options = {
      keepAlive: true,
      keepAliveMsecs: KEEP_ALIVE_MS,
      maxSockets: MAX_CONNECTIONS,
      maxFreeSockets: MAX_IDLE_CONNECTIONS,
    }
    // Proxies need client-node's agent. Without one we use our own, because client-node's keeps no connection alive and
    // uses the first client certificate forever.
    if (!cluster.proxyUrl) {
      const { Agent } = this.#server.protocol === 'https:' ? https : http
      this.#agent = new Agent(options)
      this.#watchAgent = new Agent({ ...options, maxSockets: MAX_WATCHES })
    }
  }

  /** Host and port of the server. */
  get host(): string {
    return this.#server.host
  }

  close(): void {
    this.#agent?.destroy()
    this.#watchAgent?.destroy()
  }

  /**
   * Passes the answer to `use` and resolves with its result. The deadline includes the time of `use`.
   * @throws ConnectionError, or the reason of the signal
   */
  async exchange<T>(exchange: Exchange, use: (answer: HttpAnswer) => Promise<T>): Promise<T> {
    const { signal, deadlineMs, method, path } = exchange
    signal.throwIfAborted()
    let request: ClientRequest | undefined
    let response: IncomingMessage | undefined
    let late = false
    const end = () => request?.destroy()
    const deadline = setTimeout(() => {
      late = true
      end()
    }, deadlineMs)
    signal.addEventListener('abort', end, { once: true })
    try {
      const body = exchange.body === undefined ? undefined : JSON.stringify(exchange.body)
      const options = await this.#requestOptions(exchange, body)
      for (let attempt = 1; ; attempt++) {
        signal.throwIfAborted()
        if (late) throw new ConnectionError('the credentials took too long')
        request = this.#start(options)
        try {
          response = await answerOf(request, body, exchange.check)
          return await use({
            status: response.statusCode ?? 0,
            headers: response.headers,
            chunks: bodyChunks(response),
          })
        } catch (error) {
          // The server closed the kept connection before it read the request, so a retry is safe
          // (Node's documentation).
          const stale = request.reusedSocket && (error as NodeJS.ErrnoException).code === 'ECONNRESET'
          if (!(stale && attempt === 1 && !response)) throw error
        }
      }
    } catch (error) {
      signal.throwIfAborted()
      if (late) throw new ConnectionError(`${method} ${path}: no complete answer within ${deadlineMs} ms`)
      if (isConnectionFault(error))
        throw new ConnectionError(`${method} ${path}: ${(error as Error).message}`, { cause: error })
      throw error
    } finally {
      clearTimeout(deadline)
      signal.removeEventListener('abort', end)
      // The connection cannot be reused when the answer was not read to its end.
      if (!response?.complete) request?.destroy()
    }
  }

  async #requestOptions(
    { method, path, query, contentType, headers }: Exchange,
    body: string | undefined,
  ): Promise<https.RequestOptions> {
    const options: https.RequestOptions = {}
    const agent = query?.watch === undefined ? this.#agent : this.#watchAgent
    await this.#config.applyToHTTPSOptions(options)
    const prefix = this.#server.pathname.replace(/\/$/, '')
    const search = new URLSearchParams(
      Object.entries(query ?? {}).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
    ).toString()
    return {
      ...options,
      ...(agent && { agent }),
      method,
      hostname: this.#server.hostname.replace(/^\[|\]$/g, ''),
      port: this.#server.port || (this.#server.protocol === 'https:' ? 443 : 80),
      path: `${prefix}${path}${search && `?${search}`}`,
      headers: {
        ...headers,
        ...options.headers,
        Accept: 'application/json',
        'User-Agent': this.#userAgent,
        // For DELETE Node omits the length unless it is set; the server would then read the body as another request.
        ...(body !== undefined && {
          'Content-Type': contentType ?? 'application/json',
          'Content-Length': String(Buffer.byteLength(body)),
        }),
      },
    }
  }

  #start(options: https.RequestOptions): ClientRequest {
    const request = this.#server.protocol === 'https:' ? https.request(options) : http.request(options)
    request.on('socket', socket => socket.setKeepAlive(true, KEEP_ALIVE_MS))
    return request
  }
}

/**
 * Resolves with the answer's head; the body's stream reports later errors. The request is sent only when its connection
 * is open, so that no time passes between the check and the first byte.
 */
async function answerOf(
  request: ClientRequest,
  body: string | undefined,
  check: Exchange['check'],
): Promise<IncomingMessage> {
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>()
  request.once('response', resolve)
  request.on('error', reject)
  request.once('close', () => reject(new ConnectionError('the connection was closed before the answer')))
  request.once('socket', socket => {
    const send = () => {
      try {
        check?.()
        request.end(body)
      } catch (error) {
        reject(error)
        request.destroy()
      }
    }
    if (socket.connecting) socket.once('encrypted' in socket ? 'secureConnect' : 'connect', send)
    else send()
  })
  return await promise
}

/** Returns the body without its compression. An error of the connection ends the stream with that error. */
const bodyChunks = (response: IncomingMessage): AsyncIterable<Buffer> =>
  response.headers['content-encoding'] === 'gzip' ? pipeline(response, createGunzip(), () => {}) : response

const isConnectionFault = (error: unknown): boolean =>
  error instanceof ConnectionError || (error instanceof Error && 'code' in error)
