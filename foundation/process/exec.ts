// The one interface for running a command somewhere: on this machine, in a node, or in a pod (ADR 3).

/**
 * Runs a program with its arguments, and resolves when it has ended.
 * Rejects if the program cannot be started, or if the connection to the machine or pod that runs it is lost.
 */
export type Exec = (words: readonly string[], request?: ExecRequest) => Promise<ExecResult>

export interface ExecRequest {
  /** These variables are added to the environment in which the command runs. */
  readonly env?: Readonly<Record<string, string>> | undefined
  /**
   * The command is killed after this time. The time is measured where the command runs, so a slow connection never
   * looks like a slow command.
   */
  readonly timeoutMs?: number | undefined
  /** Kills the command. */
  readonly signal?: AbortSignal | undefined
  /** Whether the lines of its standard error count as standard output. */
  readonly mergesOutput?: boolean | undefined
  /** The result keeps at most this many characters from the end of each output. The default is that of `OutputTail`. */
  readonly maxChars?: { readonly stdout: number; readonly stderr: number } | undefined
  readonly onStart?: (() => void) | undefined
  /** Gets all of its standard output as it comes. */
  readonly onOutput?: ((text: string) => void) | undefined
}

export interface CommandExit {
  readonly code: number | null
  readonly signal: string | null
}

export interface ExecResult {
  /** This is undefined if the command was killed by the request's timeout or abort signal. */
  readonly exit?: CommandExit | undefined
  readonly stdout: string
  readonly stderr: string
}
