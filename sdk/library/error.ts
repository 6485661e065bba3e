import { printable } from '../../foundation/text/printable.ts'

/**
 * The cases of a `TrellisError`:
 * - `invalid-input`: a file, an object or an option breaks a rule.
 * - `not-found`: there is no such file, testnet or node.
 * - `not-ready`: the testnet did not start, or did not reach a steady state.
 * - `timeout`: the condition of `until` did not come true.
 * - `refused`: the request is valid, but cannot be carried out here or now.
 * - `cluster`: the API server refused a request or does not answer.
 * - `interrupted`: the testnet was stopped, or the experiment ended, before the call did.
 * - `internal`: a bug in Trellis.
 */
export type ErrorCode =
  'invalid-input' | 'not-found' | 'not-ready' | 'timeout' | 'refused' | 'cluster' | 'interrupted' | 'internal'

/**
 * Says what went wrong, where, and how to fix it. A call that your signal aborts rejects with the signal's
 * reason instead.
 *
 * @example
 * const error = await start('missing.yaml').catch(error => error)
 * assert.ok(error instanceof TrellisError && error.code === 'not-found')
 */
export class TrellisError extends Error {
  override readonly name = 'TrellisError'
  readonly code: ErrorCode

  constructor(code: ErrorCode, message: string) {
    super(printable(message))
    this.code = code
  }
}
