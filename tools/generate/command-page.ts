// Generates docs/reference/cli.md from the definitions of the commands.
import type { Command, Option } from 'commander'
import { commandPathOf, examples } from '../../cli/examples.ts'
import { exitCodeTexts } from '../../cli/exit-codes.ts'
import { buildCommands } from '../../cli/program.ts'
import type { Terminal } from '../../cli/terminal.ts'
import { plain } from '../../foundation/text/theme.ts'
import { PROGRAM } from '../../sdk/program-names.ts'

/**
 * This terminal prints nothing, because the page is made from the definitions of commands and not from their output.
 */
const noTerminal: Terminal = {
  env: {},
  program: PROGRAM,
  columns: 80,
  rows: undefined,
  live: false,
  paint: plain,
  errorPaint: plain,
  out: () => {},
  write: () => {},
  err: () => {},
}

/** Returns the tree of commands, for reading their definitions. */
export const silentProgram = (): Command => buildCommands(noTerminal, () => {})

/** Returns the text of docs/reference/cli.md. */
export function commandPage(): string {
  const commands = [...visible(silentProgram())]
  const rows = commands.map(command => {
    const path = commandPathOf(command)
    return `| [\`${path}\`](#trellis-${path.replaceAll(' ', '-')}) | ${cell(command.summary() || command.description())} |`
  })
  return `# Commands and options

This page lists every command of \`trellis\`. \`trellis COMMAND --help\` shows the same.

Commands work on the testnets of this machine, in \`~/.local/state/trellis\` or \`TRELLIS_HOME\`. With \`--context\`, \`-n\` or
\`--kubeconfig\`, or called as \`kubectl trellis\`, they work on those of a cluster ([kubectl trellis](../guides/kubernetes/README.md)).

| command | what it does |
|---|---|
${rows.join('\n')}

Results go to stdout, progress and notes to stderr, so that results can be piped. \`-o json\` and \`-o yaml\` are for programs,
\`-o wide\` shows more columns, \`-o name\` only names. \`NO_COLOR\` turns colours off; nothing depends on them.

## Exit codes

| code | meaning |
|---|---|
${exitCodeTexts.map(([code, what]) => `| ${code} | ${what} |`).join('\n')}

Exit code 3 means a mistake in the command, a file or the environment, and the message says how to fix it. \`check\` exits with 1 when a requirement is missing.
${commands.map(section).join('')}`
}

function* visible(command: Command): Generator<Command> {
  for (const child of command.createHelp().visibleCommands(command)) {
    yield child
    yield* visible(child)
  }
}

function section(command: Command): string {
  const path = commandPathOf(command)
  const options = command.createHelp().visibleOptions(command)
  const lines = examples[path] ?? []
  return `
## trellis ${path}

\`trellis ${path} ${command.usage()}\`

${prose(sentence(command.description()))}

| option | meaning |
|---|---|
${options.map(option => `| \`${cell(option.flags)}\` | ${prose(option.description)}${defaultOf(option)} |`).join('\n')}

\`\`\`sh
${lines.map(({ line, what }) => `# ${what}\n${line}`).join('\n')}
\`\`\`
`
}

const defaultOf = ({ defaultValue, defaultValueDescription }: Option): string =>
  defaultValue === undefined ? '' : ` (${defaultValueDescription ?? `\`${String(defaultValue)}\``} by default)`

/** Escapes text for a cell of a table. */
const cell = (text: string): string => text.replaceAll('|', '\\|')

/** Escapes text, and formats the options in it as code. */
const prose = (text: string): string =>
  cell(text).replace(/`[^`]*`|(--[a-z-]+)/g, (all, flag) => (flag ? `\`${flag}\`` : all))

const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, '')}.`
