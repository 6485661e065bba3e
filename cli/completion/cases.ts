// Builds the tables that the completion scripts of all shells share: the subcommands, the options that take a value,
// and the arguments.
import { type CommandTree, listCommands, type ValueKind } from './tree.ts'

/** This shell expression gives the folder of the testnets on this machine. It mirrors local/state/state-folder.ts. */
// biome-ignore lint/suspicious/noTemplateCurlyInString: shell syntax
export const STATE_FOLDER = '${TRELLIS_HOME:-${XDG_STATE_HOME:-$HOME/.local/state}/trellis}'

export interface Subcommand {
  /** `word` leads from the command with this path to the one in `to`. A path looks like `chaos/run`. */
  readonly from: string
  readonly word: string
  readonly to: string
}

export interface FlagValue {
  readonly path: string
  readonly flag: string
  readonly kind: ValueKind
  readonly choices: readonly string[]
}

export interface Position {
  readonly path: string
  /** This is the position of the argument, counted from 0. */
  readonly at: number
  readonly kind: ValueKind
  readonly choices: readonly string[]
}

const key = (path: string): string => path.replaceAll(' ', '/')

/**
 * Flattens the tree into all commands, the `steps` from a command to its subcommands, the options that need `values`,
 * and the `positions` of the arguments.
 */
export function casesOf(tree: CommandTree) {
  const all = listCommands(tree)
  return {
    all: all.map(command => ({ ...command, path: key(command.path) })),
    steps: all.flatMap(command =>
      command.commands.map((child): Subcommand => ({ from: key(command.path), word: child.name, to: key(child.path) })),
    ),
    values: all.flatMap(command =>
      command.flags.flatMap(({ names, value, optional }) =>
        // After an option with an optional value the next word may be an argument.
        value === undefined || optional
          ? []
          : names.map((flag): FlagValue => ({ path: key(command.path), flag, ...value })),
      ),
    ),
    positions: all.flatMap(command =>
      command.arguments.map((argument, at): Position => ({ path: key(command.path), at, ...argument })),
    ),
  }
}

/** Puts the text in single quotes, for any shell. */
export const singleQuoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`
