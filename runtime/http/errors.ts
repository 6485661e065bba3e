// Errors as clients see them: a status, and the body {"error": {"code", "message", "field"}}. `field` is optional.
import type { RequestHandler } from 'express'

const statusOf = {
  'bad-request': 400,
  unauthorized: 401,
  forbidden: 403,
  'not-found': 404,
  'method-not-allowed': 405,
  gone: 410,
  'too-large': 413,
  'not-implemented': 501,
  'unsupported-media-type': 415,
  refused: 422,
  'bad-answer': 502,
  busy: 503,
  unavailable: 503,
  internal: 500,
}
export type HttpCode = keyof typeof statusOf

export class HttpError extends Error {
  readonly code: HttpCode
  /** The path parameter, query parameter or body field at fault. */
  readonly field: string | undefined
  constructor(code: HttpCode, message: string, field?: string) {
    super(message)
    this.name = 'HttpError'
    this.code = code
    this.field = field
  }

  get status(): number {
    return statusOf[this.code]
  }
}

/** Allows only the given methods on a path that exists. */
export const onlyMethods =
  (...methods: string[]): RequestHandler =>
  (request, response, next) => {
    response.setHeader('allow', methods.join(', '))
    next(
      new HttpError('method-not-allowed', `${request.method} is not allowed on this path; use ${methods.join(' or ')}`),
    )
  }

/** Returns the error as a client gets it. Those of express and its body parsers carry a status and a type. */
export function asHttpError(error: unknown): HttpError {
  if (error instanceof HttpError) return error
  if (error instanceof Error && 'status' in error) {
    const type = 'type' in error ? String(error.type) : ''
    if (error.status === 413) return new HttpError('too-large', 'the body is too large', 'body')
    if (error.status === 415) return new HttpError('unsupported-media-type', error.message, 'content-encoding')
    if (type === 'entity.parse.failed')
      return new HttpError('bad-request', `the body is not JSON: ${error.message}`, 'body')
    if (typeof error.status === 'number' && error.status < 500) {
      return new HttpError(
        'bad-request',
        error.message,
        type.startsWith('entity') || type.startsWith('request') ? 'body' : 'path',
      )
    }
  }
  return new HttpError('internal', 'internal error; the server’s log has more')
}
