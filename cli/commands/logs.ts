// trellis logs [NAME] [NODE]: the last lines that nodes logged, and with --follow the new ones.
import type { Command } from 'commander'
import type { OnLine } from '../../sdk/driver.ts'
import { UsageError } from '../../sdk/errors.ts'
import { PROGRAM } from '../../sdk/program-names.ts'
import type { Terminal } from '../terminal.ts'
import { numberFrom } from './numbers.ts'
import { addPlaceOptions, callDriver, nodeNamed, type PlaceOptions } from './place.ts'

interface LogOptions extends PlaceOptions {
  readonly tail: number
  readonly follow?: boolean
}

export function addLogs(program: Command, terminal: Terminal): void {
  addPlaceOptions(
    program
      .command('logs [name] [node]')
      .summary('print node logs')
      .description('print the logs of all nodes, or of one; on this machine NODE may also be `supervisor`'),
  )
    .option('--tail <lines>', 'how many lines of each node', numberFrom(0, 'number of lines'), 20)
    .option('-f, --follow', 'keep printing new lines until Ctrl-C')
    .action((name: string | undefined, node: string | undefined, options: LogOptions) =>
      logs(name, node, options, terminal),
    )
}

async function logs(
  name: string | undefined,
  node: string | undefined,
  options: LogOptions,
  terminal: Terminal,
): Promise<void> {
  const { namespace, context } = options
  if (namespace !== undefined && /^\d+$/.test(namespace) && context === undefined && terminal.program === PROGRAM)
    throw new UsageError(`-n ${namespace} is a namespace, not a number of lines`, `write --tail ${namespace}`)
  const { tail, follow = false } = options
  const onLine: OnLine = (label, line) =>
    terminal.out(label === undefined ? line : `${terminal.paint('accent', label)} ${line}`)
  const notes = await callDriver(options, terminal, async (driver, _onProgress, stop) =>
    driver.logs({ ...(await nodeNamed(driver, name, node)), tail, follow }, onLine, stop),
  )
  for (const note of notes) terminal.err(note)
}
