// trellis chaos replay [RUN]: what happened in a recorded run, and the state of each node at the end of that time.
import { type Command, InvalidArgumentError } from 'commander'
import { milliseconds } from '../../api/units.ts'
import { historyOf } from '../../chaos/faults/history-of.ts'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { logEntriesOf } from '../../chaos/report/log-kinds.ts'
import { type RunEntry, runEntryKinds, runTimelineOf } from '../../chaos/report/timeline.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { plural, utcTimeText } from '../../foundation/format.ts'
import { UsageError } from '../../sdk/errors.ts'
import { momentOf, type RunMoment } from '../model/run-moment.ts'
import { ChoiceOption, encode, type Format, outputOption } from '../output.ts'
import type { Terminal } from '../terminal.ts'
import { type Column, formatTable } from '../views/table.ts'
import { addPlaceOptions, type PlaceOptions } from './place.ts'
import { loadRun, RUN_ARGUMENT } from './run-source.ts'

const DAY_MS = 86_400_000

type GivenTime = { readonly ofDayMs: number } | { readonly afterFaultMs: number }

/** Such as the second reorg. */
interface NthEntry {
  readonly kind: string
  /** Entries are counted from 1. */
  readonly number: number
}

interface ReplayOptions extends PlaceOptions {
  readonly from?: GivenTime
  readonly to?: GivenTime | NthEntry
  readonly node?: readonly string[]
  readonly event?: readonly string[]
  readonly output?: Format
}

export function addReplay(chaos: Command, terminal: Terminal): void {
  addPlaceOptions(chaos.command('replay [run]'))
    .summary('show the events and logs of a finished run')
    .description(
      `Shows the events and the logs of a finished run, and the state of its nodes at a given time. ${RUN_ARGUMENT}`,
    )
    .option('--from <time>', 'begin at this time: 12:00:41.539 in UTC, or 12s or -2s from the first fault', time)
    .option(
      '--to <time|event>',
      'end at this time, or at an event: reorg is the first one shown, reorg:2 the second',
      timeOrEntry,
    )
    .option('--node <name...>', 'show only these nodes')
    .addOption(
      new ChoiceOption('--event <kind...>', 'show only entries of these kinds', runEntryKinds).choices(runEntryKinds),
    )
    .addOption(outputOption(['table', 'json', 'yaml']))
    .action((run: string | undefined, options: ReplayOptions) => replay(run, options, terminal))
}

async function replay(run: string | undefined, options: ReplayOptions, terminal: Terminal): Promise<void> {
  const { node, event, output } = options
  const { record, logs = [] } = await loadRun(run, options, terminal)
  if (event?.includes('log') && logs.length === 0)
    throw new UsageError(
      'this run has no log lines',
      'name the folder of a run that did not pass, or of one that ran with `chaos run --logs`',
    )
  const from = options.from ? timeIn(options.from, record) : 0
  const to = !options.to ? Number.POSITIVE_INFINITY : 'kind' in options.to ? options.to : timeIn(options.to, record)
  if (typeof to === 'number' && to < from) throw new UsageError('--to is before --from', 'swap them')
  const names = record.testnet.nodes.map(({ name }) => name)
  const unknown = node?.find(name => !names.includes(name))
  if (unknown !== undefined)
    throw new UsageError(`${unknown} did not take part in the run`, `choose from ${names.join(', ')}`)
  const isChosen = (name: string | undefined): boolean => name === undefined || !node || node.includes(name)
  const timeline = runTimelineOf(historyOf(record), judge(record), logEntriesOf(logs))
  const entries = timeline.filter(entry => entry.at >= from && isChosen(entry.node))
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
    const lines = events.flatMap(entry => entry.text.split('\n').map(text => ({ ...entry, text })))
    terminal.out(formatTable(lines, eventColumns, { ...layout, columns: Number.POSITIVE_INFINITY }))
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

/** Returns the time on the clock of the record. A time of day is the one that is nearest to the first fault. */
function timeIn(given: GivenTime, record: RunRecord): number {
  const faultAt = historyOf(record).faults?.from ?? record.phases.at(-1)?.at ?? 0
  if ('afterFaultMs' in given) return faultAt + given.afterFaultMs
  return given.ofDayMs + Math.round((faultAt - given.ofDayMs) / DAY_MS) * DAY_MS
}

const eventColumns: readonly Column<RunEntry>[] = [
  { title: 'TIME (UTC)', cell: ({ at }) => utcTimeText(at) },
  { title: 'NODE', cell: ({ node }) => node ?? '-' },
  { title: 'EVENT', cell: ({ kind }) => kind },
  { title: 'WHAT', cell: ({ text }) => text },
]

const nodeColumns: readonly Column<RunMoment>[] = [
  { title: 'SAMPLED', cell: ({ sampledAt }) => (sampledAt === null ? '-' : utcTimeText(sampledAt)) },
  { title: 'NODE', cell: ({ node }) => node },
  { title: 'HEIGHT', cell: ({ height }) => `${height ?? '-'}`, right: true },
  { title: 'HEAD', cell: ({ head }) => head ?? 'no answer' },
  { title: 'FINALIZED', cell: ({ finalized }) => `${finalized ?? '-'}`, right: true },
  { title: 'PEERS', cell: ({ peers }) => `${peers ?? '-'}`, right: true },
]

function timeOrEntry(text: string): GivenTime | NthEntry {
  if (/^-?\d/.test(text)) return time(text)
  const [, kind, number = '1'] = /^(\w+)(?::([1-9]\d*))?$/.exec(text) ?? []
  if (runEntryKinds.some(known => known === kind)) return { kind: kind!, number: Number(number) }
  throw new InvalidArgumentError(`Expected a time such as 12:00:41 or 12s, or one of ${runEntryKinds.join(', ')}.`)
}

function time(text: string): GivenTime {
  const ofDayMs = Date.parse(`1970-01-01T${text}Z`)
  if (!Number.isNaN(ofDayMs)) return { ofDayMs }
  try {
    return { afterFaultMs: text.startsWith('-') ? -milliseconds(text.slice(1)) : milliseconds(text) }
  } catch {
    throw new InvalidArgumentError(
      'Expected a time in UTC such as 12:00:41.539, or one after the first fault such as 12s or -2s.',
    )
  }
}
