// trellis check: whether this machine or a cluster can run testnets, and how to fix what is missing.
import type { Command } from 'commander'
import { kernelRows, TRIAL, tryKernel } from '../../sdk/check/kernel.ts'
import { machineFacts, machineRows } from '../../sdk/check/machine.ts'
import { type CheckRow, isFit } from '../../sdk/check/row.ts'
import { exitCode, type SetExit } from '../exit-codes.ts'
import { interruptible } from '../interruptible.ts'
import { encode, type Format, outputOption } from '../output.ts'
import type { Terminal } from '../terminal.ts'
import { checkText } from '../views/checks.ts'
import { addPlaceOptions, clusterOf, type PlaceOptions } from './place.ts'

interface CheckOptions extends PlaceOptions {
  readonly output?: Format
}

export function addCheck(program: Command, terminal: Terminal, setExit: SetExit): void {
  addPlaceOptions(
    program
      .command('check')
      .summary('check whether this machine or a cluster can run testnets')
      .description(
        'Checks what testnets need. On this machine: Node, memory, disk, addresses and kernel support for faults. In a cluster: its version, the custom resource definitions, the operator, your permissions and the namespace. The exit code is 1 when a requirement is missing.',
      ),
  )
    .addOption(outputOption(['table', 'json', 'yaml']))
    .action((options: CheckOptions) => check(options, terminal, setExit))
  program.command(TRIAL, { hidden: true }).action(async () => {
    terminal.out(JSON.stringify(await tryKernel()))
  })
}

async function check({ output = 'table', ...options }: CheckOptions, terminal: Terminal, setExit: SetExit) {
  const rows = await look(options, terminal)
  if (output === 'json' || output === 'yaml') terminal.out(encode(rows, output))
  else terminal.out(checkText(rows, terminal))
  const lacking = rows.filter(({ state }) => state === 'missing').length
  if (lacking > 0) terminal.err(`${lacking} of ${rows.length} checks failed`)
  setExit(isFit(rows) ? exitCode.ok : exitCode.failed)
}

async function look(options: PlaceOptions, terminal: Terminal): Promise<CheckRow[]> {
  const cluster = await clusterOf(options, terminal)
  if (!cluster) return [...machineRows(await machineFacts(terminal.env)), ...(await kernelRows())]
  const { clusterRows } = await import('../../sdk/check/cluster.ts')
  return await interruptible(terminal, (_, stop) => clusterRows(cluster, terminal.env, stop)).finally(() =>
    cluster.close(),
  )
}
