// The HTTP server on a node's public port: health, status, metrics, blocks and accounts, transaction submission and
// events. The built-in node and the sidecars of clients both serve it.

import express, { type Express, type Request, type RequestHandler } from 'express'
import type { Registry } from 'prom-client'
import { WATCH_PROTOCOL } from '../../api/observing/status-change.ts'
import { MAX_NAMED_METRICS, type MetricsQuery, type NodeUsage } from '../../api/observing/usage.ts'
import { MAX_HASH_CHARS } from '../../api/values/hash.ts'
import { MAX_BATCH_BYTES } from '../../api/workload/batches.ts'
import { listen, type RunningServer } from '../../foundation/net/http-listener.ts'
import { packText } from '../../foundation/text/packed-text.ts'
import { readinessIn } from '../readiness.ts'
import { answerErrors, createApp } from './app.ts'
import { batchHandlers } from './batch.ts'
import { CompactStatus, wantsCompact } from './compact.ts'
import { HttpError, onlyMethods } from './errors.ts'
import { type EventStreamOptions, eventStream, type StatusSource } from './event-stream.ts'
import { hashOrHeight, hexParameter, integerQuery, onlyQuery, parameter, textQuery } from './input.ts'
import { routeUpgrades } from './upgrade.ts'
import type { NodeReader } from './view.ts'

/** One answer contains at most this many blocks. */
export const MAX_BLOCKS = 100
const DEFAULT_BLOCKS = 20
/**
 * The limit on one transaction in bytes, with room for any that the chain may allow. The JSON form may be twice as
 * large, because it is in hex.
 */
export const MAX_TRANSACTION_BODY_BYTES = 128 * 1024

export interface PublicOptions extends Pick<StatusSource, 'whenRunning'> {
  readonly host: string
  readonly port: number
  readonly view: NodeReader
  /**
   * The handler of sync-requests.ts. It is absent for the clients of other projects, whose chains our light node
   * cannot follow.
   */
  readonly sync?: RequestHandler
  /** Measures what the node uses of its machine. The result is undefined where that cannot be measured. */
  readonly usage?: (query: MetricsQuery) => Promise<NodeUsage | undefined>
  readonly metrics: { readonly registry: Registry; scrape(): Promise<string> }
  readonly events: EventStreamOptions
  /** Called with errors that are not the client's fault. */
  readonly onDefect: (error: unknown, path: string) => void
}

/** Starts listening. @throws the system's error for the address, such as EADDRINUSE */
export async function startPublicServer(options: PublicOptions): Promise<RunningServer> {
  return routeUpgrades(await listen(publicApp(options), options), WATCH_PROTOCOL)
}

export function publicApp(options: Omit<PublicOptions, 'host' | 'port'>): Express {
  const { view, sync, usage, metrics, events, onDefect } = options
  const app = createApp()

  /** Serves a path that can only be read. */
  const get = (path: string, handler: RequestHandler) => app.route(path).get(handler).all(onlyMethods('GET', 'HEAD'))
  /** Serves a read-only path that has no query parameters and answers with JSON. */
  const getJson = (path: string, answer: (request: Request) => unknown) =>
    get(path, async (request, response) => {
      onlyQuery(request)
      response.json(await answer(request))
    })

  get('/healthz', (_request, response) => {
    const reason = view.storeFailure()
    response.status(reason === undefined ? 200 : 503).json({ ok: reason === undefined, ...(reason && { reason }) })
  })
  get('/readyz', (_request, response) => {
    const { state, ...why } = readinessIn(view)
    response.status(state === 'ready' ? 200 : 503).json({ ready: state === 'ready', ...why })
  })
  const compact = new CompactStatus()
  const status = (request: Request) => (wantsCompact(request) ? compact.shorten(view.status()) : view.status())
  get('/status', async (request, response) => {
    if (textQuery(request, 'fresh') === 'true') await view.refresh?.()
    if (wantsCompact(request)) response.end(packText(JSON.stringify(status(request))))
    else response.json(status(request))
  })
  get('/v1/lists/:digest', (request, response) => {
    response
      .type('json')
      .send(orNotFound(compact.list(parameter(request, 'digest')), 'no recent status names this list'))
  })
  get('/metrics', async (_request, response) => {
    const text = await metrics.scrape()
    response.setHeader('content-type', metrics.registry.contentType)
    response.send(text)
  })

  get('/v1/events', eventStream(events, { ...options, status }))
  getJson('/v1/peers', () => ({ peers: view.peers() }))
  get('/v1/usage', async (request, response) => {
    onlyQuery(request, 'metrics', 'gauges')
    const selectors = (textQuery(request, 'metrics') ?? '').split('\n', MAX_NAMED_METRICS).filter(Boolean)
    const used = await usage?.({ selectors, withGauges: textQuery(request, 'gauges') === 'true' })
    response.json(orNotFound(used, 'usage is measured only for a running process, on Linux'))
  })
  getJson('/v1/equivocations', async () => ({ equivocations: await view.equivocations() }))
  get('/v1/blocks', async (request, response) => {
    onlyQuery(request, 'from', 'limit')
    const limit = integerQuery(request, 'limit', 1, MAX_BLOCKS, DEFAULT_BLOCKS)
    const latest = Math.max(0, view.status().head.height - limit + 1)
    const from = integerQuery(request, 'from', 0, Number.MAX_SAFE_INTEGER, latest)
    response.json({ blocks: await view.blocks(from, limit) })
  })
  getJson('/v1/blocks/:block', async request => {
    const id = hashOrHeight(request, 'block', view.hasOwnNotation)
    return orNotFound(await view.block(id), `this node does not have block ${id}`)
  })
  getJson('/v1/blocks/:block/transfers', async request => {
    const hash = hexParameter(request, 'block')
    return orNotFound(await view.transfers?.(hash), `this node does not have the transfers of block ${hash}`)
  })
  for (const [kind, handler] of Object.entries(batchHandlers(view)))
    app
      .route(`/v1/batch/${kind}`)
      .post(express.json({ limit: MAX_BATCH_BYTES }), handler)
      .all(onlyMethods('POST'))
  getJson('/v1/accounts/:address', async request => {
    const address = hexParameter(request, 'address')
    return orNotFound(await view.account(address), `no account ${address} in the head's state`)
  })
  getJson('/v1/transactions/:id', async request => {
    const id = view.hasOwnNotation ? parameter(request, 'id', MAX_HASH_CHARS) : hexParameter(request, 'id')
    return orNotFound(await view.transaction(id), `this node does not know transaction ${id}`)
  })
  if (sync) get('/v1/sync/:method/:request', sync)
  app.post(
    '/v1/transactions',
    express.raw({ type: 'application/octet-stream', limit: MAX_TRANSACTION_BODY_BYTES }),
    express.json({ type: 'application/json', limit: 2 * MAX_TRANSACTION_BODY_BYTES + 64, strict: true }),
    async (request, response) => {
      onlyQuery(request)
      const failure = view.storeFailure()
      if (failure !== undefined) throw new HttpError('busy', failure)
      const submission = await view.submit(transactionBytes(request))
      switch (submission.kind) {
        case 'accepted':
          response.status(202).json({ id: submission.id })
          return
        case 'known':
          response.json({ id: submission.id })
          return
        case 'malformed':
          throw new HttpError('bad-request', `body: ${submission.reason}`, 'body')
        case 'busy':
          throw new HttpError('busy', submission.reason)
        case 'refused':
          throw new HttpError('refused', submission.reason)
      }
    },
  )

  app.all('/v1/transactions', onlyMethods('POST'))
  return answerErrors(app, { onDefect })
}

function orNotFound<T>(value: T | undefined, message: string): T {
  if (value === undefined) throw new HttpError('not-found', message)
  return value
}

function transactionBytes(request: Request): Uint8Array {
  const body: unknown = request.body
  if (body instanceof Uint8Array) {
    if (body.byteLength === 0) throw new HttpError('bad-request', 'body: empty', 'body')
    return body
  }
  if (!request.is('application/json')) {
    const type = 'application/octet-stream (SSZ bytes) or application/json ({"hex": "…"})'
    throw new HttpError('unsupported-media-type', `content-type: expected ${type}`, 'content-type')
  }
  const hex = typeof body === 'object' && body !== null && 'hex' in body ? body.hex : undefined
  if (typeof hex !== 'string' || !/^(0x)?([0-9a-fA-F]{2})+$/.test(hex)) {
    throw new HttpError('bad-request', 'hex: expected an even number of hex digits', 'hex')
  }
  return Buffer.from(hex.replace(/^0x/, ''), 'hex')
}
