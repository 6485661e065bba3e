// trellis chaos run FILE: breaks a testnet, heals it, judges it. trellis chaos abort: ends an experiment.
// The other commands of `chaos` have their own files.
import { type Command, Option } from 'commander'
import { LEASE_MS } from '../../chaos/runner/fault.ts'
import { abortExperiment, claimed } from '../../local/experiment-claim.ts'
import { rootOfStateFolders } from '../../local/state-folder.ts'
import { chooseTestnet, listTestnets } from '../../local/testnets.ts'
import { UsageError } from '../../sdk/errors.ts'
import type { SetExit } from '../exit-codes.ts'
import type { Terminal } from '../terminal.ts'
import { type RunHereOptions, runHere } from './chaos-here.ts'
import type { RunInClusterOptions } from './chaos-in-cluster.ts'
import { addJudge } from './chaos-judge.ts'
import { addList, busyTestnets } from './chaos-list.ts'
import { addReplay } from './chaos-replay.ts'
import { addReportOptions } from './chaos-reports.ts'
import type { SimulatedOptions } from './chaos-simulated.ts'
import { numberFrom, timeLapseOption } from './numbers.ts'
import { addPlaceOptions, type PlaceOptions, withDriver } from './place.ts'

/** A fault on a node that does not answer is lifted when its lease expires. */
const ABORT_TIMEOUT_MS = 30_000

export function addChaos(program: Command, terminal: Terminal, setExit: SetExit): void {
  const chaos = program.command('chaos').description('break a testnet on purpose and judge whether it healed')
  const run = chaos.command('run <file>').description('run a ChaosExperiment on the testnet it names')
  addReportOptions(addPlaceOptions(run))
    .option(
      '--on <testnet>',
      'use this testnet: a file, which is started for the run, or the name of one on this machine',
    )
    .addOption(timeLapseOption("run other projects' clients so many times as fast; needs --on with a file"))
    .addOption(
      new Option('--from <saved>', 'begin with the chain that `trellis save` wrote; needs --on with a file').conflicts(
        'simulated',
      ),
    )
    .option('--simulated', 'run the nodes in virtual time; the same seed gives the same run')
    .option('--seed <seed>', 'seed of all random choices of a simulated run')
    .option('--seeds <count>', 'simulate this many runs with different seeds, and compare them', numberFrom(1))
    .option('--jobs <count>', 'simulate this many runs at a time; one for each core by default', numberFrom(1))
    .option('--log <file>', 'write the node logs of a simulated run, with the times of the simulation')
    .option('-d, --detach', 'do not wait for the verdict (in a cluster)')
    .option('--replace', 'first delete an experiment of the same name and its record (in a cluster)')
    .action((file: string, options: RunOptions) =>
      withDriver(options, terminal, async (_, cluster) => {
        if (options.simulated) {
          if (cluster) throw new UsageError('--simulated works only on this machine', 'leave out --context')
          const { runSimulated } = await import('./chaos-simulated.ts')
          return await runSimulated(file, options, terminal, setExit)
        }
        for (const flag of ['seed', 'seeds', 'jobs', 'log'] as const)
          if (options[flag] !== undefined) throw new UsageError(`--${flag} needs --simulated`, 'add it')
        if (!cluster) {
          for (const flag of ['detach', 'replace'] as const)
            if (options[flag])
              throw new UsageError(`--${flag} works only in a cluster`, 'add --context, or leave it out')
          await runHere(file, options, terminal, setExit)
          return
        }
        for (const [flag, value] of Object.entries({
          on: options.on,
          from: options.from,
          'time-lapse': options.timeLapse,
        }))
          if (value !== undefined) throw new UsageError(`--${flag} works only on this machine`, 'leave it out')
        const { runInCluster } = await import('./chaos-in-cluster.ts')
        await runInCluster(file, options, cluster, terminal, setExit)
      }),
    )
  addList(chaos, terminal)
  addJudge(chaos, terminal, setExit)
  addReplay(chaos, terminal)
  addPlaceOptions(
    chaos
      .command('abort [name]')
      .description(
        'abort an experiment and lift its faults immediately; NAME is the experiment or, on this machine, its testnet',
      ),
  ).action((name: string | undefined, options: PlaceOptions) =>
    withDriver(options, terminal, async (_, cluster) => {
      if (!cluster) return await abortHere(name, terminal)
      const { abortInCluster } = await import('./chaos-in-cluster.ts')
      await abortInCluster(name, cluster, terminal)
    }),
  )
}

type RunOptions = PlaceOptions &
  RunHereOptions &
  RunInClusterOptions &
  SimulatedOptions & { readonly simulated?: boolean }

async function abortHere(name: string | undefined, terminal: Terminal): Promise<void> {
  const root = rootOfStateFolders(terminal.env)
  const [byExperiment] = busyTestnets(root).filter(({ claim }) => claim.experiment === name)
  const isTestnet = listTestnets(root).some(testnet => testnet.name === name)
  const { name: testnet, folder } = (!isTestnet && byExperiment) || chooseTestnet(root, name)
  const claim = claimed(folder)
  if (claim === undefined)
    throw new UsageError(`no experiment runs on testnet ${testnet}`, 'start one with `trellis chaos run FILE`')
  if (!(await abortExperiment(folder, claim, ABORT_TIMEOUT_MS))) {
    throw new UsageError(
      `${claim.experiment} (process ${claim.pid}) still runs ${ABORT_TIMEOUT_MS / 1_000} s after the request to end`,
      `end the process with \`kill -9 ${claim.pid}\`; its faults then end by themselves within ${LEASE_MS / 1_000} s, a CPU limit within a minute`,
    )
  }
  terminal.out(`${claim.experiment} on ${testnet} is aborted; its faults are lifted`)
}
