// Forwards JSON-RPC to a node, over HTTP and WebSocket, and lets a tamperer see each call and its answer.
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import http, { type IncomingMessage, type ServerResponse } from 'node:http'
import https from 'node:https'
import { text } from 'node:stream/consumers'
import { WebSocket, WebSocketServer } from 'ws'
import { parseExactJson } from '../../../../foundation/json/exact-json.ts'
import type { Call, HiddenNode } from './hidden-nodes.ts'
import type { Tamperer } from './tamperer.ts'

const INTERNAL_ERROR = -32603

/** The calls of one HTTP request or one WebSocket. A message is a single call or a batch. */
class Conversation {
  readonly #tamperer: Tamperer
  readonly #open = new Map<unknown, { call: Call; error: string | undefined }>()

  constructor(tamperer: Tamperer) {
    this.#tamperer = tamperer
  }

  /** Returns the message for the node. A call that is to fail gets an unknown method, so that it has no effect. */
  request(message: string): string {
    const parsed = parseExactJson(message) as Call | Call[]
    const calls = [parsed].flat().map(call => {
      const error = this.#tamperer.errorFor(call)
      this.#open.set(call.id, { call, error })
      return error ? { ...call, method: 'unknown' } : call
    })
    return JSON.stringify(Array.isArray(parsed) ? calls : calls[0])
  }

  /** Returns the message for Trellis, which is the node's own text unless a bug has hit it. */
  async response(message: string): Promise<string> {
    const parsed = parseExactJson(message) as { id?: unknown; result?: unknown }
    const changed = await Promise.all(
      [parsed].flat().map(async response => {
        const { call, error } = this.#open.get(response.id) ?? {}
        this.#open.delete(response.id)
        if (error) Object.assign(response, { result: undefined, error: { code: INTERNAL_ERROR, message: error } })
        return call !== undefined && (error !== undefined || (await this.#tamperer.change(call, response)))
      }),
    )
    return changed.includes(true) ? JSON.stringify(parsed) : message
  }
}

/** Listens at the node's public address. The node must be listening, because btcd makes its certificate at its start. */
export function startProxy({ host, port, tls }: HiddenNode, hiddenPort: number, tamperer: Tamperer): void {
  const keys = tls && { cert: readFileSync(tls.cert), key: readFileSync(tls.key) }
  const trust = { ca: keys?.cert, checkServerIdentity: () => undefined as never }
  const credentialsOf = ({ headers: { authorization } }: IncomingMessage) => authorization && { authorization }

  const forward = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const conversation = new Conversation(tamperer)
    const body = await text(request)
    const headers = { 'content-type': 'application/json', ...credentialsOf(request) }
    const options = { host, port: hiddenPort, method: request.method, path: request.url, headers, ...trust }
    const upstream = (keys ? https : http).request(options).end(body && conversation.request(body))
    const [answer] = (await once(upstream, 'response')) as [IncomingMessage]
    const message = await conversation.response(await text(answer))
    response.writeHead(answer.statusCode!, { 'content-type': 'application/json' }).end(message)
  }

  const server = keys ? https.createServer(keys) : http.createServer()
  // Like the clients, it leaves it to Trellis to close an idle connection.
  server.keepAliveTimeout = 0
  server.on('request', (request, response) => forward(request, response).catch(error => drop(response, error)))
  new WebSocketServer({ server }).on('connection', (socket, request) => {
    const url = `${keys ? 'wss' : 'ws'}://${host}:${hiddenPort}${request.url}`
    relay(socket, new WebSocket(url, { headers: { ...credentialsOf(request) }, ...trust }), new Conversation(tamperer))
  })
  server.listen(port, host)
}

function drop(connection: ServerResponse | WebSocket, error: unknown): void {
  console.error(`the proxy drops a connection: ${error}`)
  if (connection instanceof WebSocket) connection.terminate()
  else connection.destroy()
}

function relay(socket: WebSocket, upstream: WebSocket, conversation: Conversation): void {
  socket.pause()
  upstream.on('open', () => socket.resume())
  socket.on('message', data => upstream.send(conversation.request(String(data))))
  upstream.on('message', data =>
    conversation.response(String(data)).then(
      message => socket.send(message),
      error => drop(socket, error),
    ),
  )
  for (const event of ['close', 'error']) {
    socket.on(event, () => upstream.terminate())
    upstream.on(event, () => socket.terminate())
  }
}
