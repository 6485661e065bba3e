// Defines the errors of requests that cannot be carried out. Each says what was wrong, and how to fix it.
import type { ErrorCode } from './library/error.ts'

/** The user has asked for something that cannot be done. The message says what was wrong, and `fix` what to do. */
export class UsageError extends Error {
  readonly fix: string
  /** Users of the library get this code. */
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
  /** This sentence says what the chain lacks. */
  readonly reason: string
  constructor(experiment: string, testnet: string, reason: string, fix = 'choose another experiment or testnet') {
    super(`${experiment} does not fit ${testnet}: ${reason}`, fix)
    this.reason = reason
  }
}

/**
 * Ctrl-C or a signal came before there was a result. `fix` says what keeps running without the command, and how to end
 * it.
 */
export class InterruptedError extends UsageError {
  override readonly name = 'InterruptedError'
  override readonly code = 'interrupted'
}

/** A testnet in a cluster is not ready in time, although none of its pods has crashed or reports a mistake. */
export class SlowStartError extends UsageError {
  override readonly name = 'SlowStartError'
  override readonly code = 'not-ready'
}

/** Several inputs of one command were refused. */
export class SeveralRefusals extends AggregateError {
  override readonly name = 'SeveralRefusals'
}
