// Limits on the figures of one phase of a run: before, during or after the faults.
import { z } from 'zod'
import { byteCount, bytes, duration, milliseconds, percent, percentage } from './units.ts'

export const finalities = ['advances', 'stalls'] as const

const blocks = z.int().min(0).max(1_000_000)
const shares = z.strictObject({ atLeast: percent().optional(), atMost: percent().optional() })

const atMost = <S extends z.ZodType>(value: S, description: string) =>
  z.strictObject({ atMost: value }).meta({ description }).optional()
const rate = z.number().min(0).max(1_000_000)

export const phaseLimitFields = {
  finality: z
    .enum(finalities)
    .meta({
      description:
        '`advances`: checkpoints must be finalized during this phase; `stalls`: none may be. If one from before the phase is finalized in it, `stalls` cannot be judged',
    })
    .optional(),
  lag: z
    .strictObject({ atLeast: blocks.optional(), atMost: blocks.optional() })
    .meta({
      description:
        'Largest difference between the height of a running node and that of the highest head, on whichever chain',
    })
    .optional(),
  blockRate: shares
    .meta({ description: 'Growth of the highest chain; 100% is one block every `chain.blockInterval`' })
    .optional(),
  producers: z
    .strictObject({ atLeast: z.int().min(1).max(4_096).optional(), share: shares.optional() })
    .meta({ description: 'Number of validators that produced blocks, and the share of blocks of each of them' })
    .optional(),
  longestPause: atMost(duration(), 'Longest time without a new block on any node'),
  finalityLag: atMost(blocks, 'Largest distance between the head of a node and its newest final block, in blocks'),
  missedSlots: atMost(blocks, 'Slots without a block, on a chain that promises `blocks: slots`'),
  transactions: z
    .strictObject({
      perSecond: z
        .strictObject({ atLeast: rate.optional(), atMost: rate.optional() })
        .meta({ description: 'Transactions a second in the blocks that stayed on the chain' })
        .optional(),
      latency: z
        .strictObject({
          median: atMost(duration(), 'Of half of them'),
          p99: atMost(duration(), 'Of 99 in 100; with so few canaries, of the slowest'),
        })
        .meta({ description: 'Time until inclusion of the canary transactions that were sent in this phase' })
        .optional(),
    })
    .meta({ description: 'Throughput, and time until inclusion' })
    .optional(),
  memory: atMost(bytes(), 'Resident memory of each node, or of each client without its companion'),
  cpu: atMost(percent({ max: '999%' }), 'Mean CPU time of each node in this phase; 100% is one core'),
  disk: atMost(bytes(), 'Size of the data of each node'),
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

const rangeOf = ({ atLeast, atMost }: z.infer<typeof shares>): Range => ({
  ...(atLeast !== undefined && { atLeast: percentage(atLeast) }),
  ...(atMost !== undefined && { atMost: percentage(atMost) }),
})
