// Formats an error for the user: what was wrong, where, and how to fix it.
import type { Paint } from '../foundation/text/theme.ts'
import { describeFailure } from '../sdk/failure.ts'
import { type ExitCode, exitCode } from './exit-codes.ts'

/** Returns the text for stderr and the exit code. */
export function explainError(error: unknown, paint: Paint): { readonly text: string; readonly code: ExitCode } {
  const { code, problems, detail } = describeFailure(error)
  const lines = [
    ...problems.map(text => `${paint('bad', '✗')} ${text}`),
    ...detail.map(text => paint('dim', `    ${text}`)),
  ]
  return { text: lines.join('\n'), code: code === 'interrupted' ? exitCode.interrupted : exitCode.usage }
}
