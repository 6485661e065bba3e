// Formats a Trellis command so that the user can paste it into the shell from which they started this one.
import { join } from 'node:path'
import { packageFolder } from '../foundation/package-folder.ts'
import { shellLine } from '../foundation/text/command-line.ts'
import { PROGRAM } from '../sdk/program-names.ts'
import { findInPath } from '../sdk/shell-line.ts'
import { shownPath } from '../sdk/shown-path.ts'
import type { Terminal } from './terminal.ts'

/**
 * Returns the command line. It begins with `trellis` if that is in PATH, and otherwise with the path of the launcher,
 * such as `bin/trellis`.
 */
export function pastableCommand(
  { program, env }: Pick<Terminal, 'program' | 'env'>,
  ...words: readonly string[]
): string {
  if (program !== PROGRAM) return `${program} ${shellLine(...words)}`
  const found = findInPath(PROGRAM, env)
  if (!found) return shellLine(shownPath(join(packageFolder(), 'bin', PROGRAM)), ...words)
  // npm adds that folder to PATH only for the command that it runs, so the user's shell needs `npx`.
  return shellLine(...(found.includes('node_modules/.bin/') ? ['npx'] : []), PROGRAM, ...words)
}
