// trellis fetch CLIENT: builds the program of a client of another project, once for this machine.
import { Argument, type Command, InvalidArgumentError } from 'commander'
import type { ClientName } from '../../api/protocols.ts'
import { clients } from '../../clients/presets/index.ts'
import { UsageError } from '../../sdk/errors.ts'
import { stderrProgress } from '../progress.ts'
import type { Terminal } from '../terminal.ts'

export function addFetch(program: Command, terminal: Terminal): void {
  program
    .command('fetch')
    .summary('build a client of another project')
    .description(
      'Builds a client of another project from its source, in a version that Trellis was tested with, once for this machine. `trellis up` then finds it. For `cosmos` that is `exampled`, a small Cosmos SDK chain. A program of the same name in PATH comes first. Needs Go. Prints the path of the program: for another version, write it into `client.command` of a group, or into `replace.command` of a fault.',
    )
    .addArgument(new Argument('<client>').choices(Object.keys(clients)))
    .argument('[version]', 'another version, such as v0.38.27', versionOf)
    .action((name: ClientName, version: string | undefined) => fetchClient(name, version, terminal))
}

/** Returns the version as Go writes versions. */
function versionOf(text: string): string {
  if (/^v\d+\.\d+\.\d+(-[0-9A-Za-z.-]+)?$/.test(text)) return text
  throw new InvalidArgumentError('Write it like v1.2.3.')
}

async function fetchClient(name: ClientName, version: string | undefined, terminal: Terminal): Promise<void> {
  const { program, module } = clients[name]
  if (version && module.path.startsWith('./'))
    throw new UsageError(`${program} is part of Trellis and has no other versions`, `run \`trellis fetch ${name}\``)
  const progress = stderrProgress(terminal.live)
  const { goProgram } = await import('../../foundation/go-tool.ts')
  try {
    const found = await goProgram(program, { ...module, ...(version && { version }) }, line => progress.line(line))
    if ('missing' in found)
      throw new UsageError(
        found.missing,
        `check the version and that Go is installed (https://go.dev/dl), or put ${program} into PATH yourself`,
      )
    terminal.out(found.program)
  } finally {
    progress.clear()
  }
}
