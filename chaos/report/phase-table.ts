// The figures before, during and after the faults and the targets of each fault, as texts for all reports.

import { waitAt, waitStages, waitText } from '../../api/results/traffic.ts'
import type { FaultTargets, PhaseFigures, Verdict } from '../../api/results/verdict.ts'
import { required } from '../../foundation/required.ts'
import { percentText, plural, span } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { countedFigures, type UsageFigure, usersOf } from '../history/nodes/usage-figures.ts'
import { figures } from '../model/limits.ts'

/** At most this many nodes of one fault, or of one side, are named. */
const MAX_NAMED = 12

export const PHASES_NOTE =
  '"after" begins when the last fault ends, so its lags and pauses include those that the faults left behind.'

/**
 * Returns a head row and a row for each figure, with its name in the first cell. `listsProducers` adds rows for
 * each producer.
 */
export function phaseTable({ phases }: Pick<Verdict, 'phases'>, listsProducers: boolean): string[][] {
  const listedProducers = listsProducers ? producersOf(phases) : []
  const row = (title: string, text: (phase: PhaseFigures) => string): string[] => [title, ...phases.map(text)]
  const ifMeasured = <T>(value: T | null, text: (value: T) => string): string =>
    value === null ? 'not measured' : text(value)
  /** Returns no row if no phase has the figure. */
  const optional = <T>(
    title: string,
    value: (phase: PhaseFigures) => T | null | undefined,
    text: (value: T) => string,
  ) =>
    phases.some(phase => (value(phase) ?? null) !== null)
      ? [row(title, phase => ifMeasured(value(phase) ?? null, text))]
      : []
  const most = (figure: UsageFigure) =>
    optional(
      `most ${figures[figure].title}`,
      phase => usersOf(phase, figure)[0],
      ({ node, value }) => `${node} ${figures[figure].unit.format(value)}`,
    )
  return [
    row('', ({ name }) => name),
    row('lasted', ({ ms }) => span(ms)),
    row('block rate', ({ blockRate }) => ifMeasured(blockRate, percentText)),
    row('heights finalized', ({ finalized }) => ifMeasured(finalized, String)),
    row('furthest behind', ({ lag }) => ifMeasured(lag, blocks => plural(blocks, 'block'))),
    row('producers', ({ producers }) => ifMeasured(producers, all => `${active(all).length} of ${all.length}`)),
    row('largest share', ({ producers }) => ifMeasured(producers, all => shareOf(all, 0))),
    row('smallest share', ({ producers }) => ifMeasured(producers, all => shareOf(all, -1))),
    ...optional('longest pause', ({ longestPauseMs }) => longestPauseMs, span),
    ...optional(
      'finality lag',
      ({ finalityLag, finalityLagUnit = 'block' }) =>
        typeof finalityLag === 'number' ? plural(finalityLag, finalityLagUnit) : null,
      String,
    ),
    ...optional('missed slots', ({ missedSlots }) => missedSlots, String),
    ...optional(
      'transactions/s',
      ({ transactionsPerSecond }) => transactionsPerSecond,
      rate => rate.toFixed(1),
    ),
    ...optional('fullest blocks', phase => byTransactions(phase).at(0), transactionsText),
    ...optional('emptiest blocks', phase => byTransactions(phase).at(-1), transactionsText),
    ...optional('error rate', ({ errorRate }) => errorRate, percentText),
    ...waitStages.flatMap(stage =>
      optional(
        `time to ${stage}`,
        phase => phase[stage],
        waits => `${waitText(waitAt(waits, 'p50'))}, p99 ${waitText(waitAt(waits, 'p99'))}`,
      ),
    ),
    ...(['memory', 'cpu', 'disk', ...countedFigures] as const).flatMap(most),
    ...listedProducers.map(node =>
      row(`blocks of ${node}`, ({ producers }) => String(producers?.find(other => other.node === node)?.blocks ?? '')),
    ),
    ...listedProducers.flatMap(node =>
      optional(
        `tx/block of ${node}`,
        ({ producers }) => producers?.find(other => other.node === node)?.transactions,
        mean => mean.toFixed(1),
      ),
    ),
  ]
}

type Producers = NonNullable<PhaseFigures['producers']>
const active = (producers: Producers): Producers => producers.filter(({ blocks }) => blocks > 0)

interface MeanTransactions {
  readonly node: string
  readonly transactions: number
}

/** Returns the producers for which the mean number of transactions in a block is known, the highest first. */
const byTransactions = ({ producers }: PhaseFigures): MeanTransactions[] =>
  (producers ?? [])
    .flatMap(({ node, transactions }) => (typeof transactions === 'number' ? { node, transactions } : []))
    .sort((a, b) => b.transactions - a.transactions)
const transactionsText = ({ node, transactions }: MeanTransactions): string => `${node} ${transactions.toFixed(1)} tx`

/**
 * Names a producer with its share of the blocks. The place 0 is the producer with the most blocks, and -1 that with
 * the fewest.
 */
function shareOf(producers: Producers, place: number): string {
  const total = producers.reduce((sum, { blocks }) => sum + blocks, 0)
  const one = [...producers].sort((a, b) => b.blocks - a.blocks).at(place)
  return one && total > 0 ? `${one.node} ${percentText(one.blocks / total)}` : 'none'
}

/** At most this many producers get their own rows. */
const MAX_PRODUCERS = 24
const producersOf = (phases: readonly PhaseFigures[]): string[] =>
  [...new Set(phases.flatMap(({ producers }) => producers?.map(({ node }) => node) ?? []))].slice(0, MAX_PRODUCERS)

/** Returns one line for each fault of the file: `split: miner-0, miner-2 | miner-1, miner-3`. */
export const targetTexts = ({ targets }: Pick<Verdict, 'targets'>): string[] =>
  [...Map.groupBy(targets, ({ fault, repetitionOf }) => repetitionOf ?? fault)].map(([name, all]) => {
    // A repeated fault has one entry in `all` for each repetition. If the repetitions hit different nodes, the line
    // counts the hits of each node: `kill, 5 times: a (3), b (2)`.
    const [first, other] = new Set(all.map(nodesText))
    if (all.length === 1) return `${name}: ${first}`
    if (other === undefined) return `${name}, ${all.length} times: ${first}`
    const { sides } = required(all[0], 'the targets of fault', name)
    if (sides.length > 1) return `${name}, ${all.length} times with changing sides, first: ${first}`
    const hitNodes = all.flatMap(({ nodes }) => nodes)
    const hits = [...Map.groupBy(hitNodes, node => node)]
    const counts = hits.sort(([, a], [, b]) => b.length - a.length).map(([node, { length }]) => `${node} (${length})`)
    return `${name}, ${all.length} times: ${listed(counts, MAX_NAMED)}`
  })

const nodesText = ({ nodes, sides }: FaultTargets): string =>
  sides.length > 1 ? sides.map(side => listed(side, MAX_NAMED)).join(' | ') : listed(nodes, MAX_NAMED)
