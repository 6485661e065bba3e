// A client of the Kubernetes API: get, list in pages, watch, server-side apply, delete. Objects are plain JSON.

import { StringDecoder } from 'node:string_decoder'
import type { KubeConfig } from '@kubernetes/client-node/dist/config.js'
import { tryParseJson } from '../../foundation/json/json.ts'
import { boundedText } from '../../foundation/net/bounded-text.ts'
import { apiError, ConnectionError } from './api-error.ts'
import { retryAfterMs } from './backoff.ts'
import { type ApiResource, collectionPath, type KubeObject, type ObjectName, objectPath } from './resource.ts'
import { type Exchange, type HttpAnswer, Transport } from './transport.ts'

/**
 * A request that takes longer counts as failed, because half-open sockets never answer. The API server's own limit is
 * 60 s.
 */
const REQUEST_TIMEOUT_MS = 30_000
/** An answer may have this many bytes. A page of 500 pods is about 5 MB. */
const MAX_API_ANSWER_BYTES = 64 * 1024 * 1024
/** A watch event may have this many bytes. etcd refuses objects above 1.5 MiB, but their JSON is longer. */
const MAX_EVENT_BYTES = 8 * 1024 * 1024

export interface Selection {
  /** Without a namespace, the selection covers all namespaces. */
  readonly namespace?: string | undefined
  readonly labelSelector?: string | undefined
  readonly fieldSelector?: string | undefined
}

export interface Page<T> {
  readonly items: T[]
  readonly resourceVersion: string
  /** The token for the next page. It is absent on the last page. */
  readonly continue?: string
}

export type WatchEvent<T> =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'; readonly object: T }
  | { readonly type: 'BOOKMARK'; readonly resourceVersion: string }

/** Called after every request. `code` is `<error>` when there was no answer, as in client-go. */
export type OnAnswer = (answer: {
  readonly code: string
  readonly method: string
  readonly host: string
  readonly watch: boolean
  readonly seconds: number
}) => void

export class Api {
  readonly #transport: Transport
  readonly #onAnswer: OnAnswer

  constructor(config: KubeConfig, { userAgent = 'trellis-operator', onAnswer = (() => {}) as OnAnswer } = {}) {
    this.#transport = new Transport(config, userAgent)
    this.#onAnswer = onAnswer
  }

  close(): void {
    this.#transport.close()
  }

  async get<T extends KubeObject>(kind: ApiResource<T>, name: ObjectName, signal: AbortSignal): Promise<T> {
    return (await this.send({ method: 'GET', path: objectPath(kind, name), signal })) as T
  }

  /** Returns one page of a consistent list. `token` is the `continue` of the previous page. */
  async page<T extends KubeObject>(
    kind: ApiResource<T>,
    { namespace, ...selectors }: Selection,
    limit: number,
    token: string | undefined,
    signal: AbortSignal,
  ): Promise<Page<T>> {
    const query = { ...selectors, limit: String(limit), continue: token }
    const path = collectionPath(kind, namespace)
    // The server compresses only large answers.
    const headers = { 'Accept-Encoding': 'gzip' }
    const list = (await this.send({ method: 'GET', path, query, headers, signal })) as {
      items?: T[] | null
      metadata?: { resourceVersion?: string; continue?: string }
    }
    const resourceVersion = list.metadata?.resourceVersion
    if (!resourceVersion) throw new ConnectionError(`GET ${path}: the answer is not a list`)
    // Items of a list lack apiVersion and kind.
    const items = (list.items ?? []).map(item => ({ ...item, apiVersion: kind.apiVersion, kind: kind.kind }))
    return { items, resourceVersion, ...(list.metadata?.continue && { continue: list.metadata.continue }) }
  }

  /**
   * Calls `onEvent` for each change after `resourceVersion` until the server ends the stream.
   * @throws ApiError (410 when the version is too old), ConnectionError when the stream broke or outlived its deadline
   */
  async watch<T extends KubeObject>(
    kind: ApiResource<T>,
    { namespace, ...selectors }: Selection,
    stream: {
      readonly resourceVersion: string
      /** The server ends the stream after this time. */
      readonly timeoutSeconds: number
      /** The client ends it after this time if the server has not. */
      readonly deadlineMs: number
      readonly signal: AbortSignal
      readonly onOpen: () => void
      readonly onEvent: (event: WatchEvent<T>) => void
    },
  ): Promise<void> {
    const query = {
      ...selectors,
      watch: '1',
      allowWatchBookmarks: 'true',
      resourceVersion: stream.resourceVersion,
      timeoutSeconds: String(stream.timeoutSeconds),
    }
    const { signal, deadlineMs } = stream
    const exchange: Exchange = { method: 'GET', path: collectionPath(kind, namespace), query, signal, deadlineMs }
    await this.#exchangeAndReport(exchange, async answer => {
      if (answer.status !== 200) throw errorOf(answer, await bodyOf(answer))
      stream.onOpen()
      for await (const line of linesOf(answer.chunks)) {
        const event = parse(line) as { type?: string; object?: Record<string, unknown> & { metadata?: unknown } }
        const { type, object } = event
        if (type === 'ERROR') throw apiError(Number(object?.code ?? 500), object, undefined)
        if (type === 'BOOKMARK') {
          const metadata = object?.metadata as { resourceVersion?: string } | undefined
          if (metadata?.resourceVersion) stream.onEvent({ type, resourceVersion: metadata.resourceVersion })
        } else if (type === 'ADDED' || type === 'MODIFIED' || type === 'DELETED')
          stream.onEvent({ type, object: object as unknown as T })
      }
    })
  }

  /** Sends any request that has a JSON answer. @throws ApiError, ConnectionError, or the signal's reason */
  async send(
    request: Omit<Exchange, 'deadlineMs'> & { readonly deadlineMs?: number },
  ): Promise<Record<string, unknown>> {
    const exchange = { deadlineMs: REQUEST_TIMEOUT_MS, ...request }
    return await this.#exchangeAndReport(exchange, async answer => {
      const body = await bodyOf(answer)
      if (answer.status < 200 || answer.status > 299) throw errorOf(answer, body)
      if (typeof body !== 'object' || body === null)
        throw new ConnectionError(`${exchange.method} ${exchange.path}: the answer is not a JSON object`)
      return body as Record<string, unknown>
    })
  }

  /** Sends a request whose answer is plain text, such as a log. @throws as `send` */
  async text(request: Omit<Exchange, 'deadlineMs'>): Promise<string> {
    return await this.#exchangeAndReport({ deadlineMs: REQUEST_TIMEOUT_MS, ...request }, async answer => {
      if (answer.status !== 200) throw errorOf(answer, await bodyOf(answer))
      return await answerText(answer)
    })
  }

  /** Sends the request, passes its answer to `use`, and reports its status code and duration to `onAnswer`. */
  async #exchangeAndReport<T>(exchange: Exchange, use: (answer: HttpAnswer) => Promise<T>): Promise<T> {
    const started = performance.now()
    let code = '<error>'
    const count = () => {
      const seconds = (performance.now() - started) / 1_000
      const watch = exchange.query?.watch !== undefined
      this.#onAnswer({ code, method: exchange.method, host: this.#transport.host, watch, seconds })
    }
    try {
      return await this.#transport.exchange(exchange, async answer => {
        code = String(answer.status)
        return await use(answer)
      })
    } finally {
      count()
    }
  }
}

const errorOf = ({ status, headers }: HttpAnswer, body: unknown) =>
  apiError(status, body, retryAfterMs(headers['retry-after'], Date.now()))

/** Returns the parsed body, or undefined if it is not JSON. */
const bodyOf = async (answer: HttpAnswer): Promise<unknown> => tryParseJson(await answerText(answer))

/** Reads the whole body. @throws ConnectionError when it is cut or too long */
export const answerText = ({ chunks }: HttpAnswer): Promise<string> =>
  boundedText({ body: chunks }, MAX_API_ANSWER_BYTES, tooLong)

const tooLong = (): Error => new ConnectionError(`the answer is longer than ${MAX_API_ANSWER_BYTES} bytes`)

async function* linesOf(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
  const decoder = new StringDecoder('utf8')
  let rest = ''
  for await (const chunk of chunks) {
    const lines = (rest + decoder.write(chunk)).split('\n')
    rest = lines.pop() ?? ''
    if (rest.length > MAX_EVENT_BYTES)
      throw new ConnectionError(`a watch event is longer than ${MAX_EVENT_BYTES} bytes`)
    for (const line of lines) if (line.trim() !== '') yield line
  }
  if (rest.trim() !== '') throw new ConnectionError('the stream ended within an event')
}

function parse(line: string): unknown {
  try {
    return JSON.parse(line)
  } catch (error) {
    // An event must not be skipped, because its change would be lost for good.
    throw new ConnectionError('a watch event is not JSON', { cause: error })
  }
}
