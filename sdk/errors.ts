// The errors of requests that cannot be carried out. Each says what was wrong, and the fix.
import type { ErrorCode } from './library/error.ts'

/** A usage error: what was wrong, and the fix. */
export class UsageError extends Error {
  readonly fix: string
  /** The code for users of the library. */
  readonly code: ErrorCode
  constructor(message: string, fix: string, code: ErrorCode = 'refused') {
    super(message)
    this.name = 'UsageError'
    this.fix = fix
    this.code = code
  }
}

/** A portable experiment needs something that the testnet or its chain lacks. */
export class UnfitError extends UsageError {
  override readonly name = 'UnfitError'
  /** The sentence about the chain. */
  readonly reason: string
  constructor(experiment: string, testnet: string, reason: string, fix = 'choose another experiment or testnet') {
    super(`${experiment} does not fit ${testnet}: ${reason}`, fix)
    this.reason = reason
  }
}

/** Ctrl-C or a signal before there was a result. `fix` says what keeps running without the command, and how to end it. */
export class InterruptedError extends UsageError {
  override readonly name = 'InterruptedError'
  override readonly code = 'interrupted'
}

/** Several inputs of one command were refused. */
export class SeveralRefusals extends AggregateError {
  override readonly name = 'SeveralRefusals'
}
