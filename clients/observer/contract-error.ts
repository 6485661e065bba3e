/**
 * The client has answered, but the answer breaks the contract of docs/guides/own-client.md, so its adapter must be
 * corrected. Any other error means that the client does not answer yet. The message names the field and the fix.
 */
export class ContractError extends Error {
  /** The path of the field, such as `blocks.0.time`; empty for the whole answer. */
  readonly field: string
  /** True when a client that is still loading may cause it, as with a missing value. */
  readonly mayPass: boolean

  constructor(message: string, field = '', { mayPass = false } = {}) {
    super(message)
    this.name = 'ContractError'
    this.field = field
    this.mayPass = mayPass
  }
}
