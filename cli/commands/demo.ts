// Defines `trellis demo`. It starts the quickstart testnet, cuts it in half, heals it, prints the verdict and takes the
// testnet down.
import { join } from 'node:path'
import { type Command, Option } from 'commander'
import { packageFolder } from '../../foundation/package-folder.ts'
import { suggest } from '../../foundation/text/command-line.ts'
import { shownPath } from '../../sdk/shown-path.ts'
import type { SetExit } from '../exit-codes.ts'
import type { Terminal } from '../terminal.ts'
import { chaosRun } from './chaos/run.ts'

interface DemoOptions {
  readonly testnet: string
  readonly experiment: string
}

export function addDemo(program: Command, terminal: Terminal, setExit: SetExit): void {
  const exampleOption = (flags: string, what: string, name: string): Option =>
    new Option(flags, what).default(join(packageFolder(), 'examples', name), `examples/${name}`)
  program
    .command('demo')
    .summary('cut and heal a testnet and print the verdict (a minute or two)')
    .description('start a testnet, cut it in half, heal it, print the verdict, take it down (a minute or two)')
    .addOption(exampleOption('--testnet <file>', 'a Testnet', 'quickstart.yaml'))
    .addOption(exampleOption('--experiment <file>', 'a ChaosExperiment on it', 'partition-halves.yaml'))
    .action((options: DemoOptions) => demo(options, terminal, setExit))
}

async function demo(options: DemoOptions, terminal: Terminal, setExit: SetExit): Promise<void> {
  terminal.err('demo: a testnet, an experiment on it, and the verdict; Ctrl-C takes everything down')
  const ended = await chaosRun(options.experiment, { on: options.testnet }, terminal, setExit)
  const next = suggest`up ${shownPath(options.testnet)} --detach`
  if (ended) terminal.err(`next: ${next} starts a testnet that keeps running`)
}
