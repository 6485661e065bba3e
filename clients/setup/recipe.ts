// A *setup* makes the files that all nodes of a testnet share, such as its genesis. A *recipe* is the setup of a preset
// that is written in code, because it needs more than a list of commands.

export interface RecipeParts {
  /** The folder is empty at first. Every node gets what it holds at the end. */
  readonly folder: string
  /** The client's program. */
  readonly program: string
  /** This is `Launch.setup.input`. */
  readonly input: unknown
  /** The absolute path of `Launch.setup.file`. */
  readonly file?: string | undefined
  /**
   * Runs a command in the folder, with `stdin` as its standard input, and resolves with what it printed. `withinMs`
   * replaces the default time limit, but `exec.startTimeout` overrides both.
   * @throws SetupError with its last error when it fails or takes too long
   */
  readonly run: (
    command: readonly string[],
    stdin?: string,
    withinMs?: number,
  ) => Promise<{ readonly stdout: string; readonly stderr: string }>
}

/**
 * Makes the shared files of a testnet in `parts.folder`.
 * @throws SetupError
 */
export type Recipe = (parts: RecipeParts) => Promise<void>
