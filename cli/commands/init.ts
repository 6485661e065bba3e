// Defines `trellis init`, which writes a first testnet and experiment, and their JSON Schemas for editors.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Command, Option } from 'commander'
import { isPresetFile, presetNames } from '../../api/testnet/protocols.ts'
import { clients } from '../../clients/families/presets.ts'
import { presetFileSpecs } from '../../clients/families/specs.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { commandTag } from '../../foundation/text/command-line.ts'
import { UsageError } from '../../sdk/errors.ts'
import { consensusKinds, crashPromises } from '../../sdk/init/questions.ts'
import { presetSends } from '../../sdk/presets.ts'
import { shownPath } from '../../sdk/shown-path.ts'
import { describeExisting, type ExistingOptions } from '../init/existing-nodes.ts'
import {
  renderStarterExperiment,
  renderStarterTestnet,
  STARTER_NAME,
  type StarterClient,
  starterFiles,
} from '../init/templates.ts'
import { withProgramName } from '../program-name.ts'
import type { Terminal } from '../terminal.ts'
import { parseSeconds } from './numbers.ts'
import { addPlaceOptions } from './place.ts'

interface InitOptions extends ExistingOptions {
  readonly client: StarterClient
}

/** The contents of files, by their names. */
type Texts = Readonly<Record<string, string>>

const repeatable = (flags: string, meaning: string): Option =>
  new Option(flags, `${meaning}; may be repeated`).argParser((value, earlier: string[] = []) => [...earlier, value])

export function addInit(program: Command, terminal: Terminal): void {
  const command = program
    .command('init')
    .summary('write a testnet and an experiment to start from')
    .description(
      'Writes a commented testnet.yaml and experiment.yaml into the folder, by default the current one. Beside them it writes the JSON Schemas with which editors complete and explain their fields. With --from, --containers or --pods, it looks at your own nodes instead, asks what it cannot find out, writes testnet.yaml, which refers to its secrets, and says which checks will run. It starts a Compose project as a private copy. The answers of flags are about the largest chain. It never overwrites a file.',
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
    .addOption(
      repeatable('--from <source>', 'a Compose file that starts your nodes, or the URL of a node').conflicts('client'),
    )
    .addOption(
      new Option(
        '--containers <selection>',
        'running containers, by their names or by labels: A,B or KEY=VALUE',
      ).conflicts(['client', 'from']),
    )
    .addOption(
      new Option('--pods <labels>', 'running pods, by their labels: KEY=VALUE').conflicts([
        'client',
        'from',
        'containers',
      ]),
    )
    .addOption(repeatable('--profile <name>', 'with a Compose file: a profile to enable'))
    .addOption(repeatable('--env-file <file>', 'with a Compose file: a file with variables'))
    .option('--connect-outside', 'with a Compose file: lets the copy reach your network and the internet')
    .option('--wait <duration>', 'how long to wait for slow nodes, and then for their blocks', parseSeconds)
    .addOption(
      new Option('--consensus <kind>', 'answers which kind of consensus the chain has').choices(
        Object.keys(consensusKinds),
      ),
    )
    .addOption(
      new Option('--survives-crash <what>', 'answers which blocks survive a crash').choices(Object.keys(crashPromises)),
    )
    .option('--validators <names>', 'answers which nodes make blocks: A,B')
    .option(
      '--account-key <key>',
      'answers which account pays for transactions: its private key or mnemonic, best as fromEnv:NAME or fromFile:PATH',
    )
    .option('-y, --yes', 'takes the guess for every other question, as without a terminal')
  addPlaceOptions(command).action(async (folder: string | undefined = '.', { client, ...options }: InitOptions) => {
    if (options.from ?? options.containers ?? options.pods) return await initExisting(folder, options, terminal)
    if (Object.keys(options).length > 0)
      throw new UsageError('these options need --from, --containers or --pods', 'say where your nodes are')
    const readSchema = (name: string): string => readFileSync(join(packageFolder(), 'schemas', name), 'utf8')
    writeNewFiles(folder, {
      [starterFiles.testnet]: renderStarterTestnet(client),
      [starterFiles.experiment]: renderStarterExperiment(client, isPresetFile(client) && !presetSends(client)),
      [starterFiles.testnetSchema]: readSchema('testnet.json'),
      [starterFiles.experimentSchema]: readSchema('chaos-experiment.json'),
    })
    terminal.out(withProgramName(describeNextSteps(folder, client, terminal.program), terminal.env))
  })
}

async function initExisting(folder: string, options: ExistingOptions, terminal: Terminal): Promise<void> {
  refuseExisting(folder, [starterFiles.testnet])
  const file = join(folder, starterFiles.testnet)
  const { text, secretFiles, advice } = await describeExisting(folder, file, options, terminal)
  writeNewFiles(folder, { [starterFiles.testnet]: text }, secretFiles)
  terminal.out([`Wrote ${file}:\n`, text, withProgramName(advice, terminal.env)].join('\n'))
}

function refuseExisting(folder: string, names: readonly string[]): void {
  const existing = names.filter(name => existsSync(join(folder, name)))
  if (existing.length > 0)
    throw new UsageError(
      `init would overwrite ${existing.map(name => join(folder, name)).join(', ')}`,
      'name another folder, or move what is there',
    )
}

/**
 * Writes the files into the folder. Only this user can read the `secretFiles`.
 * @throws UsageError if it cannot write, or if one of the files exists, in which case it writes none
 */
function writeNewFiles(folder: string, files: Texts, secretFiles: Texts = {}): void {
  refuseExisting(folder, Object.keys({ ...files, ...secretFiles }))
  try {
    mkdirSync(folder, { recursive: true })
    for (const [name, text] of Object.entries(secretFiles))
      writeFileSync(join(folder, name), text, { flag: 'wx', mode: 0o600 })
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text, { flag: 'wx' })
  } catch (error) {
    throw new UsageError(`cannot write to ${folder}: ${(error as Error).message}`, 'name another folder')
  }
}

function describeNextSteps(folder: string, client: StarterClient, program: string): string {
  const testnet = join(folder, starterFiles.testnet)
  const experiment = join(folder, starterFiles.experiment)
  const isFetched = client in clients
  const command = commandTag(program)
  const commands = [
    ...(isFetched ? [command`fetch ${client}`] : []),
    ...(client === 'exec' ? [command`check ${testnet}`] : []),
    command`up ${testnet} --detach`,
    command`chaos run ${experiment}`,
    command`down ${STARTER_NAME}`,
  ]
  const lead = leadOfNextSteps(client, testnet)
  return [
    `Wrote ${testnet} and ${experiment}, and their schemas for your editor.`,
    lead,
    ...commands.map(line => `  ${line}`),
  ].join('\n')
}

function leadOfNextSteps(client: StarterClient, testnetFile: string): string {
  if (client === 'exec') {
    const example = shownPath(join(packageFolder(), 'examples/clients/exec.yaml'))
    return `Put your own commands and your chain's promises into ${testnetFile}; ${example} is a working example. Then run:`
  }
  if (client in clients || client === 'trellis') return 'Next, run:'
  return `With ${isPresetFile(client) ? presetFileSpecs[client].program : client} in your PATH, run:`
}
