// Describes the commands with their options and arguments. Shell completion and the reference page are generated from
// this tree.
import type { Command, Option } from 'commander'
import { commandPathOf } from '../examples.ts'
import { ChoiceOption } from '../output.ts'

/** Says what an argument or an option's value is. A `node` belongs to the testnet in the previous argument. */
export type ValueKind = 'file' | 'testnet' | 'node' | 'text'

export interface Argument {
  readonly kind: ValueKind
  readonly choices: readonly string[]
}

interface Flag {
  /** These are the spellings of the option, such as `-o` and `--output`. */
  readonly names: readonly string[]
  readonly description: string
  /** This is undefined for an option that takes no value. */
  readonly value: Argument | undefined
  /** Whether the user may leave out the value. */
  readonly optional: boolean
}

export interface CommandTree {
  /** This is a path such as `chaos run`. It is empty for the program itself. */
  readonly path: string
  readonly name: string
  readonly summary: string
  readonly commands: readonly CommandTree[]
  readonly flags: readonly Flag[]
  readonly arguments: readonly Argument[]
}

/** Returns the tree of a command, without its hidden subcommands. */
export function treeOf(command: Command): CommandTree {
  const help = command.createHelp()
  return {
    path: commandPathOf(command),
    name: command.name(),
    summary: command.summary() || command.description(),
    commands: help.visibleCommands(command).map(treeOf),
    flags: help.visibleOptions(command).map(flagOf),
    arguments: command.registeredArguments.map(argument => ({
      kind: kindOf(argument.name(), command.name()),
      choices: argument.argChoices ?? [],
    })),
  }
}

/** Lists all commands of a tree, beginning with the program itself. */
export const listCommands = (tree: CommandTree): CommandTree[] => [tree, ...tree.commands.flatMap(listCommands)]

function flagOf(option: Option): Flag {
  const { short, long, description, required, optional } = option
  const choices = option instanceof ChoiceOption ? option.values : (option.argChoices ?? [])
  const [, name = ''] = /[<[]([a-z]+)/.exec(option.flags) ?? []
  return {
    names: [short, long].filter(flag => flag !== undefined),
    description,
    // NAME after an option is a context or a namespace, not a testnet.
    value: required || optional ? { kind: name === 'file' || name === 'folder' ? 'file' : 'text', choices } : undefined,
    optional,
  }
}

/** Derives the kind of an argument from its name in the command's usage. */
function kindOf(name: string, command: string): ValueKind {
  if (name === 'file' || name === 'folder' || name === 'run') return 'file'
  if (name === 'node') return 'node'
  return name === 'name' && command !== 'abort' ? 'testnet' : 'text'
}
