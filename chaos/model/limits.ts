// The limits of an experiment, and the table of the figures that they can name (ADR 14). A *figure* is a value that a
// run measures, such as the reorg depth, and a *limit* is the user's bound on it.

import { z } from 'zod'
import { type Criteria, criteriaFields } from '../../api/experiment/criteria.ts'
import { MAX_SELECTOR_CHARS, METRIC_SELECTOR } from '../../api/observing/usage.ts'
import { objectName } from '../../api/parsing/metadata.ts'
import { byteCount, bytes, duration, MAX_UNIT_CHARS, milliseconds, percent } from '../../api/values/units.ts'
import { byteText, percentText, plural, span } from '../../foundation/text/format.ts'

/** The most limits that one experiment may have. */
const MAX_LIMITS = 128
/** The values of `during` that name no fault. */
export const wholePhases: readonly string[] = ['faults', 'recovery']
export const boundNames = ['atLeast', 'atMost', 'is'] as const

interface Unit {
  /** An example of a bound, as a user writes it. */
  readonly example: string
  readonly schema: z.ZodType
  /** Converts a valid bound to milliseconds, bytes, a share of which 1 is all, or a count. */
  readonly parse: (bound: string) => number
  readonly format: (value: number) => string
}

const count: Unit = { example: '3', schema: z.int(), parse: Number, format: value => String(Number(value.toFixed(3))) }
const blocks: Unit = { ...count, format: value => plural(value, 'block') }
const time: Unit = { example: '10s', schema: duration(), parse: milliseconds, format: span }
const size: Unit = { example: '300MiB', schema: bytes(), parse: byteCount, format: byteText }
const share = (max: string): Unit => ({
  example: '80%',
  schema: percent({ max }),
  parse: bound => Number(`${bound.slice(0, -1)}e-2`),
  format: percentText,
})
const rate: Unit = {
  example: '15',
  schema: z.union([z.int(), z.string().regex(/^\d+(\.\d+)?$/, 'expected a number without a unit')], {
    error: 'expected a number',
  }),
  parse: Number,
  format: value => String(Number(value.toFixed(1))),
}
/** A smaller number without a unit was probably not meant as bytes of memory, so it is refused. */
const MIN_PLAIN_BYTES = 1_000_000
const isMemory = (bound: string | number): boolean => typeof bound === 'string' || bound >= MIN_PLAIN_BYTES

interface FigureTraits {
  /** The name of the figure in findings and reports. */
  readonly title: string
  readonly unit: Unit
  /** The kinds of bound that a limit on this figure may have. */
  readonly bounds: readonly (typeof boundNames)[number][]
  /** Whether each node has a value of its own, so that a limit may select nodes. */
  readonly isPerNode: boolean
  readonly meaning: string
}

const range = ['atLeast', 'atMost'] as const
/** Describes a figure that has one value for the whole chain. */
const ofChain = (title: string, unit: Unit, bounds: FigureTraits['bounds'], meaning: string): FigureTraits => ({
  title,
  unit,
  bounds,
  isPerNode: false,
  meaning,
})
/** Describes a figure that has one value for each node. */
const perNode: typeof ofChain = (...traits) => ({ ...ofChain(...traits), isPerNode: true })
const ON_LINUX = 'Measured on Linux, and not in a simulated run.'
/** Returns the shared end of the descriptions of the times to inclusion and to finality. */
const untilIn = (block: string): string =>
  `of the time until a node shows a transaction that was sent in the phase in ${block}. One that was accepted and never arrives counts until the end of the run, and a value that depends on it keeps no upper bound.`

/** The figures that a limit can name. A figure is a value that a run measures, such as the reorg depth. */
export const figures = {
  finality: ofChain(
    'finality',
    { ...count, example: 'advances' },
    ['is'],
    '`advances`: blocks must be finalized. `stalls`: none may be; where the quorum is missing, earlier votes may finalize one checkpoint in the first half of the time.',
  ),
  lag: perNode('largest lag', blocks, range, 'Largest distance of a running node from the highest head, in blocks.'),
  finalityLag: perNode(
    'finality lag',
    blocks,
    range,
    'Largest distance between the head of a node and its newest final block, in blocks, or with `blocks: duties` in slots.',
  ),
  reorgDepth: perNode(
    'deepest reorg',
    blocks,
    range,
    'Most blocks that a node reverted in one reorg. With `during: recovery` it counts from the first fault on.',
  ),
  blockRate: ofChain(
    'block rate',
    share('100%'),
    range,
    'Growth of the highest chain; 100% is one block every `chain.blockInterval`.',
  ),
  longestPause: ofChain('longest pause', time, range, 'Longest time without a new block on any node.'),
  missedSlots: ofChain(
    'missed slots',
    count,
    range,
    'Number of slots without a block, on a chain that promises `blocks: slots` or `duties`.',
  ),
  producers: ofChain('producers', count, ['atLeast'], 'Number of validators that produce a block.'),
  blockShare: perNode('share of the blocks', share('100%'), range, "Each validator's share of the produced blocks."),
  transactionRate: ofChain(
    'transactions a second',
    rate,
    range,
    'Transactions per second in the blocks that stayed on the chain, without the time before the workload begins and after it ends.',
  ),
  transactionsPerBlock: perNode(
    'transactions in a block',
    rate,
    range,
    'Mean number of transactions in the blocks that each validator produced and that stayed on the chain.',
  ),
  errorRate: ofChain(
    'error rate',
    share('100%'),
    ['atMost'],
    'Share of the transactions sent in the phase that a node refused or did not answer, without the losers of deliberate conflicts.',
  ),
  medianInclusion: ofChain('median time to inclusion', time, range, `Median ${untilIn('a block that stays')}`),
  p99Inclusion: ofChain('p99 time to inclusion', time, range, `99th percentile ${untilIn('a block that stays')}`),
  medianFinality: ofChain('median time to finality', time, range, `Median ${untilIn('a final block')}`),
  p99Finality: ofChain('p99 time to finality', time, range, `99th percentile ${untilIn('a final block')}`),
  memory: perNode(
    'memory',
    { ...size, schema: bytes().refine(isMemory, 'has no unit, and no node is so small') },
    ['atMost'],
    `Peak resident memory of each node, or of each client without its sidecar. ${ON_LINUX}`,
  ),
  cpu: perNode('CPU time', share('999%'), ['atMost'], `Mean CPU use of each node; 100% is one core. ${ON_LINUX}`),
  disk: perNode('disk space', size, ['atMost'], `Peak size of each node's data. ${ON_LINUX}`),
  openFiles: perNode('open files', count, ['atMost'], `Most file descriptors of each node. ${ON_LINUX}`),
  sockets: perNode('sockets', count, ['atMost'], `Most sockets among the open files of each node. ${ON_LINUX}`),
  threads: perNode('threads', count, ['atMost'], `Most threads in all processes of each node. ${ON_LINUX}`),
  metric: perNode(
    'metric',
    { ...rate, format: value => String(Number.isInteger(value) ? value : Number(value.toPrecision(6))) },
    range,
    `The Prometheus metric in \`metric\`, at the endpoint \`metrics\` of each node. Every sample must keep the bounds, unless the limit has a \`measure\`. ${ON_LINUX}`,
  ),
}
export type Figure = keyof typeof figures
export const figureNames = Object.keys(figures) as Figure[]

/**
 * These figures cannot have a bound that is a multiple of their value before the faults. `finality` is not a number,
 * and `reorgDepth` is usually 0 before the faults.
 */
export const absoluteFigures: readonly Figure[] = ['finality', 'reorgDepth']

/** Returns the factor of a relative bound such as `1.5x`; undefined for any other bound. */
export const factorOf = (bound: string | number | undefined): number | undefined =>
  /^\d+(\.\d+)?x$/.test(String(bound)) ? Number.parseFloat(String(bound)) : undefined

// A custom resource cannot give a field a type that depends on another field, so chaos/experiment/check-limits.ts
// checks the unit.
const bound = z
  .union([z.int().min(0), z.string().max(MAX_UNIT_CHARS)], {
    error: 'expected a whole number, a value with a unit, or a decimal in quotes',
  })
  .meta({ examples: ['3', '10s', '80%', '"0.5"'] })

const metricSelector = z
  .string()
  .max(MAX_SELECTOR_CHARS)
  .regex(METRIC_SELECTOR, 'expected the name of a metric, and optionally labels')
  .meta({ examples: ['go_goroutines', 'queue_length{kind="votes"}'] })

const limitSchema = z.strictObject({
  figure: z.enum(figureNames).describe('What is measured (docs/reference/figures.md).'),
  metric: metricSelector
    .optional()
    .describe('With `figure: metric`: its name, and optionally labels. All series that match are added up.'),
  measure: z
    .enum(['end', 'rate'])
    .optional()
    .describe(
      'With `metric`. `end`: only its last sample in the phase counts. `rate`: its increase per second in the phase, for a counter. Default: every sample counts.',
    ),
  dividedBy: metricSelector
    .optional()
    .describe(
      'With `metric`: another metric of the same node, by which it is divided. With `measure: rate`, their increases are divided.',
    ),
  during: objectName(63, 'faults').describe(
    'When it is measured. `faults`: while any fault is in force. `recovery`: from the end of the last fault to the end of the run; steady `transactions` or bursts that outlast the other faults delay it only for a multiple. The name of a fault: while that fault is in force, over all its repetitions.',
  ),
  select: z
    .strictObject(criteriaFields)
    .optional()
    .describe(
      'Each node that matches all criteria must keep the limit by itself. Default: all nodes, or for the `lag` during one fault its targets.',
    ),
  atLeast: bound
    .optional()
    .describe(
      'Lowest value that passes, in the unit of the figure, or as a multiple of its value before the faults, such as `0.8x`.',
    ),
  atMost: bound
    .optional()
    .describe(
      'Highest value that passes, in the unit of the figure, or as a multiple of its value before the faults, such as `1.5x`.',
    ),
  is: z.enum(['advances', 'stalls']).optional().describe('What `finality` must do.'),
  name: objectName(63, 'rpc-lag')
    .optional()
    .describe('The name by which `variations` address this limit. Default: its figure.'),
})
export type LimitSpec = z.infer<typeof limitSchema>

export const limitListSchema = z
  .array(limitSchema)
  .max(MAX_LIMITS)
  .optional()
  .describe('Limits on figures of the chain or of its nodes, during or after the faults (docs/guides/experiments.md).')

/** A limit whose bounds are numbers: milliseconds, bytes, counts, or shares from 0 to 1. */
export interface Limit extends Pick<LimitSpec, 'figure' | 'metric' | 'measure' | 'dividedBy' | 'during' | 'is'> {
  readonly select?: Criteria | undefined
  readonly atLeast?: number | undefined
  readonly atMost?: number | undefined
  /** The lower bound as a multiple of the figure's value before the faults. It replaces `atLeast`. */
  readonly atLeastTimes?: number | undefined
  /** The upper bound as such a multiple. It replaces `atMost`. */
  readonly atMostTimes?: number | undefined
}

/** Returns whether the limit has `atLeast`, as a value or as a multiple. */
export const isLowerBound = ({ atLeast, atLeastTimes }: Limit): boolean => (atLeast ?? atLeastTimes) !== undefined

/** Returns the name of what the limit measures, such as `memory` or `the rate of errors_total`. */
export function titleOf({ figure, metric, measure, dividedBy }: Limit): string {
  if (metric === undefined) return figures[figure].title
  const name = dividedBy ? `${metric} / ${dividedBy}` : metric
  if (measure === 'end') return `the last ${name}`
  return measure === 'rate' ? `the rate of ${name}` : name
}

/** Converts the bounds of a checked limit to numbers. */
export function resolveLimit({ name: _name, atLeast, atMost, ...limit }: LimitSpec): Limit {
  const { parse } = figures[limit.figure].unit
  const resolved = (name: 'atLeast' | 'atMost', bound: LimitSpec['atMost']): Partial<Limit> => {
    if (bound === undefined) return {}
    const factor = factorOf(bound)
    return factor === undefined ? { [name]: parse(String(bound)) } : { [`${name}Times`]: factor }
  }
  return { ...limit, ...resolved('atLeast', atLeast), ...resolved('atMost', atMost) }
}

/** Returns the limit on the figure that selects no nodes. An experiment has at most one for each value of `during`. */
export const findLimit = (
  { limits = [] }: { readonly limits?: readonly Limit[] | undefined },
  figure: Figure,
  during: string,
): Limit | undefined => limits.find(limit => limit.figure === figure && limit.during === during && !limit.select)

/** Returns the selectors of the metrics that have a limit. */
export function namedMetrics({
  limits = [],
}: {
  readonly limits?: readonly Pick<Limit, 'metric' | 'dividedBy'>[]
}): string[] {
  const names = limits.flatMap(({ metric, dividedBy }) => [metric, dividedBy])
  return [...new Set(names.filter(name => name !== undefined))]
}

/** Leaves out the limits that name a fault which is not among `faults`. */
export const limitsFor = <L extends { readonly during: string }>(
  limits: readonly L[],
  faults: readonly { readonly name: string }[],
): L[] => limits.filter(({ during }) => wholePhases.includes(during) || faults.some(({ name }) => name === during))
