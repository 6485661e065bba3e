// The supervisor's control endpoint: HTTP on loopback with a token that only this user can read (control.json, 0600).
// Not a Unix socket, because its path is limited to about 100 bytes and that of a state folder may be longer.

import { randomBytes } from 'node:crypto'
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import { unescape as decodeLeniently } from 'node:querystring'
import { fileLossSchema } from '../api/host-faults.ts'
import { boundedText } from '../foundation/bounded-text.ts'
import { listen, type RunningServer } from '../foundation/http-listener.ts'
import { isSameSecret } from '../foundation/same-secret.ts'
import type { LocalError } from './errors.ts'
import type { Namespaces } from './network/namespaces.ts'
import { linkCalls } from './network/protocol.ts'
import { otherBuildSchema } from './other-build.ts'
import { controlFile, writeFileWhole } from './state-folder.ts'
import { type NodeAction, nodeActions } from './supervised-node.ts'
import type { Supervisor } from './supervisor.ts'

/** A run sends the rows of all nodes at the same time. */
const MAX_CONNECTIONS = 1_024
const MAX_BODY_BYTES = 1_024 * 1_024

/**
 * Listens and writes control.json:
 *
 *   GET  /status                                    the record of the testnet
 *   POST /stop                                      ends it and keeps its data; the answer does not wait for that
 *   POST /nodes/NODE/ACTION?until=TIME&wipe=true&byHand=true    one of `nodeActions`; the answer is {"pid"}, what it ended or stopped.
 *                                                   The body of a restart may be an `OtherBuild`, and that of a kill a `FileLoss`
 *   POST /links/CALL                                one of `LinkCalls`, where the testnet has namespaces; the answer is {"result"}
 */
export async function serveControl(
  folder: string,
  supervisor: Supervisor,
  onStop: () => void,
  network?: Namespaces,
): Promise<RunningServer> {
  const token = randomBytes(32).toString('hex')
  const handler: RequestListener = (request, response) => {
    if (!isSameSecret(request.headers.authorization ?? '', `Bearer ${token}`))
      return answer(response, 401, { error: 'token missing or wrong' })
    void route(request, response, supervisor, onStop, network)
  }
  // No idle timeout: the answer is sent when the action is done, and each action has its own time limit.
  const limits = { maxConnections: MAX_CONNECTIONS, idleTimeoutMs: 0 }
  const server = await listen(handler, { host: '127.0.0.1', port: 0, ...limits })
  writeFileWhole(controlFile(folder), `${JSON.stringify({ url: `http://127.0.0.1:${server.port}`, token })}\n`)
  return server
}

async function route(
  request: IncomingMessage,
  response: ServerResponse,
  supervisor: Supervisor,
  onStop: () => void,
  network: Namespaces | undefined,
): Promise<void> {
  const url = new URL(request.url ?? '/', 'http://control')
  const [kind, name, action, ...rest] = url.pathname.split('/').slice(1).map(decodeLeniently)
  if (request.method === 'GET' && kind === 'status') return answer(response, 200, supervisor.record)
  if (request.method === 'POST' && kind === 'stop') {
    answer(response, 202, {})
    return onStop()
  }
  if (request.method === 'POST' && kind === 'nodes' && name && isAction(action) && rest.length === 0) {
    const end = url.searchParams.get('until')
    const until = end === null ? undefined : Number(end)
    if (until !== undefined && !Number.isSafeInteger(until))
      return answer(response, 400, {
        error: `until: expected milliseconds since the epoch, not ${JSON.stringify(end)}`,
      })
    const [wipe, byHand] = ['wipe', 'byHand'].map(name => url.searchParams.get(name) === 'true')
    try {
      const body = await boundedText({ body: request }, MAX_BODY_BYTES)
      const content: unknown = body === '' ? undefined : JSON.parse(body)
      const more =
        action === 'kill'
          ? { loss: fileLossSchema.optional().parse(content) }
          : { build: otherBuildSchema.optional().parse(content) }
      return answer(response, 200, await supervisor.act(name, action, { until, wipe, byHand, ...more }))
    } catch (error) {
      const { message, fix } = error as Partial<LocalError>
      return answer(response, 409, { error: message, fix })
    }
  }
  const call = linkCalls.find(known => known === name)
  if (request.method === 'POST' && kind === 'links' && call && network) {
    try {
      const body = await boundedText({ body: request }, MAX_BODY_BYTES)
      return answer(response, 200, { result: await network.call(call, JSON.parse(body)) })
    } catch (error) {
      return answer(response, 409, { error: (error as Error).message })
    }
  }
  answer(response, 404, { error: `no ${request.method} ${url.pathname} here` })
}

const isAction = (text: string | undefined): text is NodeAction => nodeActions.some(action => action === text)

function answer(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json', connection: 'close' })
  response.end(`${JSON.stringify(body)}\n`)
}
