// The operator's read API (api/cluster/read-api.ts): JSON and server-sent events, no writes, no secrets. Clients reach
// it through the API server's service proxy, which checks their rights. Paths are relative, because the proxy adds
// a prefix.

import type { Express, Request } from 'express'
import type { NodeView } from '../../api/cluster/read-api.ts'
import { fetchPeers } from '../../chaos/target/node-client.ts'
import { NodeWatcher } from '../../chaos/target/node-watcher.ts'
import { listen, type RunningServer } from '../../foundation/net/http-listener.ts'
import { BUILD_ID } from '../../foundation/programs/build-id.ts'
import { answerErrors, createApp, type HttpFailure } from '../../runtime/http/app.ts'
import { HttpError, onlyMethods } from '../../runtime/http/errors.ts'
import { onlyQuery } from '../../runtime/http/input.ts'
import { MAX_READERS, READER_HEARTBEAT_MS, stream } from './event-stream.ts'
import { LiveViews } from './live-views.ts'
import type { ReadSource, TestnetName } from './source.ts'

/** The limit has room for all streams, and for as many other requests. */
const MAX_CONNECTIONS = 2 * MAX_READERS
/** Streams send heartbeats, so a connection that is idle for so long is dead. */
const IDLE_TIMEOUT_MS = 60_000
/** This limit is larger than usual, because the API server adds headers to those of the client. */
const MAX_HEADER_BYTES = 16 * 1024
/** One stream carries the events of at most this many nodes. */
const MAX_NODES_OF_STREAM = 64
const MAX_NAME_CHARS = 63
const READING = ['GET', 'HEAD']

export interface ReadApiOptions {
  readonly host: string
  /** The port to listen on, or 0 for any free port. */
  readonly port: number
  readonly source: ReadSource
  readonly watcher?: NodeWatcher
  /** Called for errors that the client did not cause. */
  readonly onDefect?: (error: unknown, path: string) => void
  readonly heartbeatMs?: number
  readonly minIntervalMs?: number
}

/** Starts the server of the read API. @throws A system error, such as EADDRINUSE or EACCES. */
export async function serveReadApi(options: ReadApiOptions): Promise<RunningServer> {
  const { host, port } = options
  const limits = {
    maxConnections: MAX_CONNECTIONS,
    idleTimeoutMs: IDLE_TIMEOUT_MS,
    maxHeaderBytes: MAX_HEADER_BYTES,
  }
  return await listen(readApi(options), { host, port, ...limits })
}

const TESTNET = '/v1/namespaces/:namespace/testnets/:name'
const routes = {
  build: '/v1/build',
  testnets: '/v1/testnets',
  testnet: TESTNET,
  nodes: `${TESTNET}/nodes`,
  heads: `${TESTNET}/heads`,
  peers: `${TESTNET}/nodes/:node/peers`,
  events: `${TESTNET}/events`,
} as const

function readApi({
  source,
  watcher = new NodeWatcher(),
  onDefect = () => {},
  heartbeatMs = READER_HEARTBEAT_MS,
  minIntervalMs,
}: ReadApiOptions): Express {
  const views = new LiveViews(source, minIntervalMs)
  let readers = 0
  const app = createApp()
  app.use((request, response, next) => {
    if (!READING.includes(request.method)) return onlyMethods(...READING)(request, response, next)
    response.setHeader('Cache-Control', 'no-store')
    response.setHeader('X-Content-Type-Options', 'nosniff')
    const unready = source.unready()
    next(unready && new HttpError('busy', `${unready}; ask again in a few seconds`))
  })

  app.get(routes.build, (request, response) => {
    onlyQuery(request)
    response.json({ build: BUILD_ID })
  })
  app.get(routes.testnets, (request, response) => {
    onlyQuery(request)
    response.json(source.testnets())
  })
  // A replica that does not lead, or has just started, begins to poll a testnet's nodes at the first request about it.
  app.use(TESTNET, async (request, response, next) => {
    await source.polled(testnetName(request))
    if (!response.destroyed) next()
  })
  app.get(routes.testnet, (request, response) => {
    onlyQuery(request)
    response.json(orNotFound(source.testnet(testnetName(request)), request))
  })
  app.get(routes.nodes, (request, response) => {
    onlyQuery(request)
    response.json(orNotFound(source.nodes(testnetName(request)), request))
  })
  app.get(routes.heads, (request, response) => {
    onlyQuery(request)
    response.json(orNotFound(source.heads(testnetName(request)), request))
  })
  app.get(routes.peers, async (request, response) => {
    onlyQuery(request)
    const node = nodeOf(orNotFound(source.nodes(testnetName(request)), request), parameter(request, 'node'))
    const ended = new AbortController()
    response.once('close', () => ended.abort())
    response.json(await peersOf(node, ended.signal))
  })
  app.get(routes.events, (request, response) => {
    onlyQuery(request, 'node')
    const testnet = testnetName(request)
    const chosen = chosenNodes(request, orNotFound(source.nodes(testnet), request))
    if (request.method === 'HEAD') return void response.type('text/event-stream').end()
    if (readers >= MAX_READERS)
      throw new HttpError('busy', `${readers} streams are open, which is the limit; close one, or request the lists`)
    if (!stream(response, testnet, chosen, { views, source, watcher, heartbeatMs })) throw testnetNotFound(testnet)
    readers++
    response.once('close', () => {
      readers--
    })
  })

  return answerErrors(app, { onDefect, errorBody })
}

/** Splits a message into what is wrong and its advice, which follows the last semicolon. */
function errorBody({ message }: HttpFailure) {
  const [, error = message, help = `there are ${Object.values(routes).join(', ')}`] =
    /^(.*); (.*)$/s.exec(message) ?? []
  return { error, help }
}

async function peersOf({ name, url, state, reason }: NodeView, signal: AbortSignal) {
  if (url === '')
    throw new HttpError('busy', `${name} has no address: it is ${state}${reason && `, ${reason}`}; ask when it runs`)
  try {
    return await fetchPeers(url, signal)
  } catch (error) {
    throw new HttpError(
      'bad-answer',
      `${name} at ${url} does not list its peers: ${(error as Error).message}; see its log`,
    )
  }
}

/**
 * Returns the nodes that `?node=a,b` or `?node=a&node=b` names. `all` works in small testnets. Without the parameter,
 * the stream has no node events.
 */
function chosenNodes(request: Request, nodes: readonly NodeView[]): readonly string[] {
  const value: unknown = request.query.node
  if (value === undefined) return []
  const words = [value].flat().flatMap(text => String(text).split(','))
  const names = words.includes('all') ? nodes.map(({ name }) => name) : [...new Set(words)]
  if (names.length > MAX_NODES_OF_STREAM)
    throw new HttpError(
      'bad-request',
      `node: ${names.length} nodes, and a stream carries ${MAX_NODES_OF_STREAM}; name some: ?node=miner-0,miner-1`,
    )
  for (const name of names) nodeOf(nodes, name)
  return names
}

function nodeOf(nodes: readonly NodeView[], name: string): NodeView {
  const node = nodes.find(candidate => candidate.name === name)
  if (node) return node
  throw new HttpError('not-found', `there is no node ${name.slice(0, MAX_NAME_CHARS)}; see the list of nodes`)
}

function orNotFound<T>(value: T | undefined, request: Request): T {
  if (value === undefined) throw testnetNotFound(testnetName(request))
  return value
}

const testnetNotFound = ({ namespace, name }: TestnetName) =>
  new HttpError('not-found', `there is no testnet ${name} in namespace ${namespace}; see ${routes.testnets}`)

const testnetName = (request: Request): TestnetName => ({
  namespace: parameter(request, 'namespace'),
  name: parameter(request, 'name'),
})

/** Returns a parameter of the request's path. @throws HttpError unless the value is a DNS label. */
function parameter(request: Request, field: string): string {
  const value = request.params[field]
  if (typeof value === 'string' && value.length <= MAX_NAME_CHARS && /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/.test(value))
    return value
  throw new HttpError(
    'bad-request',
    `${field}: expected a name; lowercase letters, digits and dashes, ${MAX_NAME_CHARS} at most`,
  )
}
