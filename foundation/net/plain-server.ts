// Serves a few read-only pages without authentication: health and metrics.
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import { listen, type RunningServer } from './http-listener.ts'

const MAX_CONNECTIONS = 64
const PLAIN_TEXT = 'text/plain; charset=utf-8'
/** Prometheus' text format: https://prometheus.io/docs/instrumenting/exposition_formats/ */
const EXPOSITION = 'text/plain; version=0.0.4; charset=utf-8'

export interface PageAnswer {
  readonly status: number
  readonly body: string
  /** The content type is plain text by default. */
  readonly type?: string
}

export const metricsAnswer = (body: string): PageAnswer => ({ status: 200, body, type: EXPOSITION })

/** Maps each path to its handler. If a handler throws, the server answers with the status 500. */
export type Pages = Readonly<Record<string, (request: IncomingMessage) => PageAnswer | Promise<PageAnswer>>>

/** Serves GET of these paths. @throws system errors: EADDRINUSE, EACCES */
export async function servePlain(host: string, port: number, pages: Pages): Promise<RunningServer> {
  const known = new Map(Object.entries(pages))
  const answer: RequestListener = (request, response) => {
    request.resume()
    const page = known.get(request.url?.split('?')[0] ?? '')
    if (request.method !== 'GET' && request.method !== 'HEAD')
      return send(response, { status: 405, body: 'only GET\n' })
    if (!page) return send(response, { status: 404, body: `not found; paths: ${[...known.keys()].join(', ')}\n` })
    Promise.try(page, request).then(
      answer => send(response, answer),
      (error: Error) => send(response, { status: 500, body: `${error.message}\n` }),
    )
  }
  return await listen(answer, { host, port, maxConnections: MAX_CONNECTIONS })
}

function send(response: ServerResponse, { status, body, type = PLAIN_TEXT }: PageAnswer): void {
  response.writeHead(status, { 'Content-Type': type, 'Cache-Control': 'no-store' }).end(body)
}
