// Builds the program from its commands, and turns every error into one message and an exit code.
import { Command, CommanderError, Help, Option } from 'commander'
import { UsageError } from '../sdk/errors.ts'
import { removeLeftovers } from '../sdk/leftovers.ts'
import { PLUGIN, PROGRAM } from '../sdk/program-names.ts'
import { addChaos } from './commands/chaos/chaos.ts'
import { addCheck } from './commands/check.ts'
import { addCompletion } from './commands/completion.ts'
import { addDemo } from './commands/demo.ts'
import { addDown } from './commands/down.ts'
import { addDump } from './commands/dump.ts'
import { addEnv } from './commands/env.ts'
import { addExplore } from './commands/explore.ts'
import { addFetch } from './commands/fetch.ts'
import { addInit } from './commands/init.ts'
import { addInstall, addUninstall } from './commands/install.ts'
import { addLogs } from './commands/logs.ts'
import { addNodes } from './commands/nodes.ts'
import { addOpen } from './commands/open.ts'
import { addPlan } from './commands/plan.ts'
import { addRestart } from './commands/restart.ts'
import { addSave } from './commands/save.ts'
import { addStatus } from './commands/status.ts'
import { addUp } from './commands/up.ts'
import { addVersion, version } from './commands/version.ts'
import { addWatch } from './commands/watch.ts'
import { explainError } from './errors.ts'
import { addExamples, commandPathOf } from './examples.ts'
import { type ExitCode, exitCode, type SetExit } from './exit-codes.ts'
import { withNearMiss } from './near-miss.ts'
import type { Terminal } from './terminal.ts'

/** Runs one command line, and returns its exit code. It never throws. */
export async function main(args: readonly string[], terminal: Terminal): Promise<number> {
  let code: ExitCode = exitCode.ok
  const program = buildCommands(terminal, wanted => {
    code = wanted
  })
  try {
    await program.parseAsync([...args], { from: 'user' })
    return code
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? exitCode.ok : exitCode.usage
    const explained = explainError(error, terminal.errorPaint)
    terminal.err(explained.text)
    return explained.code
  }
}

/** The main help shows each of these pairs of commands on one line, to save room. */
const sharedLines = { explore: 'shrink', install: 'uninstall' }

/** Formats the help. The main help must fit one screen, so it has no empty lines, no heading, and some shared lines. */
function formatHelp(command: Command, help: Help): string {
  const text = Help.prototype.formatHelp.call(help, command, help)
  if (command.parent) return text
  return Object.entries(sharedLines).reduce(
    (rest, [shown, other]) => rest.replace(new RegExp(`^(  ${shown} .*)\n  ${other} .*`, 'm'), `$1; see also ${other}`),
    text.replaceAll(/^(Commands:|)\n/gm, ''),
  )
}

/** Builds the program with all its commands. A command that has a result calls `setExit`. */
export function buildCommands(terminal: Terminal, setExit: SetExit): Command {
  const program: Command = new Command(terminal.program)
    .description('Testnets from one file, broken on purpose, with proof of whether they healed.')
    .usage('[--version] COMMAND [--help]')
    .addHelpOption(new Option('-h, --help', 'show this help').hideHelp())
    .addOption(new Option('-V, --version', 'print the version').hideHelp())
    .on('option:version', () => {
      terminal.out(version())
      throw new CommanderError(0, 'commander.version', version())
    })
    .helpCommand(false)
    .showSuggestionAfterError()
    .exitOverride()
    .configureHelp({ subcommandTerm: command => command.name(), formatHelp })
    .configureOutput({
      writeOut: text => terminal.out(text),
      writeErr: text => terminal.err(text),
      outputError: (text, write) => {
        const [, ...commands] = commandsIn(program)
        write(
          `${terminal.errorPaint('bad', '✗')} ${withNearMiss(text.replace(/^error: /, ''), terminal.program, commands)}`,
        )
      },
    })
    .addHelpText('after', EXIT_CODES)
  addInit(program, terminal)
  addUp(program, terminal, setExit)
  addDown(program, terminal)
  addStatus(program, terminal)
  addNodes(program, terminal)
  addEnv(program, terminal)
  addLogs(program, terminal)
  addRestart(program, terminal)
  addSave(program, terminal)
  addWatch(program, terminal)
  addOpen(program, terminal)
  addPlan(program, terminal, setExit)
  addChaos(program, terminal, setExit)
  addExplore(program, terminal, setExit)
  addDump(program, terminal)
  addCheck(program, terminal, setExit)
  addFetch(program, terminal)
  addInstall(program, terminal)
  addUninstall(program, terminal)
  addDemo(program, terminal, setExit)
  addCompletion(program, terminal)
  addVersion(program, terminal)
  // This command is hidden, because the main help already names `--help`.
  program.command('help [words...]', { hidden: true }).action((words: string[]) => {
    let target = program
    for (const word of words) target = target.commands.find(command => command.name() === word) ?? target
    target.help()
  })
  program.hook('preAction', async () => {
    for (const warning of await removeLeftovers()) terminal.err(`warning: ${warning}`)
  })
  if (terminal.program === PLUGIN)
    program.hook('preAction', (_program, command) => {
      if (localCommands.has(command.name()))
        throw new UsageError(
          `${PLUGIN} works on a cluster, and ${command.name()} only on this machine`,
          `use \`${PROGRAM} ${commandPathOf(command)}\``,
        )
    })
  for (const command of commandsIn(program)) {
    // Each subcommand gets its own --help, because it would inherit the program's, which is hidden.
    command.exitOverride().showSuggestionAfterError().showHelpAfterError('(see --help)')
    if (command !== program) command.helpOption('-h, --help', 'show this help').helpCommand(false)
    addExamples(command, terminal.program)
  }
  return program
}

/** This text fits into 80 columns. `exitCodeTexts` has the precise wording. */
const EXIT_CODES = 'Exit codes: 0 passed or done, 1 failed, 2 inconclusive, 3 usage, 130 interrupted'

/** These commands work only on this machine. */
const localCommands: ReadonlySet<string> = new Set(['save', 'demo'])

function* commandsIn(command: Command): Generator<Command> {
  yield command
  for (const child of command.commands) yield* commandsIn(child)
}
