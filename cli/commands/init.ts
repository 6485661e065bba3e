// trellis init [FOLDER]: writes a testnet and an experiment to start from, and their schemas for editors.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { type Command, Option } from 'commander'
import { isPresetFile, presetNames } from '../../api/protocols.ts'
import { clients } from '../../clients/families/presets.ts'
import { presetFileSpecs } from '../../clients/families/specs.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { UsageError } from '../../sdk/errors.ts'
import { listenForInterrupts } from '../../sdk/interrupts.ts'
import { presetSends } from '../../sdk/presets.ts'
import { shellLine } from '../../sdk/shell-line.ts'
import { shownPath } from '../../sdk/shown-path.ts'
import {
  renderStarterExperiment,
  renderStarterTestnet,
  STARTER_NAME,
  type StarterClient,
  starterFiles,
} from '../init/templates.ts'
import { stderrProgress } from '../progress.ts'
import type { Terminal } from '../terminal.ts'
import { parseSeconds } from './numbers.ts'

interface InitOptions {
  readonly client: StarterClient
  readonly from?: string[]
  readonly profile?: string[]
  readonly envFile?: string[]
  readonly wait?: number
  readonly connectOutside?: boolean
}

const repeatable = (flags: string, meaning: string): Option =>
  new Option(flags, `${meaning}; may be repeated`).argParser((value, earlier: string[] = []) => [...earlier, value])

export function addInit(program: Command, terminal: Terminal): void {
  program
    .command('init')
    .summary('write a testnet and an experiment to start from')
    .description(
      'Writes a commented testnet.yaml and experiment.yaml into the folder, by default the current one. Beside them it writes the JSON Schemas with which editors complete and explain their fields. With --from, it starts a copy of a Compose project, finds out which services are nodes, and writes only testnet.yaml. It never overwrites a file.',
    )
    .argument('[folder]', 'where to write the files; created if it is missing')
    .addOption(
      new Option(
        '--client <name>',
        `what the nodes run: trellis, ${presetNames.join(', ')}, or exec for any other program`,
      )
        .choices(['trellis', ...presetNames, 'exec'])
        .default('trellis'),
    )
    .addOption(repeatable('--from <file>', 'a Compose file that starts your nodes').conflicts('client'))
    .addOption(repeatable('--profile <name>', 'with --from: a profile to enable'))
    .addOption(repeatable('--env-file <file>', 'with --from: a file with variables'))
    .option('--connect-outside', 'with --from: lets the copy reach your network and the internet')
    .option('--wait <duration>', 'with --from: how long to wait for slow nodes', parseSeconds)
    .action(async (folder: string | undefined = '.', options: InitOptions) => {
      const { client, from, profile, envFile, wait, connectOutside } = options
      if (from) return await initFromCompose(folder, withOverride(from), options, terminal)
      if (profile ?? envFile ?? wait ?? connectOutside)
        throw new UsageError('--profile, --env-file, --connect-outside and --wait need --from', 'name a Compose file')
      const readSchema = (name: string): string => readFileSync(join(packageFolder(), 'schemas', name), 'utf8')
      writeNewFiles(folder, {
        [starterFiles.testnet]: renderStarterTestnet(client),
        [starterFiles.experiment]: renderStarterExperiment(client, isPresetFile(client) && !presetSends(client)),
        [starterFiles.testnetSchema]: readSchema('testnet.json'),
        [starterFiles.experimentSchema]: readSchema('chaos-experiment.json'),
      })
      terminal.out(describeNextSteps(folder, client, terminal.program))
    })
}

/** Adds the override file that a plain `docker compose up` would read beside a file with the default name. */
function withOverride(files: string[]): string[] {
  const [, stem] = /^(.*\bcompose)\.ya?ml$/.exec(files.length === 1 ? files[0]! : '') ?? []
  const overrides = stem ? ['yaml', 'yml'].map(ending => `${stem}.override.${ending}`).filter(existsSync) : []
  return [...files, ...overrides.slice(0, 1)]
}

async function initFromCompose(
  folder: string,
  from: string[],
  options: InitOptions,
  terminal: Terminal,
): Promise<void> {
  refuseExisting(folder, [starterFiles.testnet])
  const { probeProject } = await import('../../sdk/init/from-compose.ts')
  const { guessTestnet } = await import('../../sdk/init/guess.ts')
  const composeWith = (place: (path: string) => string) => ({
    files: from.map(place),
    profiles: options.profile,
    envFiles: options.envFile?.map(place),
    connectOutside: options.connectOutside,
  })
  const progress = stderrProgress(terminal.live)
  const { stop, release } = listenForInterrupts()
  progress.line(`starting a copy of ${from.join(', ')}, to see what its services answer`)
  const services = await probeProject(
    composeWith(path => resolve(path)),
    options.wait,
    progress,
    stop,
  ).finally(() => {
    progress.clear()
    release()
  })
  const { text, missing } = guessTestnet(
    basename(dirname(resolve(from[0]!))),
    composeWith(path => relative(folder, path)),
    services,
  )
  writeNewFiles(folder, { [starterFiles.testnet]: text })
  const file = join(folder, starterFiles.testnet)
  const lead = missing ? `${missing}. Complete what is marked FILL IN` : 'Read the lines that are marked as guessed'
  const commands = [...(missing ? [['check', file]] : []), ['chaos', 'run', 'halves', '--on', file]]
  terminal.out(
    [
      `Wrote ${file}:\n`,
      text,
      `${lead}, and then run:`,
      ...commands.map(words => `  ${terminal.program} ${shellLine(...words)}`),
    ].join('\n'),
  )
}

function refuseExisting(folder: string, names: readonly string[]): void {
  const existing = names.filter(name => existsSync(join(folder, name)))
  if (existing.length > 0)
    throw new UsageError(
      `init would overwrite ${existing.map(name => join(folder, name)).join(', ')}`,
      'name another folder, or move what is there',
    )
}

/** Writes none of the files if one exists. @throws UsageError */
function writeNewFiles(folder: string, files: Readonly<Record<string, string>>): void {
  refuseExisting(folder, Object.keys(files))
  try {
    mkdirSync(folder, { recursive: true })
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text, { flag: 'wx' })
  } catch (error) {
    throw new UsageError(`cannot write to ${folder}: ${(error as Error).message}`, 'name another folder')
  }
}

function describeNextSteps(folder: string, client: StarterClient, program: string): string {
  const testnet = join(folder, starterFiles.testnet)
  const experiment = join(folder, starterFiles.experiment)
  const isFetched = client in clients
  const commands = [
    ...(isFetched ? [['fetch', client]] : []),
    ...(client === 'exec' ? [['check', testnet]] : []),
    ['up', testnet, '--detach'],
    ['chaos', 'run', experiment],
    ['down', STARTER_NAME],
  ]
  const example = shownPath(join(packageFolder(), 'examples/clients/exec.yaml'))
  const lead =
    client === 'exec'
      ? `Put your own commands and your chain's promises into ${testnet}; ${example} is a working example. Then run:`
      : isFetched || client === 'trellis'
        ? 'Next, run:'
        : `With ${isPresetFile(client) ? presetFileSpecs[client].program : client} in your PATH, run:`
  return [
    `Wrote ${testnet} and ${experiment}, and their schemas for your editor.`,
    lead,
    ...commands.map(words => `  ${program} ${shellLine(...words)}`),
  ].join('\n')
}
