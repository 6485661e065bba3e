// The one interface for running a command somewhere: on this machine, in a node, or in a pod (ADR 136).

/** Runs a program with its arguments, and resolves when it has ended. Rejects if it cannot be started, or its place is lost. */
export type Exec = (words: readonly string[], request?: ExecRequest) => Promise<ExecResult>

export interface ExecRequest {
  /** Variables in addition to those of the place. */
  readonly env?: Readonly<Record<string, string>> | undefined
  /** The command is killed after this time. Its own place measures that, so a slow connection never looks like a slow command. */
  readonly timeoutMs?: number | undefined
  /** Kills the command. */
  readonly signal?: AbortSignal | undefined
  /** Whether the lines of its standard error count as standard output. */
  readonly mergesOutput?: boolean | undefined
  /** The limits of the outputs in the result, which keeps their ends. The default is that of `OutputTail`. */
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
  /** Undefined if the timeout or the signal of the request has killed it. */
  readonly exit?: CommandExit | undefined
  readonly stdout: string
  readonly stderr: string
}
