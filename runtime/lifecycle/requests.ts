// Requests that act on the node's own process, on the administration port:
//
//   PUT    /v1/lifecycle/kill   {"until", "wipe"?}   kills the node; the process that replaces it stands by until then, and
//                                                    starts without its chain after `wipe`
//   PUT    /v1/lifecycle/kill   {"until", "loss"}    the same for a node that is paused or down, after a power loss or damage
//                                                    (`FileLoss`). The response has the evidence in "lost"
//   DELETE /v1/lifecycle/kill               ends the standby now
//   PUT    /v1/lifecycle/pause  {"until"}   stops the process until then
//   DELETE /v1/lifecycle/pause              continues it now
//   POST   /v1/lifecycle/restart            shuts the node down; its supervisor starts another process
//   GET    /v1/lifecycle                    shows the state
//
// Times are absolute, milliseconds since the epoch, and may be years ahead. The requests are served by the running node,
// by a node on standby, and by the child of a paused node. A request for a state that holds already succeeds. All respond
// with {"state", "until"?, "pid"}. `pid` is the process that this request ended or stopped, null when it did not have to;
// for GET it is the node's process, null while the node is down. A pause adds "runningThreads" if some did not stop.

import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { LostData } from '../../api/host-faults.ts'
import { boundedText } from '../../foundation/bounded-text.ts'
import { HttpError } from '../http/errors.ts'

/** The latest time that a Date can hold. */
const MAX_DATE_MS = 8.64e15
const MAX_BODY_BYTES = 1_024

type LifecycleState = { readonly state: 'running' } | { readonly state: 'killed' | 'paused'; readonly until: number }

/** The actions resolve when they are prepared; `afterwards` carries them out. */
export interface LifecycleActions {
  state(): LifecycleState
  /** The node's process; null while it is down. */
  readonly pid: number | null
  kill(until: number, wipe: boolean, loss?: unknown): Promise<ActionResult>
  revive(): Promise<ActionResult>
  pause(until: number): Promise<ActionResult | HandOver>
  resume(): Promise<ActionResult>
  restart(): Promise<ActionResult>
}
export interface ActionResult {
  /** The process that the action ends or stops; null when there is none. */
  readonly pid: number | null
  readonly lost?: LostData | undefined
  /** To be called once the response is sent. */
  readonly afterwards?: () => void
}
export const noAction: ActionResult = { pid: null }
/** Another process carries out the action and then responds over this connection. */
interface HandOver {
  handOver(connection: Socket): void
}

export const isLifecycle = (path: string): boolean => path === '/v1/lifecycle' || path.startsWith('/v1/lifecycle/')

/** Responds to an authorized request. @throws HttpError before anything is sent */
export async function answerLifecycle(
  request: IncomingMessage,
  response: ServerResponse,
  path: string,
  acts: LifecycleActions,
): Promise<void> {
  const { method = '' } = request
  const done = await act(method, path, request, acts)
  if ('handOver' in done) {
    const { socket } = request
    response.detachSocket(socket)
    return done.handOver(socket)
  }
  const { pid, lost, afterwards } = done
  if (afterwards) response.once('finish', () => setImmediate(afterwards))
  response.writeHead(200, { 'content-type': 'application/json', ...(afterwards && { connection: 'close' }) })
  response.end(JSON.stringify({ ...acts.state(), pid, lost }))
}

async function act(
  method: string,
  path: string,
  request: IncomingMessage,
  acts: LifecycleActions,
): Promise<ActionResult | HandOver> {
  switch (path) {
    case '/v1/lifecycle':
      return allowed(method, { GET: async () => ({ pid: acts.pid }) })
    case '/v1/lifecycle/kill': {
      const kill = async () => {
        const { until, wipe, loss } = await termsOf(request)
        return await acts.kill(until, wipe, loss)
      }
      return allowed(method, { PUT: kill, DELETE: () => acts.revive() })
    }
    case '/v1/lifecycle/pause':
      return allowed(method, {
        PUT: async () => await acts.pause((await termsOf(request)).until),
        DELETE: () => acts.resume(),
      })
    case '/v1/lifecycle/restart':
      return allowed(method, { POST: () => acts.restart() })
    default:
      throw new HttpError('not-found', `no such route: ${method} ${path.slice(0, 200)}`)
  }
}

async function allowed(
  method: string,
  by: Readonly<Record<string, () => Promise<ActionResult | HandOver>>>,
): Promise<ActionResult | HandOver> {
  const found = by[method]
  if (found) return await found()
  throw new HttpError(
    'method-not-allowed',
    `${method} is not allowed on this path; use ${Object.keys(by).join(' or ')}`,
  )
}

interface Terms {
  readonly until: number
  readonly wipe: boolean
  /** This is not checked yet (requested-loss.ts). */
  readonly loss?: unknown
}

/** @throws HttpError for a body that is not valid, or a time that has passed */
export async function termsOf(request: IncomingMessage): Promise<Terms> {
  const tooLong = () => new HttpError('too-large', 'the body is too large', 'body')
  const terms = termsIn(await boundedText({ body: request }, MAX_BODY_BYTES, tooLong))
  if (terms === undefined)
    throw new HttpError('bad-request', 'body: expected {"until": milliseconds since the epoch}', 'body')
  const left = terms.until - Date.now()
  if (left <= 0) throw new HttpError('refused', `until: was ${-left} ms ago; are both clocks right?`, 'until')
  return terms
}

/**
 * Returns the terms of `{"until": ..., "wipe"?: ...}`; undefined for anything else. Written without a library, so that the pause's child
 * starts fast.
 */
export function termsIn(text: string): Terms | undefined {
  try {
    const { until, wipe = false, loss } = JSON.parse(text) as { until?: unknown; wipe?: unknown; loss?: unknown }
    const isDate = typeof until === 'number' && Number.isSafeInteger(until) && until > 0 && until <= MAX_DATE_MS
    return isDate && typeof wipe === 'boolean' ? { until, wipe, loss } : undefined
  } catch {
    return undefined
  }
}

/** A listener for servers without other routes. `authorize` throws HttpError for a request that is not allowed. */
export function lifecycleListener(
  acts: LifecycleActions,
  authorize: (request: IncomingMessage) => void,
): RequestListener {
  return (request, response) => {
    const [path = ''] = (request.url ?? '').split('?')
    const answer = async (): Promise<void> => {
      authorize(request)
      if (!isLifecycle(path)) throw new HttpError('busy', `the node is ${acts.state().state}`)
      await answerLifecycle(request, response, path, acts)
    }
    answer().catch(error => answerError(response, error))
  }
}

export function answerError(response: ServerResponse, error: unknown): void {
  const { status, code, message } = error instanceof HttpError ? error : new HttpError('internal', String(error))
  if (response.headersSent) return void response.destroy()
  response.writeHead(status, { 'content-type': 'application/json' })
  response.end(JSON.stringify({ error: { code, message } }))
}

/** Answers the liveness probe, so that no supervisor restarts the process; all other requests go to `others`. */
export const livenessListener =
  (others: (response: ServerResponse) => void): RequestListener =>
  (request, response) => {
    if (request.url !== '/healthz') return others(response)
    response.writeHead(200, { 'content-type': 'application/json' })
    response.end(JSON.stringify({ status: 'ok' }))
  }
