// Defines `trellis check`. It checks whether this machine or a cluster can run testnets, or whether a Testnet describes
// its client correctly.

import type { Command } from 'commander'
import { exitCodes } from '../../api/results/verdict.ts'
import { testnetsIn } from '../../api/testnet/several-testnets.ts'
import type { RunProgress } from '../../chaos/progress/progress.ts'
import { recordFilesOf, tryFile } from '../../sdk/check/file.ts'
import { TRY_KERNEL_COMMAND, tryKernel } from '../../sdk/check/kernel.ts'
import { localRows } from '../../sdk/check/local.ts'
import { type CheckRow, isFit } from '../../sdk/check/row.ts'
import { checkedForms } from '../../sdk/check/trial.ts'
import { readTestnet } from '../../sdk/documents.ts'
import { UsageError } from '../../sdk/errors.ts'
import { listenForInterrupts } from '../../sdk/interrupts.ts'
import { localDriver } from '../../sdk/local/driver.ts'
import { resolveSelections } from '../../sdk/local/selections.ts'
import { placements } from '../../testnet/expand.ts'
import { type ExitCode, exitCode, type SetExit } from '../exit-codes.ts'
import { interruptible } from '../interruptible.ts'
import { encodeOutput, type Format, outputOption } from '../output.ts'
import { withProgramName } from '../program-name.ts'
import { stderrProgress } from '../progress.ts'
import type { Terminal } from '../terminal.ts'
import { ALL_NODES_HINT, checkProgressLine, checkSummary, checkText } from '../views/checks.ts'
import { checkReports } from './chaos/reports.ts'
import { addPlaceOptions, clusterOf, type PlaceOptions } from './place.ts'

interface CheckOptions extends PlaceOptions {
  readonly output?: Format
  readonly allNodes?: boolean
  readonly record?: string
}

export function addCheck(program: Command, terminal: Terminal, setExit: SetExit): void {
  addPlaceOptions(
    program
      .command('check [file]')
      .summary("check this machine, a cluster or a testnet's file")
      .description(
        'Without a file it checks what testnets need. On this machine: Node, memory, disk, addresses, which faults work, and which presets have their program. In a cluster: its version, the custom resource definitions, the operator, the builds of nodes and net agents, your permissions and the namespace. With a Testnet it starts its smallest form on this machine, restarts and kills it once, and checks the answers of its clients and the promises of its chain. The exit code is 1 when a check fails.',
      ),
  )
    .option('--all-nodes', 'start all nodes of the file, for a client that cannot run with fewer')
    .option('--record <file>', 'write the recorded run, for `trellis chaos judge` and `report`')
    .addOption(outputOption(['table', 'json', 'yaml']))
    .action((file: string | undefined, options: CheckOptions) =>
      file === undefined ? checkPlace(options, terminal, setExit) : checkFile(file, options, terminal, setExit),
    )
  program.command(TRY_KERNEL_COMMAND, { hidden: true }).action(async () => {
    terminal.out(JSON.stringify(await tryKernel()))
  })
}

/** Carries out `trellis check` without a file, for this machine or the cluster. */
async function checkPlace(options: CheckOptions, terminal: Terminal, setExit: SetExit): Promise<void> {
  const flag = options.allNodes ? '--all-nodes' : options.record && '--record'
  if (flag) throw new UsageError(`${flag} needs the file of a testnet`, 'name one, or leave it out')
  const rows = await placeRows(options, terminal)
  print(rows, options, terminal)
  const lacking = rows.filter(({ state }) => state === 'missing').length
  if (lacking > 0) terminal.err(`${lacking} of ${rows.length} checks failed`)
  setExit(isFit(rows) ? exitCode.ok : exitCode.failed)
}

/** Carries out `trellis check FILE`, which starts the Testnet on this machine and tests it. */
async function checkFile(file: string, options: CheckOptions, terminal: Terminal, setExit: SetExit): Promise<void> {
  if (options.context || options.namespace || options.kubeconfig)
    throw new UsageError('a testnet is checked only on this machine', 'leave out the file or the cluster')
  const written = await resolveSelections(readTestnet(file, undefined), file, terminal.env)
  const forms = checkedForms(written, options.allNodes === true)
  checkReports(options, [file], recordFilesOf({ testnet: written, forms, recordFile: options.record }))
  const driver = localDriver(terminal.env)
  const progress = stderrProgress(terminal.live)
  const started = forms.flatMap(form => placements(form)).length
  const all = testnetsIn(written).flatMap(each => placements(each)).length
  if (started < all) progress.line(`the check starts ${started} of ${all} nodes; ${ALL_NODES_HINT}`)
  const { stop, force, release } = listenForInterrupts()
  const onProgress = (now: RunProgress): void => progress.update(checkProgressLine(now))
  const request = { testnet: written, forms, file, force, recordFile: options.record, onProgress }
  const checked = await tryFile(driver, request, progress, stop).finally(() => {
    progress.clear()
    release()
    driver.close()
  })
  if (checked.log?.length) for (const line of ['the client printed:', ...checked.log]) terminal.err(line)
  print(checked.rows, options, terminal)
  terminal.err(checkSummary(checked, started < all))
  setExit(exitCodes[checked.result] as ExitCode)
}

function print(rows: readonly CheckRow[], { output }: CheckOptions, terminal: Terminal): void {
  terminal.out(
    output === 'json' || output === 'yaml'
      ? encodeOutput(rows, output)
      : withProgramName(checkText(rows, terminal), terminal.env),
  )
}

async function placeRows(options: PlaceOptions, terminal: Terminal): Promise<CheckRow[]> {
  const cluster = await clusterOf(options, terminal)
  if (!cluster) return await localRows(terminal.env)
  const { clusterRows } = await import('../../sdk/check/cluster.ts')
  return await interruptible(terminal, (_, stop) => clusterRows(cluster, terminal.env, stop)).finally(() =>
    cluster.close(),
  )
}
