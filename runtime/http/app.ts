// The router of every HTTP API of ours: the ports of a node, the read API, the net agent and the store of results.
import express, { type ErrorRequestHandler, type Express, type Response } from 'express'
import { asHttpError, HttpError } from './errors.ts'

/** An error as a client gets it. */
export interface HttpFailure {
  readonly status: number
  readonly message: string
  readonly code?: string
  readonly field?: string | undefined
}

export interface AppOptions {
  /** Called with errors that are not the client's fault. */
  readonly onDefect?: (error: unknown, path: string) => void
  /** Replaces `asHttpError`, for a server with errors of its own. */
  readonly explain?: (error: unknown, response: Response) => HttpFailure
  /** Returns the body for an error. Default: `{"error": {"code", "message", "field"}}`. */
  readonly errorBody?: (failure: HttpFailure) => object
}

const usualBody = ({ code, message, field }: HttpFailure) => ({ error: { code, message, ...(field && { field }) } })

/** Returns an application without routes. Add them, and then call `answerErrors`. */
export const createApp = (): Express => express().disable('x-powered-by').disable('etag')

/** Makes the application answer unknown routes and the errors of its handlers, and returns it. */
export function answerErrors(
  app: Express,
  { onDefect, explain = asHttpError, errorBody = usualBody }: AppOptions,
): Express {
  const onError: ErrorRequestHandler = (error, request, response, _next) => {
    const failure = explain(error, response)
    if (failure.status === 500) onDefect?.(error, request.path)
    if (response.headersSent) return void response.destroy()
    if (failure.status === 401) response.setHeader('www-authenticate', 'Bearer')
    if (failure.status === 503) response.setHeader('retry-after', '1')
    response.status(failure.status).json(errorBody(failure))
  }
  app.use(({ method, path }) => {
    throw new HttpError('not-found', `no such route: ${method} ${path.slice(0, 200)}`)
  })
  return app.use(onError)
}
