// trellis init [FOLDER]: writes a testnet and an experiment to start from, and their schemas for editors.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Command, Option } from 'commander'
import { isPresetFile, presetNames } from '../../api/protocols.ts'
import { clients } from '../../clients/families/presets.ts'
import { presetFileSpecs } from '../../clients/families/specs.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { UsageError } from '../../sdk/errors.ts'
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
import type { Terminal } from '../terminal.ts'

export function addInit(program: Command, terminal: Terminal): void {
  program
    .command('init')
    .summary('write a testnet and an experiment to start from')
    .description(
      'Writes a commented testnet.yaml and experiment.yaml into the folder, by default the current one. Beside them it writes the JSON Schemas with which editors complete and explain their fields. It never overwrites a file.',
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
    .action((folder: string | undefined = '.', { client }: { client: StarterClient }) => {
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

/** Writes none of the files if one exists. @throws UsageError */
function writeNewFiles(folder: string, files: Readonly<Record<string, string>>): void {
  const existing = Object.keys(files).filter(name => existsSync(join(folder, name)))
  if (existing.length > 0)
    throw new UsageError(
      `init would overwrite ${existing.map(name => join(folder, name)).join(', ')}`,
      'name another folder, or move what is there',
    )
  try {
    mkdirSync(folder, { recursive: true })
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text, { flag: 'wx' })
  } catch (error) {
    throw new UsageError(`cannot write to ${folder}: ${(error as Error).message}`, 'name another folder')
  }
}

function describeNextSteps(folder: string, client: StarterClient, program: string): string {
  const [testnet, experiment] = [join(folder, starterFiles.testnet), join(folder, starterFiles.experiment)]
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
