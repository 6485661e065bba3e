// trellis plan FILE: what `up` would create, and in a cluster what it would change. For an experiment: which nodes its
// faults hit, which sides they leave, and what is wrong with it.
import type { Command } from 'commander'
import { valuesOf } from '../../api/experiment-matrix.ts'
import type { ParsedDocument } from '../../api/parse.ts'
import type { Resource } from '../../chaos/resources.ts'
import { planAddresses } from '../../local/addresses.ts'
import { usedHosts } from '../../local/provision.ts'
import { rootOfStateFolders, testnetFolder } from '../../local/state-folder.ts'
import type { Cluster } from '../../sdk/cluster/connect.ts'
import { assertNoNamespace, readDocuments, readExperiment, readTestnetFile } from '../../sdk/documents.ts'
import { UsageError } from '../../sdk/errors.ts'
import { experimentSiteOf, planRuns } from '../../sdk/experiment-plan.ts'
import { previewTestnet, type TestnetPreview } from '../../sdk/model/testnet-preview.ts'
import { expand } from '../../testnet/expand.ts'
import { exitCode, type SetExit } from '../exit-codes.ts'
import { encode, type Format, outputOption } from '../output.ts'
import type { Terminal } from '../terminal.ts'
import { experimentPlanText, runsPlanText } from '../views/experiment-plan.ts'
import { planText } from '../views/plan.ts'
import { checkReports, type ReportOptions } from './chaos-reports.ts'
import { addPlaceOptions, clusterOf, type PlaceOptions } from './place.ts'

interface PlanOptions extends PlaceOptions, Pick<ReportOptions, 'report' | 'reportJson' | 'junit'> {
  readonly name?: string
  readonly on?: string
  readonly output?: Format
}

interface PlanWithNotes {
  readonly plan: TestnetPreview
  readonly notes: readonly string[]
}

export function addPlan(program: Command, terminal: Terminal, setExit: SetExit): void {
  addPlaceOptions(
    program
      .command('plan <file>')
      .summary('show what `up` would create or change')
      .description(
        'For a Testnet, shows what `up` would create or change: nodes, regions, addresses, links, objects in a cluster. For a ChaosExperiment, shows which nodes its faults hit, which sides they leave, which of them keep the quorum, and what would make the run inconclusive.',
      ),
  )
    .option('--name <name>', 'use another name, as with `up`')
    .option('--on <testnet>', 'the testnet for an experiment: a file, or the name of one on this machine')
    .option('--report <file>', 'check that `chaos run` could write its HTML report there')
    .option('--report-json <file>', 'the same for the verdict as JSON')
    .option('--junit <file>', 'the same for JUnit XML')
    .addOption(outputOption(['table', 'wide', 'yaml', 'json']))
    .action(async (file: string, options: PlanOptions) => {
      const documents = readDocuments(file)
      checkReports(options)
      if (documents.every(({ kind }) => kind === 'ChaosExperiment'))
        return experimentPlan(file, documents, options, terminal, setExit)
      if (options.on !== undefined) throw new UsageError('--on is only for experiments', 'leave it out')
      const cluster = await clusterOf(options, terminal)
      const { plan: result, notes } = cluster
        ? await planInCluster(file, documents, options, cluster, terminal)
        : await planHere(file, documents, options, terminal)
      const format = options.output ?? 'table'
      if (format === 'json' || format === 'yaml') terminal.out(encode(result, format))
      else terminal.out(planText(result, { wide: format === 'wide', columns: terminal.columns }))
      for (const note of notes) terminal.err(note)
    })
}

function experimentPlan(
  file: string,
  documents: readonly ParsedDocument<Resource>[],
  { on, output = 'table' }: PlanOptions,
  terminal: Terminal,
  setExit: SetExit,
): void {
  const document = readExperiment(file, documents)
  const { metadata, spec } = document.value
  const runs = planRuns(document, experimentSiteOf(on, document.value, terminal.env), Date.now())
  const all = {
    experiment: metadata.name,
    testnet: runs[0]?.plan.testnet,
    runs: runs.map(({ assignments, plan }) => ({ values: valuesOf(assignments), plan })),
  }
  const only = spec.matrix ? undefined : runs[0]?.plan
  if (output === 'json' || output === 'yaml') terminal.out(encode(only ?? all, output))
  else if (only) terminal.out(experimentPlanText(only))
  else terminal.out(runsPlanText(metadata.name, runs, { wide: output === 'wide', columns: terminal.columns }))
  if (runs.some(({ plan }) => plan.warnings.some(({ fatal }) => fatal))) setExit(exitCode.usage)
}

async function planHere(
  file: string,
  documents: readonly ParsedDocument<Resource>[],
  { name: otherName }: PlanOptions,
  terminal: Terminal,
): Promise<PlanWithNotes> {
  const { testnet } = readTestnetFile(file, otherName, documents)
  assertNoNamespace(testnet)
  const expanded = expand(testnet)
  const root = rootOfStateFolders(terminal.env)
  const { name } = testnet.metadata
  const names = expanded.nodes.map(node => node.name)
  const addresses = await planAddresses(names, testnetFolder(root, name), usedHosts(root, name))
  return { plan: previewTestnet(expanded, addresses), notes: [] }
}

async function planInCluster(
  file: string,
  documents: readonly ParsedDocument<Resource>[],
  { name }: PlanOptions,
  chosen: Cluster,
  terminal: Terminal,
): Promise<PlanWithNotes> {
  const { planAhead } = await import('../../sdk/cluster/plan-ahead.ts')
  const { podAddresses } = await import('../../sdk/cluster/pod-addresses.ts')
  try {
    const { testnet, written } = readTestnetFile(file, name, documents)
    const cluster = chosen.withNamespaceOf(written)
    const { objects, notes } = await planAhead(cluster, written, terminal.env, new AbortController().signal)
    const expanded = expand(testnet)
    return { plan: { ...previewTestnet(expanded, podAddresses(expanded, cluster.namespace)), objects }, notes }
  } finally {
    chosen.close()
  }
}
