// trellis chaos replay RUN: what happened in a recorded run, and the state of each node at the end of that time.
import { type Command, InvalidArgumentError, Option } from 'commander'
import { type JsonLogLine, readJsonLogLine } from '../../api/json-log.ts'
import { milliseconds } from '../../api/units.ts'
import { plural } from '../../foundation/format.ts'
import { UsageError } from '../../sdk/errors.ts'
import { readOutput } from '../../sdk/recorded-run.ts'
import { momentOf, type RunEntry, type RunMoment, runEntryKinds, runTimelineOf } from '../model/run-timeline.ts'
import { ChoiceOption, encode, type Format, outputOption } from '../output.ts'
import type { Terminal } from '../terminal.ts'
import { type Column, formatTable } from '../views/table.ts'
import { addPlaceOptions, type PlaceOptions } from './place.ts'
import { loadRun, RUN_ARGUMENT } from './run-source.ts'

/** Such as the second reorg. */
interface NthEntry {
  readonly kind: string
  /** Entries are counted from 1. */
  readonly number: number
}

interface ReplayOptions extends PlaceOptions {
  /** Milliseconds since the start of the run. */
  readonly from: number
  readonly to: number | NthEntry
  readonly node?: readonly string[]
  readonly event?: readonly string[]
  readonly log?: string
  readonly output?: Format
}

export function addReplay(chaos: Command, terminal: Terminal): void {
  addPlaceOptions(chaos.command('replay <run>'))
    .summary('show the events of a finished run')
    .description(`Shows the events of a finished run, and the state of its nodes at a given time. ${RUN_ARGUMENT}`)
    .option('--from <time>', 'begin at this offset from the start of the run', time, 0)
    .addOption(
      new Option(
        '--to <time|event>',
        'end at this offset, or at an event: reorg is the first one shown, reorg:2 the second',
      )
        .argParser(timeOrEntry)
        .default(Number.POSITIVE_INFINITY, 'the end of the run'),
    )
    .option('--node <name...>', 'show only these nodes')
    .addOption(
      new ChoiceOption('--event <kind...>', 'show only entries of these kinds', runEntryKinds).choices(runEntryKinds),
    )
    .option('--log <file>', 'also show the node logs that `chaos run --simulated --log` wrote')
    .addOption(outputOption(['table', 'json', 'yaml']))
    .action((run: string, options: ReplayOptions) => replay(run, options, terminal))
}

async function replay(run: string, options: ReplayOptions, terminal: Terminal): Promise<void> {
  const { from, to, node, event, log, output } = options
  if (typeof to === 'number' && to < from) throw new UsageError('--to is before --from', 'swap them')
  if (event?.includes('log') && log === undefined)
    throw new UsageError('a record has no log lines', 'name the file of `chaos run --simulated --log` with --log')
  const record = await loadRun(run, options, terminal)
  const names = record.testnet.nodes.map(({ name }) => name)
  const unknown = node?.find(name => !names.includes(name))
  if (unknown !== undefined)
    throw new UsageError(`${unknown} did not take part in the run`, `choose from ${names.join(', ')}`)
  const isChosen = (name: string | undefined): boolean => name === undefined || !node || node.includes(name)
  const entries = runTimelineOf(record, log === undefined ? [] : readNodeLogs(log)).filter(
    entry => entry.at >= from && isChosen(entry.node),
  )
  const passed = typeof to === 'number' ? entries.filter(({ at }) => at <= to) : upTo(entries, to)
  const events = passed.filter(({ kind }) => !event || event.includes(kind))
  const nodes = momentOf(record, typeof to === 'number' ? to : passed.at(-1)!.at).filter(moment =>
    isChosen(moment.node),
  )
  if (output === 'json' || output === 'yaml') {
    terminal.out(encode({ events, nodes }, output).trimEnd())
    return
  }
  const layout = { wide: false, columns: terminal.columns }
  if (events.length > 0) {
    terminal.out(formatTable(events, eventColumns, layout))
    terminal.out('')
  }
  terminal.out(formatTable(nodes, nodeColumns, layout))
}

/** Returns the entries up to and including that one. @throws UsageError when there are too few of its kind */
function upTo(entries: readonly RunEntry[], { kind, number }: NthEntry): RunEntry[] {
  const alike = entries.filter(entry => entry.kind === kind)
  const last = alike[number - 1]
  if (last) return entries.slice(0, entries.indexOf(last) + 1)
  throw new UsageError(
    `--to ${kind}:${number}: the chosen time and nodes have ${plural(alike.length, 'event')} of that kind`,
    `list them with \`--event ${kind}\``,
  )
}

/** @throws UsageError when the file has no log lines */
function readNodeLogs(file: string): JsonLogLine[] {
  const lines = readOutput(file, '--simulated --log FILE')
    .split('\n')
    .flatMap(line => readJsonLogLine(line) ?? [])
  if (lines.length === 0)
    throw new UsageError(`${file} has no log lines`, 'write it with `chaos run --simulated --log`')
  return lines
}

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(3)} s`

const eventColumns: readonly Column<RunEntry>[] = [
  { title: 'TIME', cell: ({ at }) => seconds(at), right: true },
  { title: 'NODE', cell: ({ node }) => node ?? '-' },
  { title: 'EVENT', cell: ({ kind }) => kind },
  { title: 'WHAT', cell: ({ text }) => text },
]

const nodeColumns: readonly Column<RunMoment>[] = [
  { title: 'SAMPLED', cell: ({ sampledAt }) => (sampledAt === null ? '-' : seconds(sampledAt)), right: true },
  { title: 'NODE', cell: ({ node }) => node },
  { title: 'HEIGHT', cell: ({ height }) => `${height ?? '-'}`, right: true },
  { title: 'HEAD', cell: ({ head }) => head ?? 'no answer' },
  { title: 'FINALIZED', cell: ({ finalized }) => `${finalized ?? '-'}`, right: true },
  { title: 'PEERS', cell: ({ peers }) => `${peers ?? '-'}`, right: true },
]

function timeOrEntry(text: string): number | NthEntry {
  if (/^\d/.test(text)) return time(text)
  const [, kind, number = '1'] = /^(\w+)(?::([1-9]\d*))?$/.exec(text) ?? []
  if (runEntryKinds.some(known => known === kind)) return { kind: kind!, number: Number(number) }
  throw new InvalidArgumentError(`Expected a duration such as 12s, or one of ${runEntryKinds.join(', ')}.`)
}

function time(text: string): number {
  try {
    return milliseconds(text)
  } catch {
    throw new InvalidArgumentError('Expected a duration such as 12s or 1m30s.')
  }
}
