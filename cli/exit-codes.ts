// Exit codes of the command.

/** `interrupted` means that Ctrl-C came before there was a result. As in shells, its code is 128 + SIGINT. */
export const exitCode = { ok: 0, failed: 1, inconclusive: 2, usage: 3, interrupted: 130 } as const
export type ExitCode = (typeof exitCode)[keyof typeof exitCode]

/** Explains the exit codes, for the help and the reference. */
export const exitCodeTexts: readonly (readonly [ExitCode, string])[] = [
  [exitCode.ok, 'passed or done'],
  [exitCode.failed, 'failed'],
  [exitCode.inconclusive, 'inconclusive'],
  [exitCode.usage, 'usage or environment'],
  [exitCode.interrupted, 'interrupted before there was a result'],
]

/** Sets the exit code of a command. If a command never calls this, its exit code is 0. */
export type SetExit = (code: ExitCode) => void
