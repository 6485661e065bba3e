// The same files simulated, as processes and in a cluster. The cluster is that of the kubeconfig context in TRELLIS_BENCH_CONTEXT,
// where the operator must be installed.

import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import type { RunRecord } from '../../chaos/journal/record.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { figureOf } from '../../chaos/report/outcome.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { type CommandLine, commandLine, realNodes } from '../local/command-line.ts'
import { type Bench, median, type Row } from './row.ts'

/** Milliseconds from producer to each other node, of the blocks that were produced since `since` and came by gossip. */
const gossipDelays = ({ events }: RunRecord, since: number): number[] =>
  events.flatMap(({ event }) =>
    event.kind === 'block' && !/^(self|sync:)/.test(event.from) && event.at - event.delayMs >= since
      ? [event.delayMs]
      : [],
  )

const testnet = resolve(import.meta.dirname, '../../examples/quickstart.yaml')
const experiment = resolve(import.meta.dirname, '../../examples/partition-halves.yaml')
/** The name is not `quickstart`, because the benchmark deletes its testnet, and a cluster may have one of that name. */
const NAME = 'bench-worlds'
const runs = { short: 3, long: 15 }

interface Figure {
  readonly name: string
  readonly unit: string
  /** How far a world's median may be from the simulated one. */
  readonly bound: number
  readonly of: (record: RunRecord) => number | undefined
}

const figures: readonly Figure[] = [
  {
    name: 'block delay after the heal',
    unit: 'ms',
    bound: 25,
    of: record => median(gossipDelays(record, record.windows[0]?.endedAt ?? 0)),
  },
  { name: 'time to one head', unit: 'ms', bound: 1_000, of: record => figureOf(judge(record), 'healed', 'tookMs') },
  {
    name: 'reorg depth',
    unit: 'blocks',
    bound: 5,
    of: record => figureOf(judge(record), 'healed', 'deepestBlocks'),
  },
]

export const worldFigures: Bench = async ({ long, say }) => {
  const cli = commandLine(realNodes)
  const context = process.env.TRELLIS_BENCH_CONTEXT
  const file = cli.file(
    'experiment.yaml',
    readFileSync(experiment, 'utf8')
      .replace('testnet: quickstart', `testnet: ${NAME}`)
      .replace('name: partition-halves', `name: ${NAME}`),
  )
  const repeat = async (options: (run: number) => string[]): Promise<RunRecord[]> => {
    const records: RunRecord[] = []
    for (let run = 1; run <= (long ? runs.long : runs.short); run++) {
      // A run in a cluster can have a verdict but no record, and the record of the run before must not count again.
      cli.file('run.json', '')
      const { stdout, stderr } = await cli.run('chaos', 'run', file, '--record', 'run.json', ...options(run))
      if (cli.read('run.json') === '') throw new Error(`${stdout}${stderr}`)
      say(stdout.split('\n\n')[0]!)
      records.push(parseRunRecord(cli.read('run.json')))
    }
    return records
  }
  try {
    const simulated = await repeat(run => ['--simulated', '--on', testnet, '--seed', `${run}`])
    const rows = rowsOf('simulated', simulated)
    rows.push(...rowsOf('processes', await whileUp(cli, [], () => repeat(() => [])), simulated))
    if (context) {
      const place = ['--context', context]
      rows.push(...rowsOf('cluster', await whileUp(cli, place, () => repeat(() => [...place, '--replace'])), simulated))
    } else say('no cluster: TRELLIS_BENCH_CONTEXT names none')
    return rows
  } finally {
    await cli.remove()
  }
}

async function whileUp<T>(cli: CommandLine, place: readonly string[], use: () => Promise<T>): Promise<T> {
  try {
    const { code, stderr } = await cli.run('up', testnet, '--name', NAME, ...(place.length > 0 ? place : ['--detach']))
    if (code !== 0) throw new Error(stderr)
    return await use()
  } finally {
    await cli.run('down', NAME, ...place)
  }
}

const medianOf = (records: readonly RunRecord[], { of }: Figure): number =>
  median(records.flatMap(record => of(record) ?? []))

function rowsOf(column: string, records: readonly RunRecord[], simulated?: readonly RunRecord[]): Row[] {
  const passed = records.filter(record => judge(record).result === 'passed')
  const agreeing =
    simulated &&
    figures.filter(figure => Math.abs(medianOf(records, figure) - medianOf(simulated, figure)) <= figure.bound)
  return [
    { column, name: 'runs that passed', value: passed.length, unit: `of ${records.length}` },
    ...figures.map(figure => ({
      column,
      name: `${figure.name}, median (bound: ${figure.bound} ${figure.unit})`,
      value: medianOf(records, figure),
      unit: figure.unit,
    })),
    ...(agreeing
      ? [
          {
            column,
            name: 'medians within their bound of the simulated one',
            value: agreeing.length,
            unit: `of ${figures.length}`,
          },
        ]
      : []),
  ]
}
