// Defines `trellis fetch`, which builds the client of another project once for this machine.

import { Argument, type Command, InvalidArgumentError } from 'commander'
import {
  type ClientName,
  clientNames,
  isPresetFile,
  isReleased,
  RELEASE_PATTERN,
  type ReleasedProgram,
} from '../../api/testnet/protocols.ts'
import { clients, releaseOf } from '../../clients/families/presets.ts'
import { releasedPrograms } from '../../clients/families/specs.ts'
import type { GoPreset } from '../../clients/presets/client.ts'
import { suggest } from '../../foundation/text/command-line.ts'
import { UsageError } from '../../sdk/errors.ts'
import { stderrProgress } from '../progress.ts'
import type { Terminal } from '../terminal.ts'

type Fetched = ClientName | ReleasedProgram

export function addFetch(program: Command, terminal: Terminal): void {
  program
    .command('fetch')
    .summary('build a client of another project')
    .description(
      'Builds a client of another project from its source, in a version that Trellis was tested with, once for this machine. `trellis up` then finds it. For `cosmos` that is `exampled`, a small Cosmos SDK chain. A program of the same name in PATH comes first. Needs Go. Prints the path of the program, which `replace.command` of a fault takes. A group runs another version with `client.version`.',
    )
    .addArgument(new Argument('<client>').choices([...new Set([...clientNames, ...releasedPrograms])]))
    .argument(
      '[version]',
      'another version, such as v0.37.18. Before v0.34.27, `cometbft` is Tendermint Core',
      parseVersion,
    )
    .action((name: Fetched, version: string | undefined) => fetchClient(name, version, terminal))
}

/** Accepts a version that is written as in Go modules, such as v1.2.3. */
function parseVersion(text: string): string {
  if (RELEASE_PATTERN.test(text)) return text
  throw new InvalidArgumentError('Write it like v1.2.3.')
}

/** Returns the program's name and the Go module to build. @throws UsageError if a version is missing or not allowed */
function moduleOf(name: Fetched, version: string | undefined): Pick<GoPreset, 'program' | 'module'> {
  if (version && isReleased(name)) return { program: name, module: releaseOf(name, version) }
  if (isPresetFile(name))
    throw new UsageError(`${name} needs a version`, 'run `trellis fetch etcd v3.5.21`, for example')
  if (!version) return clients[name]
  const why = `${clients[name].program} is part of Trellis and has no other versions`
  throw new UsageError(why, `run ${suggest`fetch ${name}`}`)
}

async function fetchClient(name: Fetched, version: string | undefined, terminal: Terminal): Promise<void> {
  const { program, module } = moduleOf(name, version)
  const progress = stderrProgress(terminal.live)
  const { buildProgram } = await import('../../sdk/local/programs.ts')
  try {
    terminal.out(await buildProgram(program, module, line => progress.line(line)))
  } finally {
    progress.clear()
  }
}
