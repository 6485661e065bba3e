// Defines `trellis logs`, which prints the log lines of the nodes, merged by time. With --follow it keeps printing new
// lines.
import { type Command, InvalidArgumentError } from 'commander'
import type { LogLine } from '../../api/observing/log-line.ts'
import { milliseconds } from '../../api/values/units.ts'
import { utcTimeText } from '../../foundation/text/format.ts'
import { UsageError } from '../../sdk/errors.ts'
import { SUPERVISOR } from '../../sdk/local/logs.ts'
import type { LogSelection } from '../../sdk/logs/select.ts'
import { PROGRAM } from '../../sdk/program-names.ts'
import { ChoiceOption } from '../output.ts'
import type { Terminal } from '../terminal.ts'
import { numberFrom } from './numbers.ts'
import { addPlaceOptions, callDriver, type PlaceOptions, resolveNodeArguments } from './place.ts'

const DEFAULT_TAIL_LINES = 20
const DAY_MS = 86_400_000
const sources = ['client', 'trellis', 'all'] as const

interface LogOptions extends PlaceOptions, LogSelection {
  readonly follow?: boolean
}

export function addLogs(program: Command, terminal: Terminal): void {
  addPlaceOptions(
    program
      .command('logs [name] [node]')
      .summary('print node logs')
      .description(
        'Prints the logs of all nodes, merged by time, or of one. Times are in UTC, as in a report. On this machine NODE may also be `supervisor`.',
      ),
  )
    .option(
      '--tail <lines>',
      `how many lines of each node; ${DEFAULT_TAIL_LINES} by default, and all with --since`,
      numberFrom(0, 'number of lines'),
    )
    .option(
      '--since <time>',
      'begin so long ago (5m), or at this time in UTC (12:00:41.539, 2026-01-31T12:00:41Z)',
      parseSince,
    )
    .addOption(
      new ChoiceOption('--source <writer>', "which lines to print: the client's, those of its sidecar, or all", sources)
        .choices(sources)
        .default('client'),
    )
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
  const { source, since, tail = since ? undefined : DEFAULT_TAIL_LINES, follow = false } = options
  let isEmpty = true
  const notes = await callDriver(options, terminal, async (driver, _onProgress, stop) => {
    const named =
      name === SUPERVISOR && !node ? { testnet: undefined, node: name } : await resolveNodeArguments(driver, name, node)
    const textOf = lineWriter(terminal, named.node === undefined, source !== 'trellis')
    const onLines = (lines: readonly LogLine[]): void => {
      if (lines.length === 0) return
      isEmpty = false
      terminal.write(textOf(lines))
    }
    return await driver.logs({ ...named, source, since, tail, follow }, onLines, stop)
  })
  for (const note of notes) terminal.err(note)
  if (isEmpty && source === 'client' && tail !== 0 && !follow)
    terminal.err(`the client has written no lines${since ? ' since then' : ''}; --source all adds those of Trellis`)
}

/**
 * Returns a function that formats lines as `TIME [NODE] TEXT`. The node column grows to the longest name seen so far.
 */
function lineWriter({ paint }: Terminal, namesNodes: boolean, marksTrellis: boolean) {
  let width = 0
  const textOf = ({ at, node, source, text }: LogLine): string => {
    const label = namesNodes ? `${paint('accent', node.padEnd(width))} ` : ''
    const message = marksTrellis && source === 'trellis' ? paint('dim', `[trellis] ${text}`) : text
    return `${paint('dim', utcTimeText(at))} ${label}${message}\n`
  }
  return (lines: readonly LogLine[]): string => {
    for (const { node } of lines) width = Math.max(width, node.length)
    return lines.map(textOf).join('')
  }
}

/**
 * Parses `--since` into a function from the current time to the start time, both in epoch milliseconds. A time of day
 * means its most recent occurrence.
 */
export function parseSince(text: string): (now: number) => number {
  const [, date, time] = /^(?:(\d{4}-\d\d-\d\d)T)?(\d\d:\d\d(?::\d\d(?:\.\d+)?)?)Z?$/.exec(text) ?? []
  const at = time === undefined ? Number.NaN : Date.parse(`${date ?? '1970-01-01'}T${time}Z`)
  if (!Number.isNaN(at)) return now => (date ? at : now - ((now - at) % DAY_MS))
  try {
    const ms = milliseconds(text)
    return now => now - ms
  } catch {
    throw new InvalidArgumentError(
      'Expected a duration such as 5m, or a time in UTC such as 12:00:41 or 2026-01-31T12:00:41Z.',
    )
  }
}
