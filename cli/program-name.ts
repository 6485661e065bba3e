// Messages call the program `trellis`, wherever they were made. This file spells that name so that the user can paste
// the command into the shell from which they started this one.
import { join } from 'node:path'
import { packageFolder } from '../foundation/package-folder.ts'
import { shellLine } from '../foundation/text/command-line.ts'
import { PROGRAM } from '../sdk/program-names.ts'
import { findInPath } from '../sdk/shell-line.ts'
import { shownPath } from '../sdk/shown-path.ts'

/** A command stands in backticks, indented or in a column, or after another command. */
const NAME_IN_COMMAND = /(?<=`| {2}|&& )trellis(?= [a-z]+(?:[ `]|$))/gm

/** Returns prose with the right name in each of its commands. Data, such as JSON or a log, must not pass through here. */
export const withProgramName = (text: string, env: NodeJS.ProcessEnv): string =>
  text.replace(NAME_IN_COMMAND, () => programName(env))

/** Returns `trellis` if that is in PATH, and otherwise the path of the launcher, such as `bin/trellis`. */
function programName(env: NodeJS.ProcessEnv): string {
  const found = findInPath(PROGRAM, env)
  // npm adds that folder to PATH only for the command that it runs, so the user's shell needs `npx`.
  if (found) return found.includes('node_modules/.bin/') ? `npx ${PROGRAM}` : PROGRAM
  const launcher = shownPath(join(packageFolder(), 'bin', PROGRAM))
  return shellLine(launcher === PROGRAM || launcher.startsWith('-') ? `./${launcher}` : launcher)
}
