// The HTTP API of the store of results (README.md), which keeps the record, the report and the logs of each run in a
// cluster. It also deletes old results and replaces the keys of readers at intervals.

import type { IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { Request, Response } from 'express'
import pLimit from 'p-limit'
import { memoryBytes } from '../../api/values/quantity.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { boundedText } from '../../foundation/net/bounded-text.ts'
import { listen, type RunningServer } from '../../foundation/net/http-listener.ts'
import { answerErrors, createApp, type HttpFailure } from '../../runtime/http/app.ts'
import type { Log } from '../../runtime/observe/log.ts'
import type { Api } from '../runtime/api.ts'
import { isNotFound } from '../runtime/api-error.ts'
import { ResultAccess } from './access.ts'
import type { ResultBackend } from './backend.ts'
import type { ResultStoreConfig } from './config.ts'
import {
  MAX_RESULT_SUMMARY_BYTES,
  RESULT_ID,
  RESULT_NAMESPACE,
  RESULT_PART,
  RESULTS_ACCESS_OBJECT,
  RESULTS_KEY_HEADER,
  ResultStoreError,
  resultSummarySchema,
  storeFactsSchema,
} from './protocol.ts'
import { ResultStore, resultIsGone } from './store.ts'

/** The store keeps at most this many results, whose index takes about 30 MB. */
const MAX_RESULTS = 10_000
/** Results may fill this share of a volume. The rest is left for its file system. */
const USABLE_SHARE = 0.9
/** The interval at which old results are deleted and the keys of readers are replaced. */
const HOUSEKEEPING_MS = 600_000
const UPLOAD_WITHIN_MS = 600_000
const PUBLISHED_AT_A_TIME = 8
const DAY_MS = 86_400_000
const RESULTS = '/v1/namespaces/:namespace/results'

type ResultPlace = Readonly<Record<'namespace' | 'id' | 'part', string>>

export interface ResultServerOptions {
  readonly config: ResultStoreConfig
  readonly backend: ResultBackend
  readonly api: Api
  readonly log: Log
  /** Closes the server. */
  readonly signal: AbortSignal
}

/** Reads the index, and then serves the results. @throws The back end's error, also if the back end is not writable. */
export async function serveResults({ config, backend, api, log, signal }: ResultServerOptions): Promise<RunningServer> {
  await backend.put('probe/write', Readable.from([Buffer.from('x')]), 1)
  await backend.delete('probe/write')
  const store = await ResultStore.open(backend, {
    maxAgeMs: config.retentionDays * DAY_MS,
    maxBytes: USABLE_SHARE * memoryBytes(config.size),
    maxResults: MAX_RESULTS,
  })
  const access = new ResultAccess(api, config.service, signal)
  const isServed = (namespace: string): boolean =>
    config.namespaces.length === 0 || config.namespaces.includes(namespace)

  const publishKey = (namespace: string): Promise<void> =>
    access.publishKey(namespace).catch(error => {
      if (!isNotFound(error)) log.warn('the key of readers was not written', { namespace, error: String(error) })
    })

  async function pruneAndRotateKeys(): Promise<void> {
    await store.prune().catch(error => log.warn('old results could not be deleted', { error: String(error) }))
    const namespaces = store.namespaces().filter(isServed)
    access.rotateKeys(namespaces)
    await pLimit(PUBLISHED_AT_A_TIME).map(namespaces, publishKey)
  }

  /** Accepts a token that was made for this result, or the namespace's key for a GET. @throws ResultStoreError 403 */
  async function authorize({ method, headers }: IncomingMessage, namespace: string, id: string | undefined) {
    if (!isServed(namespace)) throw new ResultStoreError(403, `it does not serve the namespace ${namespace}`)
    const token = /^Bearer (.+)$/.exec(headers.authorization ?? '')?.[1]
    if (token && id && (await access.mayWrite(namespace, id, token))) return
    if (token || method !== 'GET') throw new ResultStoreError(403, 'this needs a token that was made for the result')
    if (!access.mayRead(namespace, String(headers[RESULTS_KEY_HEADER])))
      throw new ResultStoreError(403, `this needs the present key in the ConfigMap ${RESULTS_ACCESS_OBJECT}`)
  }

  const app = createApp()
  app.get('/v1/store', (_request, response) => response.json(storeFactsSchema.parse(config)))
  /** Returns a handler that checks the path and the rights, acts, and answers with the result or the list of them. */
  function guarded(act?: (place: ResultPlace, request: Request, response: Response) => Promise<unknown>) {
    return async (request: Request, response: Response): Promise<void> => {
      const { namespace = '', id = '', part = '' } = request.params as Partial<ResultPlace>
      if (!RESULT_NAMESPACE.test(namespace) || (id && !RESULT_ID.test(id)) || (part && !RESULT_PART.test(part)))
        throw new ResultStoreError(400, 'there is no such path')
      await authorize(request, namespace, id)
      response.set('cache-control', 'no-store')
      await act?.({ namespace, id, part }, request, response)
      if (response.headersSent) return
      const found = id ? store.find(namespace, id) : store.list(namespace)
      if (!found) throw resultIsGone(id)
      response.json(found)
    }
  }
  app.get(`${RESULTS}{/:id}`, guarded())
  app.put(
    `${RESULTS}/:id`,
    guarded(async ({ namespace, id }, request) => {
      await store.putSummary(namespace, id, await summaryIn(request))
      // The key is written each time, because the namespace may have been deleted and created again.
      await publishKey(namespace)
    }),
  )
  app
    .route(`${RESULTS}/:id/parts/:part`)
    .get(guarded(async ({ namespace, id, part }, _, out) => pipeline(await store.getPart(namespace, id, part), out)))
    .put(guarded(({ namespace, id, part }, request) => store.putPart(namespace, id, part, request, lengthOf(request))))
  app.all(`${RESULTS}/:id{/parts/:part}`, ({ method }) => {
    throw new ResultStoreError(405, `${method} is not allowed here`)
  })
  // An unknown path gets 400, because clients take 404 to mean that a result is gone.
  app.use(() => {
    throw new ResultStoreError(400, 'there is no such path')
  })
  const explain = (error: unknown, { req }: Response): HttpFailure => {
    // Any other error is one of the back end, or of the API server.
    const isKnown = error instanceof ResultStoreError || error instanceof URIError
    const { message, status } = error as HttpFailure
    if (!isKnown || status >= 500) log.warn('a request failed', { path: req.url, error: message })
    return { status: isKnown ? status : 502, message }
  }
  answerErrors(app, { explain, errorBody: ({ message }) => ({ error: message }) })

  await pruneAndRotateKeys()
  const timer = setInterval(pruneAndRotateKeys, HOUSEKEEPING_MS)
  signal.addEventListener('abort', () => clearInterval(timer), { once: true })
  const server = await listen(app, { host: config.host, port: config.port, signal })
  server.listening.requestTimeout = UPLOAD_WITHIN_MS
  return server
}

/** Returns the declared length of an upload. It can be trusted, because Node.js ends a request with another length. */
function lengthOf({ headers }: IncomingMessage): number {
  const bytes = Number(headers['content-length'])
  if (!(bytes > 0)) throw new ResultStoreError(411, 'an upload needs a Content-Length')
  return bytes
}

async function summaryIn(request: IncomingMessage) {
  const invalid = (why: string): Error => new ResultStoreError(400, `the summary is not valid: ${why}`)
  if (lengthOf(request) > MAX_RESULT_SUMMARY_BYTES) throw invalid(`it has more than ${MAX_RESULT_SUMMARY_BYTES} bytes`)
  const parsed = resultSummarySchema.safeParse(
    tryParseJson(await boundedText({ body: request }, MAX_RESULT_SUMMARY_BYTES)),
  )
  if (!parsed.success) throw invalid(parsed.error.issues.map(({ path }) => path.join('.')).join(', '))
  return parsed.data
}
