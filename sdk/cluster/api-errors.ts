// Explains errors of an API server in sentences with a fix.
import { ApiError, ConnectionError, type StatusCause } from '../../operator/runtime/api-error.ts'

/**
 * Tells whether an error may be gone at the next try, because the API server is unreachable, overloaded or restarting.
 */
export const isServerAway = (error: unknown): error is Error =>
  error instanceof ConnectionError || (error instanceof ApiError && error.status >= 429)

/** Returns one line for each problem in an error of the API server, or undefined for any other error. */
export function explainApiError(error: unknown): string[] | undefined {
  if (error instanceof ConnectionError)
    return [`the API server does not answer: ${error.message}; check the context, and whether the cluster runs`]
  if (!(error instanceof ApiError)) return undefined
  const { status, message, reason, causes } = error
  if (status === 401)
    return [
      'the API server does not accept the credentials of the kubeconfig; log in again, or choose another --context',
    ]
  if (status === 403) return [`${message}; ask an administrator of the cluster for that permission`]
  if (status === 409 && causes.some(cause => cause.reason === 'FieldManagerConflict'))
    return [...causes.map(conflictLine), 'take those fields over with --force-conflicts, or remove them from the file']
  if (status === 422 && causes.length > 0) return causes.map(causeLine)
  if (status === 429) return [`the API server is overloaded: ${message}; try again`]
  return [`the API server refused: ${message}${reason && ` (${reason})`}; change the request, or see its log`]
}

/** Formats a cause like `spec.groups[0].count: Invalid value: 0: ...`. */
const causeLine = ({ field, message = '' }: StatusCause): string =>
  field && field !== '<nil>' && !message.startsWith(field) ? `${field}: ${message}` : message

const conflictLine = ({ field = '', message = '' }: StatusCause): string =>
  `${field.replace(/^\./, '')}: ${message.replace(/^conflict with /, 'is owned by ')}`
