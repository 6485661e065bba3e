// Defines `trellis plan`. For a Testnet it shows what `up` would create. For an experiment it shows which nodes the
// faults hit, into which sides they split the network, and what is wrong with the experiment.

import type { Command } from 'commander'
import { selectsPods } from '../../api/cluster/pod-members.ts'
import { valuesOf } from '../../api/experiment/vary.ts'
import { formatPath } from '../../api/parsing/errors.ts'
import type { ParsedDocument } from '../../api/parsing/parse.ts'
import { visitValues } from '../../api/parsing/visit-values.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import type { Resource } from '../../chaos/experiment/resources.ts'
import { typedDigits } from '../../foundation/json/typed-number.ts'
import { required } from '../../foundation/required.ts'
import { experimentPath, readExperiment, readTestnetFile, readTestnetOrName } from '../../sdk/documents.ts'
import { UsageError } from '../../sdk/errors.ts'
import { planRuns } from '../../sdk/experiment-plan.ts'
import { previewHere } from '../../sdk/local/driver.ts'
import { localTestnetUnderTest } from '../../sdk/local/run.ts'
import { previewCompose, readResolved, resolveSelections } from '../../sdk/local/selections.ts'
import { assertNoSecretFiles } from '../../sdk/printed-testnet.ts'
import { documentsForCluster } from '../../sdk/scripts.ts'
import { exitCode, type SetExit } from '../exit-codes.ts'
import { encodeOutput, type Format, outputOption } from '../output.ts'
import { readAndNoteSkipped } from '../read-documents.ts'
import type { Terminal } from '../terminal.ts'
import { experimentPlanText, runsPlanText } from '../views/experiment-plan.ts'
import { planText } from '../views/plan.ts'
import { checkReports, type ReportOptions } from './chaos/reports.ts'
import { addPlaceOptions, callDriver, namesCluster, type PlaceOptions } from './place.ts'

interface PlanOptions extends PlaceOptions, Pick<ReportOptions, 'report' | 'reportJson' | 'junit'> {
  readonly name?: string
  readonly on?: string
  readonly resolved?: boolean
  readonly output?: Format
}

export function addPlan(program: Command, terminal: Terminal, setExit: SetExit): void {
  addPlaceOptions(program.command('plan <file>'))
    .summary('show what `up` would create')
    .description(
      'For a Testnet, shows what `up` would create: nodes, regions, addresses on this machine, and links; in a cluster, the pods that it selects. For a ChaosExperiment, shows which nodes its faults hit, which sides they leave, which of them keep the quorum, and what would make the run inconclusive. With - as the file, it reads standard input.',
    )
    .option('--name <name>', 'use another name, as with `up`')
    .option(
      '--resolved',
      'only print the Testnet with the fields of its presets and its scripts, for kubectl, Helm or Argo CD',
    )
    .option('--on <testnet>', 'the testnet for an experiment: a file, or the name of one that runs')
    .option('--report <file>', 'check that `chaos run` could write its HTML report there')
    .option('--report-json <file>', 'the same for the verdict as JSON')
    .option('--junit <file>', 'the same for JUnit XML')
    .addOption(outputOption(['table', 'wide', 'yaml', 'json']))
    .action(async (file: string, options: PlanOptions) => {
      const documents = readAndNoteSkipped(experimentPath(file), terminal)
      if (options.resolved) {
        const format = options.output === 'json' ? 'json' : 'yaml'
        const resolved = documentsForCluster(readTestnetFile(file, options.name, documents), file)
        for (const { testnet, written } of resolved) assertNoSecretFiles(testnet, written)
        const texts = resolved.map(({ testnet: { apiVersion, kind }, written }) =>
          encodeOutput({ apiVersion, kind, ...written }, format),
        )
        noteTypedNumbers(documents, terminal)
        return terminal.out(texts.join(format === 'json' ? '\n' : '\n---\n'))
      }
      checkReports(options, [experimentPath(file), options.on])
      const experiments = documents.filter(({ kind }) => kind === 'ChaosExperiment')
      if (experiments.length === documents.length || (experiments.length > 0 && options.on !== undefined))
        return experimentPlan(file, documents, options, terminal, setExit)
      if (options.on !== undefined) throw new UsageError('--on is only for experiments', 'leave it out')
      const testnet = await withSelections(
        readTestnetFile(file, options.name, documents).testnet,
        file,
        options,
        terminal,
      )
      const results = await Array.fromAsync(testnetsIn(testnet), async each => ({
        ...(await previewHere(each, terminal.env)),
        ...(await previewCompose(each, file, terminal.env)),
      }))
      const format = options.output ?? 'table'
      const layout = { wide: format === 'wide', columns: terminal.columns, inPods: selectsPods(testnet.spec) }
      if (format === 'json' || format === 'yaml')
        terminal.out(encodeOutput(testnet.others ? results : results[0], format))
      else terminal.out(results.map(result => planText(result, layout)).join('\n\n'))
      if (experiments.length > 0) terminal.err(`${file} also has an experiment; to plan that, add \`--on ${file}\``)
    })
}

/** Warns of the numbers that keep their digits in this output, but not on their way through kubectl or Helm. */
function noteTypedNumbers(documents: readonly ParsedDocument<Resource>[], terminal: Terminal): void {
  let first: string | undefined
  for (const { plain } of documents.filter(({ kind }) => kind === 'Testnet'))
    visitValues(plain, (value, path) => {
      if (typedDigits(value) !== undefined) first ??= `${formatPath(path)}, write '${value}'`
    })
  if (first)
    terminal.err(
      `kubectl and Helm would change numbers of this output; use \`trellis up\`, or put them in quotes in it: for ${first}`,
    )
}

/** Returns the testnet with the containers or pods that it selects. */
async function withSelections(
  testnet: Testnet,
  file: string,
  options: PlaceOptions,
  terminal: Terminal,
): Promise<Testnet> {
  if (selectsPods(testnet.spec) && namesCluster(options, terminal)) {
    const { withSelectedPods } = await import('../../sdk/cluster/selected-pods.ts')
    return await callDriver(options, terminal, (_driver, _progress, stop, cluster) =>
      withSelectedPods(required(cluster, 'the cluster'), testnet, stop),
    )
  }
  if (!(options.context ?? options.namespace ?? options.kubeconfig))
    return await resolveSelections(testnet, file, terminal.env)
  throw new UsageError(
    '`plan` reads a cluster only for a Testnet with `pods`',
    'leave out the flag, or see what would change with `trellis plan FILE --resolved | kubectl diff -f -`',
  )
}

/** Prints the plan of an experiment. A fatal warning sets the exit code for a usage error. */
async function experimentPlan(
  file: string,
  documents: readonly ParsedDocument<Resource>[],
  { on, output = 'table', ...place }: PlanOptions,
  terminal: Terminal,
  setExit: SetExit,
): Promise<void> {
  const document = readExperiment(file, documents)
  const { metadata, spec } = document.value
  const target = namesCluster(place, terminal) && readTestnetOrName(on ?? spec.testnet)
  const runs =
    target && (typeof target === 'string' || selectsPods(target.spec))
      ? await callDriver(place, terminal, (driver, _progress, stop) =>
          driver.plan({ document, file, on: target }, stop),
        )
      : planRuns(
          document,
          typeof target === 'object'
            ? { testnet: target, world: 'cluster' }
            : localTestnetUnderTest(await readResolved(on ?? spec.testnet, terminal.env), terminal.env),
          Date.now(),
        )
  const all = {
    experiment: metadata.name,
    testnet: runs[0]?.plan.testnet,
    runs: runs.map(({ assignments, plan }) => ({ values: valuesOf(assignments), plan })),
  }
  const only = spec.variations ? undefined : runs[0]?.plan
  if (output === 'json' || output === 'yaml') terminal.out(encodeOutput(only ?? all, output))
  else if (only) terminal.out(experimentPlanText(only))
  else terminal.out(runsPlanText(metadata.name, runs, { wide: output === 'wide', columns: terminal.columns }))
  if (runs.some(({ plan }) => plan.warnings.some(({ fatal }) => fatal))) setExit(exitCode.usage)
}
