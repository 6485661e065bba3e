// Limits on the figures of one phase of a run: before, during or after the faults.
import { z } from 'zod'
import { type Criteria, criteriaFields } from './criteria.ts'
import { byteCount, bytes, duration, milliseconds, percent, percentage } from './units.ts'

export const finalities = ['advances', 'stalls'] as const

const blocks = z.int().min(0).max(1_000_000)
const rate = z.number().min(0).max(1_000_000)

const MAX_NODE_LIMITS = 16
/** A smaller number for memory was not meant as bytes. */
const MIN_PLAIN_BYTES = 1_000_000

/** A lower limit, an upper limit, or both. `parse` reads their unit. */
function between<S extends z.ZodType>(value: S, parse: (given: z.infer<S>) => number, meaning: string) {
  const isValid = { when: ({ issues }: z.core.ParsePayload) => issues.length === 0 }
  const bounds = (range: unknown): Range => rangeOf(range as Range<z.infer<S>>, parse) ?? {}
  return z
    .strictObject({
      atLeast: value.optional().describe('Lowest value that passes.'),
      atMost: value.optional().describe('Highest value that passes.'),
    })
    .refine(range => Object.keys(range).length > 0, { ...isValid, error: 'needs `atLeast`, `atMost` or both' })
    .refine(range => (bounds(range).atLeast ?? 0) <= (bounds(range).atMost ?? Number.POSITIVE_INFINITY), {
      ...isValid,
      error: 'no run could pass, because `atLeast` is above `atMost`',
    })
    .optional()
    .describe(meaning)
}
const blockRange = (meaning: string) => between(blocks, Number, meaning)
const timeRange = (meaning: string) => between(duration(), milliseconds, meaning)
const shareRange = (meaning: string) => between(percent(), percentage, meaning)

const ON_LINUX = 'Measured on Linux, and not in a simulated run.'
const usageFields = {
  memory: between(
    bytes().refine(size => typeof size === 'string' || size >= MIN_PLAIN_BYTES, 'has no unit, and no node is so small'),
    byteCount,
    `Peak resident memory of each node, or of each client without its sidecar. ${ON_LINUX}`,
  ),
  cpu: between(percent({ max: '999%' }), percentage, `Mean CPU use of each node; 100% is one core. ${ON_LINUX}`),
  disk: between(bytes(), byteCount, `Peak size of each node's data. ${ON_LINUX}`),
}

const nodeLimits = z.strictObject({
  select: z
    .strictObject(criteriaFields)
    .describe('The nodes that match all criteria. Each of them must keep these limits.'),
  lag: blockRange('Largest distance of the node from the highest head, in blocks.'),
  finalityLag: blockRange('Largest distance between its head and its newest final block.'),
  reorgDepth: blockRange('Blocks that its deepest reorg reverted. Under `heal` it counts from the first fault on.'),
  blockShare: shareRange('Its share of the blocks that were produced.'),
  ...usageFields,
})

export const phaseLimitFields = {
  finality: z
    .enum(finalities)
    .optional()
    .describe(
      '`advances`: blocks must be finalized in this phase. `stalls`: none may be; where the quorum is missing, earlier votes may finalize one checkpoint in its first half.',
    ),
  lag: blockRange('Largest distance of a running node from the highest head, in blocks, on whichever chain it is.'),
  blockRate: shareRange('Growth of the highest chain; 100% is one block every `chain.blockInterval`.'),
  producers: z
    .strictObject({
      atLeast: z.int().min(1).max(4_096).optional().describe('Minimum number of validators that produce a block.'),
      share: shareRange("Each producer's share of the blocks."),
    })
    .optional()
    .describe('Which validators produce the blocks of this phase.'),
  longestPause: timeRange('Longest time without a new block on any node.'),
  finalityLag: blockRange(
    'Largest distance between the head of a node and its newest final block, in blocks, or with `blocks: duties` in slots.',
  ),
  missedSlots: blockRange('Number of slots without a block, on a chain that promises `blocks: slots` or `duties`.'),
  transactions: z
    .strictObject({
      perSecond: between(rate, Number, 'Transactions per second in the blocks that stayed on the chain.'),
      latency: z
        .strictObject({
          median: timeRange('Median time until inclusion.'),
          p99: timeRange(
            '99th percentile of the time until inclusion. A run has few canaries, so this is the slowest.',
          ),
        })
        .optional()
        .describe('Time until the canary transactions that were sent in this phase are in a block.'),
    })
    .optional()
    .describe('Throughput, and time until inclusion.'),
  ...usageFields,
  nodes: z.array(nodeLimits).min(1).max(MAX_NODE_LIMITS).optional().describe('Limits for single nodes or groups.'),
}
const phaseLimits = z.strictObject(phaseLimitFields)
type PhaseLimitsSpec = z.infer<typeof phaseLimits>

interface Range<Value = number> {
  readonly atLeast?: Value | undefined
  readonly atMost?: Value | undefined
}

/** A limit that each of the selected nodes must keep. The units are those of `PhaseLimits`. */
export interface NodeLimit extends Range {
  readonly select: Criteria
  readonly figure: 'lag' | 'finalityLag' | 'reorgDepth' | 'blockShare' | 'memoryBytes' | 'cpuShare' | 'diskBytes'
}

/** Shares are 0..1, times milliseconds, sizes bytes. chaos/verdict/limits.ts has a check for each. */
export interface PhaseLimits {
  readonly finality?: (typeof finalities)[number] | undefined
  readonly lag?: Range | undefined
  readonly blockRate?: Range | undefined
  readonly producers?: { readonly atLeast?: number | undefined; readonly share?: Range | undefined } | undefined
  readonly longestPauseMs?: Range | undefined
  readonly finalityLag?: Range | undefined
  readonly missedSlots?: Range | undefined
  readonly transactionsPerSecond?: Range | undefined
  readonly medianInclusionMs?: Range | undefined
  readonly p99InclusionMs?: Range | undefined
  readonly memoryBytes?: Range | undefined
  readonly cpuShare?: Range | undefined
  readonly diskBytes?: Range | undefined
  readonly nodes?: readonly NodeLimit[] | undefined
}

/** Returns the limits as values; undefined when there are none. A field of the schema that is not resolved here does not compile. */
export function resolvePhaseLimits<Spec extends PhaseLimitsSpec>(
  spec: Spec & Record<Exclude<keyof Spec, keyof PhaseLimitsSpec>, never>,
): PhaseLimits | undefined {
  const { finality, lag, blockRate, producers, longestPause, finalityLag, missedSlots, ...more }: PhaseLimitsSpec = spec
  const { transactions: { perSecond, latency: { median, p99, ...ofLatency } = {}, ...ofTransactions } = {}, ...usage } =
    more
  const { memory, cpu, disk, nodes, ...unread } = usage
  const { atLeast, share, ...ofProducers } = producers ?? {}
  void ([unread, ofTransactions, ofLatency, ofProducers] satisfies Record<string, never>[])
  const limits: { [Name in keyof Required<PhaseLimits>]: PhaseLimits[Name] } = {
    finality,
    lag,
    blockRate: rangeOf(blockRate, percentage),
    producers: producers && {
      ...(atLeast !== undefined && { atLeast }),
      ...(share && { share: rangeOf(share, percentage) }),
    },
    longestPauseMs: rangeOf(longestPause, milliseconds),
    finalityLag,
    missedSlots,
    transactionsPerSecond: perSecond,
    medianInclusionMs: rangeOf(median, milliseconds),
    p99InclusionMs: rangeOf(p99, milliseconds),
    ...resolveUsage({ memory, cpu, disk }),
    nodes: nodes?.flatMap(resolveNodeLimits),
  }
  const given = Object.entries(limits).filter(([, limit]) => limit !== undefined)
  return given.length > 0 ? Object.fromEntries(given) : undefined
}

type NodeLimitsSpec = z.infer<typeof nodeLimits>

const resolveUsage = ({ memory, cpu, disk }: Pick<NodeLimitsSpec, keyof typeof usageFields>) => ({
  memoryBytes: rangeOf(memory, byteCount),
  cpuShare: rangeOf(cpu, percentage),
  diskBytes: rangeOf(disk, byteCount),
})

function resolveNodeLimits({ select, blockShare, memory, cpu, disk, ...inBlocks }: NodeLimitsSpec): NodeLimit[] {
  const ranges: { [Figure in NodeLimit['figure']]?: Range | undefined } = {
    ...inBlocks,
    blockShare: rangeOf(blockShare, percentage),
    ...resolveUsage({ memory, cpu, disk }),
  }
  return Object.entries(ranges).flatMap(([figure, range]) =>
    range ? [{ select, figure: figure as NodeLimit['figure'], ...range }] : [],
  )
}

function rangeOf<Value>(range: Range<Value> | undefined, parse: (value: Value) => number): Range | undefined {
  return (
    range && {
      ...(range.atLeast !== undefined && { atLeast: parse(range.atLeast) }),
      ...(range.atMost !== undefined && { atMost: parse(range.atMost) }),
    }
  )
}
