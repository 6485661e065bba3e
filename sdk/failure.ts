// Turns any error into sentences with a fix, and a code that a program can act on.
import { formatProblem, InputError } from '../api/parsing/errors.ts'
import { PreflightFailed } from '../chaos/runner/phases/preflight.ts'
import { NewerFormatError } from '../foundation/stored-format.ts'
import { LocalError, type LocalErrorCode } from '../local/errors.ts'
import { explainApiError } from './cluster/api-errors.ts'
import { SeveralRefusals, UsageError } from './errors.ts'
import type { ErrorCode } from './library/error.ts'

export interface Failure {
  readonly code: ErrorCode
  /** There is one sentence for each problem. It says what was wrong, where, and how to fix it. */
  readonly problems: readonly string[]
  /** These lines are evidence, such as the end of a log. */
  readonly detail: readonly string[]
}

const localCodes: Partial<Record<LocalErrorCode, ErrorCode>> = {
  'not-found': 'not-found',
  'node-failed': 'not-ready',
  'not-ready': 'not-ready',
  interrupted: 'interrupted',
}

/** Explains an error. An unexpected error keeps its stack, for a bug report. */
export function describeFailure(error: unknown): Failure {
  if (error instanceof SeveralRefusals)
    return failure('refused', [...new Set(error.errors.flatMap(each => describeFailure(each).problems))])
  if (error instanceof InputError) return failure('invalid-input', error.problems.map(formatProblem))
  if (error instanceof PreflightFailed) return failure('refused', error.problems)
  if (error instanceof LocalError)
    return failure(localCodes[error.code] ?? 'refused', [`${error.message}; ${error.fix}`], error.detail)
  if (error instanceof UsageError) return failure(error.code, [`${error.message}; ${error.fix}`])
  if (error instanceof NewerFormatError) return failure('refused', [error.message])
  const refused = explainApiError(error)
  if (refused) return failure('cluster', refused)
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error)
  return failure('internal', [`this is a bug in trellis, please report it:\n${stack}`])
}

const failure = (code: ErrorCode, problems: readonly string[], detail: readonly string[] = []): Failure => ({
  code,
  problems,
  detail,
})
