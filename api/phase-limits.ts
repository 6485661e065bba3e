// Limits on the figures of one phase of a run: before, during or after the faults.
import { z } from 'zod'
import { byteCount, bytes, duration, milliseconds, percent, percentage } from './units.ts'

export const finalities = ['advances', 'stalls'] as const

const blocks = z.int().min(0).max(1_000_000)
const rate = z.number().min(0).max(1_000_000)

const LOWEST = 'Lowest value that passes.'
const HIGHEST = 'Highest value that passes.'
const between = <S extends z.ZodType>(value: S, meaning: string) =>
  z
    .strictObject({ atLeast: value.optional().describe(LOWEST), atMost: value.optional().describe(HIGHEST) })
    .optional()
    .describe(meaning)
const atMost = <S extends z.ZodType>(value: S, meaning: string) =>
  z
    .strictObject({ atMost: value.describe(HIGHEST) })
    .optional()
    .describe(meaning)

export const phaseLimitFields = {
  finality: z
    .enum(finalities)
    .optional()
    .describe(
      '`advances`: blocks must be finalized in this phase. `stalls`: none may be; where the quorum is missing, earlier votes may finalize one checkpoint in its first half.',
    ),
  lag: between(
    blocks,
    'Largest distance of a running node from the highest head, in blocks, on whichever chain it is.',
  ),
  blockRate: between(percent(), 'Growth of the highest chain; 100% is one block every `chain.blockInterval`.'),
  producers: z
    .strictObject({
      atLeast: z.int().min(1).max(4_096).optional().describe('Minimum number of validators that produce a block.'),
      share: between(percent(), "Each producer's share of the blocks."),
    })
    .optional()
    .describe('Which validators produce the blocks of this phase.'),
  longestPause: atMost(duration(), 'Longest time without a new block on any node.'),
  finalityLag: atMost(
    blocks,
    'Largest distance between the head of a node and its newest final block, in blocks, or with `blocks: duties` in slots.',
  ),
  missedSlots: atMost(blocks, 'Number of slots without a block, on a chain that promises `blocks: slots` or `duties`.'),
  transactions: z
    .strictObject({
      perSecond: between(rate, 'Transactions per second in the blocks that stayed on the chain.'),
      latency: z
        .strictObject({
          median: atMost(duration(), 'Median time until inclusion.'),
          p99: atMost(
            duration(),
            '99th percentile of the time until inclusion. A run has few canaries, so this is the slowest.',
          ),
        })
        .optional()
        .describe('Time until the canary transactions that were sent in this phase are in a block.'),
    })
    .optional()
    .describe('Throughput, and time until inclusion.'),
  memory: atMost(
    bytes(),
    'Peak resident memory of each node, or of each client without its companion. Measured on Linux, and not in a simulated run.',
  ),
  cpu: atMost(
    percent({ max: '999%' }),
    'Mean CPU use of each node; 100% is one core. Measured on Linux, and not in a simulated run.',
  ),
  disk: atMost(bytes(), "Peak size of each node's data. Measured on Linux, and not in a simulated run."),
}
const phaseLimits = z.strictObject(phaseLimitFields)
type PhaseLimitsSpec = z.infer<typeof phaseLimits>

interface Range {
  readonly atLeast?: number | undefined
  readonly atMost?: number | undefined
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
}

/** Returns the limits as values; undefined when there are none. A field of the schema that is not resolved here does not compile. */
export function resolvePhaseLimits<Spec extends PhaseLimitsSpec>(
  spec: Spec & Record<Exclude<keyof Spec, keyof PhaseLimitsSpec>, never>,
): PhaseLimits | undefined {
  const { finality, lag, blockRate, producers, longestPause, finalityLag, missedSlots, ...more }: PhaseLimitsSpec = spec
  const { transactions: { perSecond, latency: { median, p99, ...ofLatency } = {}, ...ofTransactions } = {}, ...usage } =
    more
  const { memory, cpu, disk, ...unread } = usage
  const { atLeast, share, ...ofProducers } = producers ?? {}
  void ([unread, ofTransactions, ofLatency, ofProducers] satisfies Record<string, never>[])
  const most = <T>(limit: { atMost: T } | undefined, value: (text: T) => number) =>
    limit && { atMost: value(limit.atMost) }
  const limits: { [Name in keyof Required<PhaseLimits>]: PhaseLimits[Name] } = {
    finality,
    lag,
    blockRate: blockRate && rangeOf(blockRate),
    producers: producers && { ...(atLeast !== undefined && { atLeast }), ...(share && { share: rangeOf(share) }) },
    longestPauseMs: most(longestPause, milliseconds),
    finalityLag,
    missedSlots,
    transactionsPerSecond: perSecond,
    medianInclusionMs: most(median, milliseconds),
    p99InclusionMs: most(p99, milliseconds),
    memoryBytes: most(memory, byteCount),
    cpuShare: most(cpu, percentage),
    diskBytes: most(disk, byteCount),
  }
  const given = Object.entries(limits).filter(([, limit]) => limit !== undefined)
  return given.length > 0 ? Object.fromEntries(given) : undefined
}

const rangeOf = ({ atLeast, atMost }: NonNullable<PhaseLimitsSpec['blockRate']>): Range => ({
  ...(atLeast !== undefined && { atLeast: percentage(atLeast) }),
  ...(atMost !== undefined && { atMost: percentage(atMost) }),
})
