// Builds the command lines with which a node supervisor starts the programs of a node.

import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { SCRIPTS_FOLDER } from '../../api/cluster/pod-layout.ts'
import type { OtherBuild } from '../../api/control/node-action.ts'
import { isPathWord } from '../../api/testnet/scripts.ts'

/** Where the programs of a node run. */
export interface ProgramPlacement {
  /** A command that runs the words after it in the node's namespaces. */
  readonly enter?: readonly string[] | undefined
  readonly nice?: number | undefined
  /** The tracer with its mode. */
  readonly tracer?: readonly string[] | undefined
}

/** Returns the command that runs `command` at this place, as the same process. */
export function commandLine(
  command: readonly string[],
  { enter = [], nice = 0, tracer = [] }: ProgramPlacement,
): string[] {
  return [...(nice > 0 ? ['nice', '-n', `${nice}`] : []), ...enter, ...tracer, ...command]
}

/** Returns the command of a client in another build. */
export function withOtherBuild([program = '', ...args]: readonly string[], build: OtherBuild = {}): string[] {
  return [build.command ?? program, ...(build.args ?? args)]
}

/**
 * Writes a configuration that gives the execution client of a built-in node this command. Returns the node's flags
 * for it.
 */
export function writeClientCommand(folder: string, command: readonly string[]): string[] {
  const file = join(folder, 'other-build.json')
  mkdirSync(folder, { recursive: true, mode: 0o700 })
  writeFileSync(file, JSON.stringify({ client: { command } }), { mode: 0o600 })
  return ['--config', file]
}

/** Returns the command with the absolute paths of a pod's scripts. Other relative paths lead into the node's folder. */
export function withScriptPaths(command: readonly string[], scripts: string | undefined): readonly string[] {
  if (scripts === undefined) return command
  return command.map((word, index) => {
    const path = join(scripts, word)
    return isPathWord(word, index) && `${path}/`.startsWith(`${SCRIPTS_FOLDER}/`) && existsSync(path) ? path : word
  })
}
