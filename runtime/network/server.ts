// The HTTP server of the net agent. protocol.ts describes its API.

import { type Express, json, type RequestHandler, type Response, Router } from 'express'
import type { z } from 'zod'
import { agentMetrics } from '../../api/metrics/agent.ts'
import { registerMetrics } from '../../foundation/metrics/metrics-registry.ts'
import { listen, type RunningServer } from '../../foundation/net/http-listener.ts'
import { metricsAnswer } from '../../foundation/net/plain-server.ts'
import { BUILD_ID } from '../../foundation/programs/build-id.ts'
import { answerErrors, createApp, type HttpFailure } from '../http/app.ts'
import { asHttpError, HttpError, onlyMethods } from '../http/errors.ts'
import { LeaseRefused, type RunClaim } from './experiment-rows.ts'
import { KernelRefused } from './kernel.ts'
import { Busy, type KernelLinks, Unsupported } from './kernel-links.ts'
import { MAX_AGENT_REQUEST_BYTES } from './limits.ts'
import { KernelLinksMeters } from './metrics.ts'
import { PackedClasses } from './packed-classes.ts'
import {
  type ContainerOrder,
  type ContainerReport,
  containerOrderSchema,
  frozenLeaseSchema,
  gateSchema,
  leaseSchema,
  type PodReference,
  rowsSchema,
} from './protocol.ts'
import { ForeignScheduler } from './traffic-control/schedulers.ts'

/** A runner may have a request under way for each fault in each pod of the machine. */
const MAX_CONNECTIONS = 4_096
const POD_NAME = /^[a-z0-9][-a-z0-9.]{0,252}$/
const POD_UID = /^[-a-z0-9]{1,64}$/
const EXPERIMENT = /^[-a-z0-9._]{1,253}$/

export interface AgentRequest {
  readonly token: string
  readonly pod: PodReference
  /** False when it only reads or ends link rules. */
  readonly changes: boolean
}

export interface AgentAdmitted {
  readonly links: KernelLinks
  /** Sends signals to the node's container. It is present only for a pod without a node supervisor. */
  readonly container?: {
    send(order: ContainerOrder): Promise<ContainerReport>
    renew(leaseMs: number): Promise<boolean>
    thaw(): Promise<boolean>
  }
  /** The caller's experiments have this name, or begin with it and a dot. */
  readonly run: string
  /** The absolute end of the run, milliseconds since the epoch. */
  readonly notAfter: number
}

export interface ServerOptions {
  readonly port: number
  /**
   * Checks the caller's token, and returns the kernel links of the pod.
   * @throws HttpError
   */
  readonly admit: (request: AgentRequest) => Promise<AgentAdmitted>
  /** Returns the kernel links of all pods, for the metrics. */
  readonly allLinks: () => readonly KernelLinks[]
  /** Runs the preflight again. */
  readonly retry: () => Promise<void>
  readonly onRefused: (code: string, message: string) => void
  readonly onDefect: (error: unknown, path: string) => void
}

/**
 * Starts listening.
 * @throws The system's error, such as EADDRINUSE.
 */
export const startServer = (options: ServerOptions): Promise<RunningServer> =>
  listen(agentApp(options), { port: options.port, maxConnections: MAX_CONNECTIONS })

function agentApp(options: ServerOptions): Express {
  const { trellis_agent_requests_refused_total } = agentMetrics
  const ofMachine = registerMetrics({ trellis_agent_requests_refused_total })
  const app = createApp()
  app.get('/healthz', (_request, response) => response.json({ status: 'ok', build: BUILD_ID }))
  app.get('/metrics', async (_request, response) => {
    const meters = options.allLinks().map(({ meters }) => meters)
    const { type, body } = metricsAnswer(await KernelLinksMeters.scrape(meters, ofMachine))
    response.set('content-type', type).end(body)
  })
  const admit: RequestHandler = async ({ method, headers, params }, response, next) => {
    const name = String(params.name)
    const uid = String(params.uid)
    const [, token] = /^Bearer (\S+)$/i.exec(headers.authorization ?? '') ?? []
    if (token === undefined) throw new HttpError('unauthorized', 'needs a token as `authorization: Bearer`')
    if (!POD_NAME.test(name) || !POD_UID.test(uid))
      throw new HttpError('not-found', 'no pod can have this name and uid')
    const admitted = await options.admit({ token, pod: { name, uid }, changes: !['GET', 'DELETE'].includes(method) })
    const { links, container, run, notAfter } = admitted
    const experiment = String(params.experiment ?? run)
    response.locals = { links, container, claim: { experiment, notAfter } }
    if (!EXPERIMENT.test(experiment)) throw new HttpError('not-found', 'no experiment can have this name')
    if (!`${experiment}.`.startsWith(`${run}.`)) throw new HttpError('forbidden', `the token is for the run ${run}`)
    next()
  }
  app.use('/v1/pods/:name/:uid', podRoutes(admit, options))
  const explain = (error: unknown, { locals }: Response): HttpFailure => {
    const failure = explainRefusal(error)
    const { links } = locals as Partial<AgentAdmitted>
    if (links) links.meters.refused(failure.code)
    else ofMachine.get('trellis_agent_requests_refused_total').inc({ code: failure.code })
    options.onRefused(failure.code, failure.message)
    return failure
  }
  return answerErrors(app, { onDefect: options.onDefect, explain })
}

/** Returns the routes of a pod. Each reads its body only after `admit`. */
function podRoutes(admit: RequestHandler, { retry }: ServerOptions): Router {
  const packed = new PackedClasses()
  const router = Router({ mergeParams: true })
  const readBody = json({ limit: MAX_AGENT_REQUEST_BYTES, type: () => true, inflate: false })
  const route = (path: string) => router.route(path).all(admit, readBody)
  const preflight = answering(({ primitives }) => ({ primitives }))
  const tryAgain: RequestHandler = (_request, _response, next) => retry().then(() => next())
  route('/preflight').get(preflight).post(tryAgain, preflight).all(onlyMethods('GET', 'POST'))
  route('/gate')
    .put(answering((links, { notAfter }, body) => links.gate(checked(gateSchema, body).ports, notAfter)))
    .all(onlyMethods('PUT'))
  route('/signal')
    .post(onContainer((container, body) => container.send(checked(containerOrderSchema, body))))
    .all(onlyMethods('POST'))
  route('/frozen')
    .put(onContainer((container, body) => container.renew(checked(frozenLeaseSchema, body).leaseMs)))
    .delete(onContainer(container => container.thaw()))
    .all(onlyMethods('PUT', 'DELETE'))
  route('/experiments/:experiment')
    .get(answering((links, claim) => links.report(claim)))
    .put(answering((links, claim, body) => links.put(claim, checked(rowsSchema, packed.expand(body)))))
    .delete(answering((links, claim) => links.end(claim)))
    .all(onlyMethods('GET', 'PUT', 'DELETE'))
  route('/experiments/:experiment/lease')
    .post(answering((links, claim, body) => links.renew(claim, checked(leaseSchema, body).until)))
    .all(onlyMethods('POST'))
  return router
}

/** Returns a handler that answers with the result of `act`. */
function answering(act: (links: KernelLinks, claim: RunClaim, body: unknown) => unknown): RequestHandler {
  return async ({ body }, response) =>
    response.json((await act(response.locals.links, response.locals.claim, body)) ?? {})
}

function onContainer(
  act: (container: NonNullable<AgentAdmitted['container']>, body: unknown) => unknown,
): RequestHandler {
  return async ({ body }, response) => {
    if (!response.locals.container) throw new HttpError('forbidden', 'only its supervisor signals the node in this pod')
    response.json(await act(response.locals.container, body))
  }
}

function checked<T extends z.ZodType>(schema: T, body: unknown): z.output<T> {
  const parsed = schema.safeParse(body)
  if (parsed.success) return parsed.data
  const [issue] = parsed.error.issues
  throw new HttpError('bad-request', issue?.message ?? 'invalid body', issue?.path.join('.') || 'body')
}

function explainRefusal(error: unknown): HttpFailure & { readonly code: string } {
  const { message, field } = error as Error & { field?: string }
  if (error instanceof LeaseRefused) {
    const status = { unknown: 404, ended: 409, 'too-long': 422, 'too-late': 422, 'too-many': 422 }[error.code]
    return { status, code: error.code, message, field }
  }
  if (error instanceof Unsupported) return { status: 501, code: 'unsupported', message, field }
  if (error instanceof ForeignScheduler) return { status: 409, code: 'foreign-scheduler', message }
  if (error instanceof Busy) return { status: 503, code: 'busy', message }
  if (error instanceof KernelRefused) return { status: 500, code: 'kernel-refused', message }
  return asHttpError(error)
}
