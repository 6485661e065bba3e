import { CannotRunError } from '../../foundation/cannot-run-error.ts'

/** A genesis contradicts itself. */
export class GenesisError extends CannotRunError {
  override readonly name = 'GenesisError'

  constructor(problem: string) {
    super(`genesis: ${problem}; fix the testnet's chain section`)
  }
}
