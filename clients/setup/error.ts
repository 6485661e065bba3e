/** The setup of a testnet failed. `message` says what went wrong, `fix` what to do about it. */
export class SetupError extends Error {
  override readonly name = 'SetupError'
  readonly fix: string

  constructor(message: string, fix = 'correct `client.exec.setup`') {
    super(message)
    this.fix = fix
  }
}

/** A command of the setup has not ended in time. */
export class SetupTimeout extends SetupError {}
