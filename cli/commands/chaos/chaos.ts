// Defines `trellis chaos run`, which breaks a testnet, heals it and judges it, and `trellis chaos abort`, which ends an
// experiment. The other subcommands of `chaos` have their own files.

import { type Command, Option } from 'commander'
import type { SetExit } from '../../exit-codes.ts'
import type { Terminal } from '../../terminal.ts'
import { numberFrom, parseShard } from '../numbers.ts'
import { addPlaceOptions, callDriver, type PlaceOptions } from '../place.ts'
import { addJudge } from './judge.ts'
import { addList } from './list.ts'
import { addMerge } from './merge.ts'
import { addReportOptions } from './reports.ts'
import { chaosRun } from './run.ts'
import type { RunOptions } from './run-setup.ts'

export function addChaos(program: Command, terminal: Terminal, setExit: SetExit): void {
  const chaos = program.command('chaos').description('break a testnet on purpose and judge whether it healed')
  const run = chaos
    .command('run <file>')
    .summary('run a ChaosExperiment on the testnet it names, or all those in a folder')
    .description(
      'Runs the ChaosExperiment of a file, or all those in a folder. In place of a file, name an experiment of the library, such as `halves`, or write `all`. `soak` keeps the chain under load for hours, and reports what drifts.',
    )
  addReportOptions(addPlaceOptions(run))
    .option('--on <testnet>', 'use this testnet: a file, which is started for the run, or the name of one that runs')
    .addOption(
      new Option(
        '--from <saved>',
        'begin with the chain that `trellis save` or a failed run wrote; needs --on with a file',
      ).conflicts('simulated'),
    )
    .addOption(
      new Option('--keep-running', 'leave the testnet running if the run fails; needs --on with a file').conflicts(
        'simulated',
      ),
    )
    .option('--for <time>', 'how long a soak test runs, such as 8h')
    .option('--simulated', 'run the nodes in virtual time; the same seed gives the same run')
    .option('--seed <seed>', 'seed of the choice of targets; in a simulated run, of all random choices')
    .option('--seeds <count>', 'run each experiment with this many seeds, and compare the runs', numberFrom(1))
    .option(
      '--jobs <count>',
      'this many runs at a time; by default as many as the machine or the cluster has room for',
      numberFrom(1),
    )
    .option(
      '--shard <part>',
      'run only one part of the suite, such as 2/4; `chaos merge` joins the results',
      parseShard,
    )
    .option('--fail-fast', 'end all runs when one has failed')
    .option('--rerun [result]', 'run only what did not pass in this result of --report-json, or the last time')
    .option('--logs', "keep the logs of the nodes in the run's folder even if it passes")
    .option('-d, --detach', 'do not wait for the verdict (in a cluster)')
    .option('--replace', 'first delete an experiment of the same name (in a cluster)')
    .action(async (file: string, options: RunOptions) => void (await chaosRun(file, options, terminal, setExit)))
  addList(chaos, terminal)
  addMerge(chaos, terminal, setExit)
  addJudge(chaos, terminal, setExit)
  addPlaceOptions(
    chaos
      .command('abort [name]')
      .description(
        'abort an experiment and lift its faults immediately; NAME is the experiment or, on this machine, a testnet',
      ),
  ).action((name: string | undefined, options: PlaceOptions) => abort(name, options, terminal))
}

async function abort(named: string | undefined, options: PlaceOptions, terminal: Terminal): Promise<void> {
  const { name, testnet, ended } = await callDriver(options, terminal, (driver, onProgress, stop) =>
    driver.abort(named, onProgress, stop),
  )
  if (ended) terminal.out(`${name} ended by itself: ${ended.phase}: ${ended.message}`)
  else terminal.out(`${name}${testnet ? ` on ${testnet}` : ''} is aborted; its faults are lifted`)
}
