// The agent's HTTP server (protocol.ts). Plain node:http, because it has few routes.

import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import type { z } from 'zod'
import { agentMetrics } from '../../api/metrics/agent.ts'
import { boundedText } from '../../foundation/bounded-text.ts'
import { listen, type RunningServer } from '../../foundation/http-listener.ts'
import { registerMetrics } from '../../foundation/metrics-registry.ts'
import { type Agent, Busy, Unsupported } from './agent.ts'
import { KernelRefused } from './kernel.ts'
import { LeaseRefused } from './leases.ts'
import { MAX_AGENT_REQUEST_BYTES } from './limits.ts'
import { AgentMeters } from './metrics.ts'
import { PackedClasses } from './packed-classes.ts'
import { AgentRefusal, gateSchema, leaseSchema, type PodReference, rowsSchema } from './protocol.ts'
import { ForeignScheduler } from './schedulers.ts'

/** A runner may have a request under way for each fault in each pod of the machine. */
const MAX_CONNECTIONS = 4_096
const ROUTE =
  /^\/v1\/pods\/([a-z0-9][-a-z0-9.]{0,252})\/([-a-z0-9]{1,64})\/(?:(preflight|gate)|experiments\/([-a-z0-9._]{1,253})(\/lease)?)$/

export interface AgentRequest {
  readonly token: string
  readonly pod: PodReference
  /** False when it only reads or ends rows. */
  readonly changes: boolean
}

export interface AgentAdmitted {
  readonly agent: Agent
  /** The caller's experiments have this name, or begin with it and a dot. */
  readonly run: string
  /** The absolute end of the run, milliseconds since the epoch. */
  readonly notAfter: number
}

export interface ServerOptions {
  readonly port: number
  /** Returns the agent of the pod. @throws AgentRefusal */
  readonly admit: (request: AgentRequest) => Promise<AgentAdmitted>
  /** Returns all agents, for the metrics. */
  readonly agents: () => readonly Agent[]
  /** Runs the preflight again. */
  readonly retry: () => Promise<void>
  readonly onRefused: (code: string, message: string) => void
  readonly onDefect: (error: unknown, path: string) => void
}

/** @throws the system's error: EADDRINUSE, EADDRNOTAVAIL */
export const startServer = (options: ServerOptions): Promise<RunningServer> =>
  listen(listener(options), { port: options.port, maxConnections: MAX_CONNECTIONS })

/** An answer that is an error: {"error": {"code", "message", "field"?}}. */
class HttpError extends Error {
  readonly status: number
  readonly code: string
  readonly field: string | undefined
  constructor(status: number, code: string, message: string, field?: string) {
    super(message)
    this.status = status
    this.code = code
    this.field = field
  }
}

function listener(options: ServerOptions): RequestListener {
  const { trellis_agent_requests_refused_total } = agentMetrics
  const ofMachine = registerMetrics({ trellis_agent_requests_refused_total })
  const packed = new PackedClasses()
  return (request, response) => {
    const [path = ''] = (request.url ?? '').split('?')
    let agent: Agent | undefined
    const answer = async (): Promise<unknown> => {
      const { method = '' } = request
      if (path === '/healthz') return { status: 'ok' }
      if (path === '/metrics') {
        allow(method, 'GET')
        const meters = options.agents().map(({ meters }) => meters)
        return new Exposition(await AgentMeters.scrape(meters, ofMachine))
      }
      const [, token] = /^Bearer (\S+)$/i.exec(request.headers.authorization ?? '') ?? []
      if (token === undefined) throw new AgentRefusal('unauthorized', 'needs a token as `authorization: Bearer`')
      const [, name, uid, ...route] = ROUTE.exec(path) ?? []
      if (!name || !uid) throw new HttpError(404, 'not-found', `no such route: ${path.slice(0, 200)}`)
      const admitted = await options.admit({ token, pod: { name, uid }, changes: !['GET', 'DELETE'].includes(method) })
      agent = admitted.agent
      return await act(request, route, admitted, options, packed)
    }
    answer()
      .catch(error => {
        const refused = asHttpError(error, () => options.onDefect(error, path))
        const { code, message } = refused
        if (agent) agent.meters.refused(code)
        else ofMachine.get('trellis_agent_requests_refused_total').inc({ code })
        options.onRefused(code, message)
        return refused
      })
      .then(result => send(response, result))
      .catch(error => options.onDefect(error, path))
  }
}

async function act(
  request: IncomingMessage,
  [fixed, experiment = '', lease]: readonly (string | undefined)[],
  { agent, run, notAfter }: AgentAdmitted,
  { retry }: ServerOptions,
  packed: PackedClasses,
): Promise<unknown> {
  const { method = '' } = request
  if (fixed === 'preflight') {
    allow(method, 'GET', 'POST')
    if (method === 'POST') await retry()
    return { primitives: agent.primitives }
  }
  if (fixed === 'gate') {
    allow(method, 'PUT')
    await agent.gate((await body(request, gateSchema)).ports, notAfter)
    return {}
  }
  if (!`${experiment}.`.startsWith(`${run}.`)) throw new AgentRefusal('forbidden', `the token is for the run ${run}`)
  const claim = { experiment, notAfter }
  if (lease) {
    allow(method, 'POST')
    const { until } = await body(request, leaseSchema)
    return await agent.renew(claim, until)
  }
  allow(method, 'GET', 'PUT', 'DELETE')
  if (method === 'PUT') return await agent.put(claim, await body(request, rowsSchema, sent => packed.expand(sent)))
  return method === 'DELETE' ? await agent.end(claim) : await agent.report(claim)
}

/** Prometheus' text format instead of JSON. */
class Exposition {
  readonly text: string
  constructor(text: string) {
    this.text = text
  }
}

function allow(method: string, ...methods: string[]): void {
  if (methods.includes(method)) return
  throw new HttpError(405, 'method-not-allowed', `${method} is not possible here; use ${methods.join(' or ')}`)
}

async function body<T extends z.ZodType>(
  request: IncomingMessage,
  schema: T,
  expand = (sent: unknown) => sent,
): Promise<z.output<T>> {
  const tooLarge = new HttpError(413, 'too-large', `the body is larger than ${MAX_AGENT_REQUEST_BYTES} bytes`, 'body')
  if (Number(request.headers['content-length'] ?? 0) > MAX_AGENT_REQUEST_BYTES) throw tooLarge
  // Reads and discards the rest of a body that is too large: a client that is still sending would not read the answer.
  const chunks = request.iterator({ destroyOnReturn: false })
  const parsed = schema.safeParse(
    expand(json(await boundedText({ body: chunks }, MAX_AGENT_REQUEST_BYTES, () => tooLarge))),
  )
  if (parsed.success) return parsed.data
  const [issue] = parsed.error.issues
  throw new HttpError(400, 'bad-request', issue?.message ?? 'invalid body', issue?.path.join('.') || 'body')
}

function json(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new HttpError(400, 'bad-request', `the body is not JSON: ${(error as Error).message}`, 'body')
  }
}

function asHttpError(error: unknown, onDefect: () => void): HttpError {
  if (error instanceof HttpError) return error
  if (error instanceof AgentRefusal)
    return new HttpError({ unauthorized: 401, forbidden: 403, unavailable: 503 }[error.code], error.code, error.message)
  if (error instanceof LeaseRefused) {
    const status = { unknown: 404, ended: 409, 'too-long': 422, 'too-late': 422, 'too-many': 422 }[error.code]
    return new HttpError(status, error.code, error.message, error.field)
  }
  if (error instanceof Unsupported) return new HttpError(501, 'unsupported', error.message, error.field)
  if (error instanceof ForeignScheduler) return new HttpError(409, 'foreign-scheduler', error.message)
  if (error instanceof Busy) return new HttpError(503, 'busy', error.message)
  onDefect()
  if (error instanceof KernelRefused) return new HttpError(500, 'kernel-refused', error.message)
  return new HttpError(500, 'internal', 'internal error; the agent’s log has more')
}

function send(response: ServerResponse, result: unknown): void {
  if (result instanceof Exposition) {
    response.writeHead(200, { 'content-type': 'text/plain; version=0.0.4; charset=utf-8' })
    return void response.end(result.text)
  }
  const failed = result instanceof HttpError
  if (failed && result.status === 401) response.setHeader('www-authenticate', 'Bearer')
  response.writeHead(failed ? result.status : 200, { 'content-type': 'application/json' })
  if (!failed) response.end(JSON.stringify(result))
  else response.end(JSON.stringify({ error: { code: result.code, message: result.message, field: result.field } }))
}
