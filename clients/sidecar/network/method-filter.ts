// A proxy in front of a client's JSON-RPC port that refuses the closed methods, over HTTP and WebSocket. No client
// can be relied on to do that itself. geth serves `testing`, which its node needs, only on the port of applications,
// and btcd lets even its limited user invalidate blocks.
import { readFileSync } from 'node:fs'
import * as http from 'node:http'
import * as https from 'node:https'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { WebSocket, WebSocketServer } from 'ws'
import { closedToPods, type MethodLists } from '../../../api/client/methods.ts'
import type { SidecarConfig } from '../../../api/configs/sidecar-config.ts'
import { required } from '../../../foundation/required.ts'
import { isBinaryBody, screenCalls, screenUrl } from './closed-methods.ts'

/** geth takes 5 MiB, and Bitcoin Core this much. */
const MAX_REQUEST_BYTES = 32 * 1_024 * 1_024
/** This limits one message to a caller, and everything that a caller has not read yet. */
const MAX_BUFFERED_BYTES = 64 * 1_024 * 1_024
const MAX_CONNECTIONS = 1_024
/** geth keeps an idle connection this long. With Node's five seconds, callers would often meet one that just closes. */
const KEEP_ALIVE_MS = 120_000

export interface FilteredPort extends MethodLists {
  readonly host: string
  readonly port: number
  /**
   * A filter in a pod drops the header `host`, because geth refuses names that it does not know, such as those of
   * a Service. On one machine `host` and `origin` stay, because by them a client keeps out the pages in a browser.
   */
  readonly isInPod?: boolean
  /** These are the client's files if it serves TLS. Callers see the same certificate. */
  readonly tls?: { readonly certificate: string; readonly key: string } | undefined
}

/** Returns what the filter before this port of the client needs to know. */
export function filteredPort(
  { client, dataDir }: Pick<SidecarConfig, 'client' | 'dataDir'>,
  name: string,
): FilteredPort {
  const { ports: _, tls: files, ...lists } = required(client.filter, 'the filter of port', name)
  const isInPod = client.filterPorts === undefined
  return {
    host: client.host,
    port: required(client.ports[name], 'the port', name),
    closedMethods: isInPod ? closedToPods(lists) : lists.closedMethods,
    openMethods: lists.openMethods,
    isInPod,
    tls: files && { certificate: join(dataDir, files.certificate), key: join(dataDir, files.key) },
  }
}

/** Each connection of a caller has one to the client, which may tie a login to it. */
const agents = new WeakMap<Duplex, http.Agent>()

function agentOf(caller: Duplex, hasTls: boolean): http.Agent {
  return agents.getOrInsertComputed(caller, () => {
    const agent = new (hasTls ? https : http).Agent({ keepAlive: true })
    caller.once('close', () => agent.destroy())
    return agent
  })
}

/** Returns a server that does not listen yet. @throws the system's error for the files of TLS */
export function createMethodFilter(client: FilteredPort): http.Server {
  const { tls } = client
  // Java's HttpClient offers an upgrade to HTTP/2 with each call, which then stays with HTTP/1.1.
  const shouldUpgradeCallback = ({ headers }: http.IncomingMessage): boolean =>
    headers.upgrade?.toLowerCase() === 'websocket'
  const server = tls
    ? https.createServer({ shouldUpgradeCallback, cert: readFileSync(tls.certificate), key: readFileSync(tls.key) })
    : http.createServer({ shouldUpgradeCallback })
  server.maxConnections = MAX_CONNECTIONS
  server.keepAliveTimeout = KEEP_ALIVE_MS
  server.on(
    'request',
    (request, response) => void forwardRequest(client, request, response).catch(() => response.destroy()),
  )
  const sockets = new WebSocketServer({ noServer: true, maxPayload: MAX_REQUEST_BYTES })
  server.on('upgrade', (request, socket, head) => {
    socket.on('error', () => {})
    const { url = '' } = request
    if (url.startsWith('/') && !url.includes('#') && !screenUrl(url, client))
      forwardSocket(client, sockets, request, socket, head)
    else socket.destroy()
  })
  return server
}

async function forwardRequest(
  { host, port, tls, isInPod, ...lists }: FilteredPort,
  request: http.IncomingMessage,
  response: http.ServerResponse,
): Promise<void> {
  const answer = (status: number, type: string, text: string) =>
    void response.writeHead(status, { 'content-type': type }).end(text)
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of request) {
    bytes += chunk.length
    if (bytes <= MAX_REQUEST_BYTES) chunks.push(chunk)
  }
  if (bytes > MAX_REQUEST_BYTES) return answer(413, 'text/plain', `a request may have ${MAX_REQUEST_BYTES} bytes\n`)
  const closedUrl = screenUrl(request.url ?? '', lists)
  if (closedUrl) return answer(403, 'application/json', closedUrl)
  // Any body is screened, whatever the HTTP method, because geth also executes the body of a GET.
  const body = Buffer.concat(chunks)
  const isOpaque = bytes === 0 || (isBinaryBody(body) && request.headers['content-encoding'] === undefined)
  const { allowed = body, refusal } = isOpaque ? {} : screenCalls(String(body), lists)
  if (refusal !== undefined) return answer(200, 'application/json', refusal)
  const { host: named, connection, upgrade, expect, 'transfer-encoding': __, ...passed } = request.headers
  const headers = { ...passed, ...(!isInPod && named && { host: named }), 'content-length': Buffer.byteLength(allowed) }
  const options = {
    host,
    port,
    method: request.method,
    path: request.url,
    headers,
    agent: agentOf(request.socket, tls !== undefined),
    rejectUnauthorized: false,
  }
  const inner = (tls ? https : http).request(options, reply => {
    const { connection: _, 'transfer-encoding': __, ...kept } = reply.headers
    pipeline(reply, response.writeHead(reply.statusCode ?? 502, kept)).catch(() => {})
  })
  // The caller sees a client that is down as it would without the filter.
  inner.on('error', () => response.destroy())
  response.on('close', () => response.writableFinished || inner.destroy())
  inner.end(allowed)
}

/** Forwards a WebSocket. It accepts the caller only when the client has accepted the caller's credentials. */
function forwardSocket(
  { host, port, tls, isInPod, ...lists }: FilteredPort,
  sockets: WebSocketServer,
  request: http.IncomingMessage,
  socket: Duplex,
  head: Buffer,
): void {
  const passed = isInPod ? ['authorization'] : ['authorization', 'host', 'origin']
  const inner = new WebSocket(`${tls ? 'wss' : 'ws'}://${host}:${port}${request.url}`, {
    headers: Object.fromEntries(Object.entries(request.headers).filter(([name]) => passed.includes(name))),
    rejectUnauthorized: false,
    perMessageDeflate: false,
    maxPayload: MAX_BUFFERED_BYTES,
  })
  socket.on('close', () => inner.terminate())
  inner.on('error', () => socket.destroy())
  inner.on('unexpected-response', (_, { statusCode, statusMessage }) =>
    socket.end(`HTTP/1.1 ${statusCode} ${statusMessage}\r\nconnection: close\r\n\r\n`, () => socket.destroy()),
  )
  inner.on('open', () =>
    sockets.handleUpgrade(request, socket, head, outer => {
      const send = (to: WebSocket, text: string) =>
        to.bufferedAmount > MAX_BUFFERED_BYTES ? outer.terminate() : to.send(text)
      outer.on('error', () => {})
      inner.on('close', () => outer.close())
      inner.on('message', data => send(outer, String(data)))
      outer.on('message', data => {
        const { allowed, refusal } = screenCalls(String(data), lists)
        if (refusal === undefined) send(inner, allowed)
        else send(outer, refusal)
      })
    }),
  )
}
