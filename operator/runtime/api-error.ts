// Errors of requests to the Kubernetes API, and whether a retry can help.

export interface StatusCause {
  readonly reason?: string
  readonly field?: string
  readonly message?: string
}

/** The server answered with an error. */
export class ApiError extends Error {
  override readonly name = 'ApiError'
  readonly status: number
  /** The machine-readable reason of a metav1.Status: `Conflict`, `Invalid`, `Expired`. Empty when a proxy answered. */
  readonly reason: string
  readonly causes: readonly StatusCause[]
  readonly retryAfterMs: number | undefined

  constructor(
    status: number,
    message: string,
    { reason = '', causes = [], retryAfterMs }: Partial<Pick<ApiError, 'reason' | 'causes' | 'retryAfterMs'>> = {},
  ) {
    super(message)
    this.status = status
    this.reason = reason
    this.causes = causes
    this.retryAfterMs = retryAfterMs
  }
}

/**
 * There was no complete answer: the connection was refused, reset or cut, or the answer came too late. A write may have
 * happened.
 */
export class ConnectionError extends Error {
  override readonly name = 'ConnectionError'
}

/** This process may not write, because another one leads. */
export class NotLeaderError extends Error {
  override readonly name = 'NotLeaderError'
}

export const isForbidden = (error: unknown): error is ApiError => error instanceof ApiError && error.status === 403

export const isNotFound = (error: unknown): boolean => error instanceof ApiError && error.status === 404

/** Resolves with undefined when the object of the request does not exist. */
export const ifFound = <T>(request: Promise<T>): Promise<T | undefined> =>
  request.catch(error => (isNotFound(error) ? undefined : Promise.reject(error)))

export const isConflict = (error: unknown): boolean => error instanceof ApiError && error.status === 409
/** Returns whether the requested resource version is no longer in the server's history. */
export const isGone = (error: unknown): boolean =>
  error instanceof ApiError && (error.status === 410 || error.reason === 'Expired')

/**
 * Repeating a request is useless after these status codes. 403 is not among them, because quotas and roles may change.
 */
const terminal = new Set([400, 405, 406, 413, 415, 422])

/** The server answers an apply with an unknown field with status 500, although the request is wrong. */
const UNTYPED = 'failed to create typed patch object'

/** Returns whether it is useless to repeat the request that has failed with this error. */
export const isTerminal = (error: unknown): boolean =>
  error instanceof ApiError && (terminal.has(error.status) || error.message.includes(UNTYPED))

/** Returns the error for an answer's status code and body. The body is a metav1.Status, unless a proxy answered. */
export function apiError(status: number, body: unknown, retryAfter: number | undefined): ApiError {
  const plain: Record<string, unknown> = typeof body === 'object' && body !== null ? { ...body } : {}
  const details = (plain.details ?? {}) as { causes?: readonly StatusCause[]; retryAfterSeconds?: number }
  const message = typeof plain.message === 'string' ? plain.message : `the server answered ${status}`
  return new ApiError(status, message, {
    reason: typeof plain.reason === 'string' ? plain.reason : '',
    causes: details.causes ?? [],
    retryAfterMs: retryAfter ?? (details.retryAfterSeconds ? details.retryAfterSeconds * 1_000 : undefined),
  })
}

/** Returns whether the error is temporary, like those of a server that restarts. */
export const isPassing = (error: unknown): boolean =>
  error instanceof ConnectionError || (error instanceof ApiError && error.status >= 500)

/**
 * Validation, admission, quotas and RBAC refuse with these status codes. 404 (the namespace was deleted) and 409 (a
 * conflict) are left out, because they are temporary.
 */
const refusals = new Set([400, 403, 405, 406, 413, 415, 422])
const refusalMessages = ['failed calling webhook', 'failed to create typed patch object']

/** Whether the server will refuse the request until the object, a policy or a quota changes. */
export function isRefusal(error: unknown): error is ApiError {
  if (!(error instanceof ApiError)) return false
  // The namespace is being deleted, and the Testnet with it: there is nothing to report.
  if (error.causes.some(({ reason }) => reason === 'NamespaceTerminating')) return false
  return refusals.has(error.status) || refusalMessages.some(message => error.message.includes(message))
}
