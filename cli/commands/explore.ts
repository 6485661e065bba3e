// Defines `trellis explore`, which searches for experiments that break a testnet, and `trellis shrink`, which makes a
// failing experiment smaller.

import { type Command, InvalidArgumentError, Option } from 'commander'
import { nearestOf } from '../../api/parsing/explain.ts'
import { resultFormat } from '../../api/results/format.ts'
import type { SearchKind, SearchReport } from '../../api/results/search.ts'
import { exitCodes } from '../../api/results/verdict.ts'
import { duration } from '../../api/values/units.ts'
import { searchKinds } from '../../chaos/faults/table.ts'
import { verdictJson } from '../../chaos/report/formats/json.ts'
import { searchJunit } from '../../chaos/report/formats/junit.ts'
import { searchText } from '../../chaos/report/terminal/search-text.ts'
import type { StepListener } from '../../sdk/driver.ts'
import { UsageError } from '../../sdk/errors.ts'
import { listenForInterrupts } from '../../sdk/interrupts.ts'
import type { SearchSettings } from '../../sdk/library/protocol.ts'
import { type ExitCode, exitCode, type SetExit } from '../exit-codes.ts'
import { encodeOutput, outputOption } from '../output.ts'
import { withProgramName } from '../program-name.ts'
import { stderrProgress } from '../progress.ts'
import type { Terminal } from '../terminal.ts'
import { checkReports, lineOptionsFor, type ReportOptions, writeReport } from './chaos/reports.ts'
import { numberFrom } from './numbers.ts'
import { addPlaceOptions, clusterOf, type PlaceOptions } from './place.ts'

/** Without a terminal, the command prints a line of progress this often. */
const LOGGED_PROGRESS_MS = 30_000

type SearchFlags = SearchSettings & PlaceOptions & Pick<ReportOptions, 'output' | 'reportJson' | 'junit'>
type Search = (settings: SearchSettings, progress: StepListener, signal: AbortSignal) => Promise<SearchReport>

export function addExplore(program: Command, terminal: Terminal, setExit: SetExit): void {
  const explore = program
    .command('explore <file>')
    .summary('search for experiments that break a Testnet')
    .description('search for the smallest experiments that break a Testnet')
    .option('--faults <kinds>', `try only these faults, separated by commas: ${searchKinds.join(', ')}`, parseKinds)
    .addOption(
      new Option(
        '--crash-points',
        'crash a node at each write, sync and rename of its client; for 2h at most by default',
      ).conflicts(['faults', 'simulated', 'runs']),
    )
    .option('--as-written', 'vary only the fields whose values the Testnet lists, not its size, load or client')
    .option('--limits <file>', 'apply the limits and checks of this ChaosExperiment to every run')
    .option(
      '--timers <times>',
      'timeouts of your client, such as 20s,2m; some faults then last about that long',
      text => text.split(',').map(parseTime),
    )
    .option('--runs <count>', 'end after this many random experiments', numberFrom(1))
    .option('--finds <count>', 'after this many different failures, only shrink them; 10 by default', numberFrom(1))
    .option('--seed <seed>', 'the same seed and options draw the same faults; a new one by default')
  addSearchOptions(explore, '10m', 'found').action(async (file: string, flags: SearchFlags) => {
    const { explore } = await import('../../sdk/explore/explore.ts')
    await runShown('explore', (...rest) => explore(file, ...rest), flags, [
      file,
      typeof flags.limits === 'string' ? flags.limits : undefined,
    ])
  })
  const shrink = program
    .command('shrink <file>')
    .description('make a ChaosExperiment that fails as small as possible')
    .requiredOption('--on <file>', 'the Testnet, which is started for each run')
    .option('--seed <seed>', 'the seed with which the simulated run fails')
  addSearchOptions(shrink, '30m', 'shrunk').action(
    async (file: string, { on, ...flags }: SearchFlags & { on: string }) => {
      const { shrinkExperiment } = await import('../../sdk/explore/shrink-experiment.ts')
      await runShown('shrink', (...rest) => shrinkExperiment(file, on, ...rest), flags, [file, on])
    },
  )

  /** Runs the search while it shows the progress. It then prints the report and sets the exit code. */
  async function runShown(
    verb: string,
    search: Search,
    flags: SearchFlags,
    inputs: (string | undefined)[],
  ): Promise<void> {
    const { output, reportJson: _reportJson, junit: _junit, context, namespace, kubeconfig, ...settings } = flags
    if (flags.simulated && (context ?? namespace ?? kubeconfig))
      throw new UsageError('--simulated works only on this machine', 'leave out --context')
    checkReports(flags, [...inputs, flags.from])
    const cluster = await clusterOf(flags, terminal)
    cluster?.close()
    const choice = cluster && { context: context === true ? undefined : context, namespace, kubeconfig }
    const progress = stderrProgress(terminal.live, LOGGED_PROGRESS_MS)
    const interrupts = listenForInterrupts(() => progress.line('ending the runs that have begun'))
    // A second Ctrl-C may exit immediately, because the process of each run removes its own testnet.
    interrupts.force.addEventListener('abort', () => process.exit(exitCode.interrupted))
    try {
      const report = await search(
        { ...settings, ...(choice && { cluster: choice }) } as SearchSettings,
        progress,
        interrupts.stop,
      )
      progress.clear()
      writeReport('reportJson', flags, () => verdictJson(report))
      writeReport('junit', flags, () => searchJunit(report))
      terminal.out(
        output === 'json' || output === 'yaml'
          ? encodeOutput(resultFormat.stamp(report), output)
          : withProgramName(searchText(report, verb, lineOptionsFor(terminal)), terminal.env),
      )
      setExit(exitCodes[report.result] as ExitCode)
    } finally {
      progress.clear()
      interrupts.release()
    }
  }
}

/** Adds the options that both commands share. `time` and `folder` are the defaults that the help names. */
const addSearchOptions = (command: Command, time: string, folder: string): Command =>
  addPlaceOptions(
    command
      .option('--for <time>', `end after this time; ${time} by default`, parseTime)
      .option('--simulated', 'run the nodes in virtual time')
      .option(
        '--jobs <count>',
        'runs at a time; by default as many as the machine or the cluster has room for',
        numberFrom(1),
      )
      .option('--from <saved>', 'begin each run with the chain that `trellis save` wrote')
      .option('--out <folder>', `where the finds and the state of the search go; ${folder}/ by default`)
      .option('--resume', 'continue the search in that folder')
      .option('--report-json <file>', 'write the result as JSON')
      .option('--junit <file>', 'write the result as JUnit XML')
      .addOption(outputOption(['table', 'json', 'yaml'])),
  )

function parseTime(text: string): string {
  if (duration().safeParse(text).success) return text
  throw new InvalidArgumentError('Expected a time with its unit, such as 90s or 10m.')
}

function parseKinds(text: string, earlier: readonly SearchKind[] = []): SearchKind[] {
  const kinds = text.split(',').map(word => {
    const kind = searchKinds.find(known => known === word.trim())
    if (kind) return kind
    const nearest = nearestOf(word, searchKinds)
    throw new InvalidArgumentError(nearest ? `Did you mean ${nearest}?` : `Choose among ${searchKinds.join(', ')}.`)
  })
  return [...earlier, ...kinds]
}
