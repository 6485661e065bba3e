// A proxy in front of a client's JSON-RPC port that refuses administrative methods, over HTTP and WebSocket. No client
// can be relied on to do that itself. geth serves `testing`, which its node needs, only on the port of applications,
// and btcd lets even its limited user invalidate blocks.
import { readFileSync } from 'node:fs'
import * as http from 'node:http'
import * as https from 'node:https'
import type { Duplex } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { WebSocket, WebSocketServer } from 'ws'
import { screenCalls, screenUrl } from './closed-methods.ts'

/** A transaction with six blobs has 1.6 MB in hex, and geth takes 5 MiB. */
const MAX_REQUEST_BYTES = 8 * 1_024 * 1_024
/** This limits one message to a caller, and everything that a caller has not read yet. */
const MAX_BUFFERED_BYTES = 64 * 1_024 * 1_024
const MAX_CONNECTIONS = 1_024

export interface FilteredPort {
  readonly host: string
  readonly port: number
  readonly closedMethods: readonly string[]
  /** These are the client's files if it serves TLS. Callers see the same certificate. */
  readonly tls?: { readonly certificate: string; readonly key: string } | undefined
}

/** Returns a server that does not listen yet. @throws the system's error for the files of TLS */
export function createMethodFilter(client: FilteredPort): http.Server {
  const { tls } = client
  const server = tls
    ? https.createServer({ cert: readFileSync(tls.certificate), key: readFileSync(tls.key) })
    : http.createServer()
  server.maxConnections = MAX_CONNECTIONS
  server.on(
    'request',
    (request, response) => void forwardRequest(client, request, response).catch(() => response.destroy()),
  )
  const sockets = new WebSocketServer({ noServer: true, maxPayload: MAX_REQUEST_BYTES })
  server.on('upgrade', (request, socket, head) => {
    socket.on('error', () => {})
    const { url = '' } = request
    if (url.startsWith('/') && !url.includes('#') && !screenUrl(url, client.closedMethods))
      forwardSocket(client, sockets, request, socket, head)
    else socket.destroy()
  })
  return server
}

async function forwardRequest(
  { host, port, closedMethods, tls }: FilteredPort,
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
  const closedUrl = screenUrl(request.url ?? '', closedMethods)
  if (closedUrl) return answer(403, 'application/json', closedUrl)
  // Any body is screened, whatever the HTTP method, because geth also executes the body of a GET.
  const { allowed, refusal } = bytes === 0 ? { allowed: '' } : screenCalls(String(Buffer.concat(chunks)), closedMethods)
  if (refusal !== undefined) return answer(200, 'application/json', refusal)
  // The header `host` is dropped, because geth refuses names that it does not know, such as those of a Service and an
  // Ingress.
  const { host: _, connection, upgrade, expect, 'transfer-encoding': __, ...passed } = request.headers
  const headers = { ...passed, 'content-length': Buffer.byteLength(allowed) }
  const options = {
    host,
    port,
    method: request.method,
    path: request.url,
    headers,
    agent: false,
    rejectUnauthorized: false,
  }
  const inner = (tls ? https : http).request(options, reply => {
    const { connection: _, 'transfer-encoding': __, ...kept } = reply.headers
    pipeline(reply, response.writeHead(reply.statusCode ?? 502, kept)).catch(() => {})
  })
  inner.on('error', error =>
    response.headersSent
      ? response.destroy()
      : answer(502, 'text/plain', `the client does not answer: ${error.message}\n`),
  )
  response.on('close', () => inner.destroy())
  inner.end(allowed)
}

/** Forwards a WebSocket. It accepts the caller only when the client has accepted the caller's credentials. */
function forwardSocket(
  { host, port, closedMethods, tls }: FilteredPort,
  sockets: WebSocketServer,
  request: http.IncomingMessage,
  socket: Duplex,
  head: Buffer,
): void {
  const { authorization } = request.headers
  const inner = new WebSocket(`${tls ? 'wss' : 'ws'}://${host}:${port}${request.url}`, {
    headers: authorization ? { authorization } : {},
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
        const { allowed, refusal } = screenCalls(String(data), closedMethods)
        if (refusal === undefined) send(inner, allowed)
        else send(outer, refusal)
      })
    }),
  )
}
