// The calls of a generator as they cross the administration port: POST /v1/generator/NAME/METHOD, with the argument as
// the body. NAME is that of the run.
import { z } from 'zod'
import { truncated } from '../foundation/truncated.ts'
import type { Draft, DraftValue, TransactionGenerator } from './generator.ts'
import { MAX_HASH_CHARS } from './hash.ts'
import { walletCalls } from './wallet-calls.ts'

export const GENERATOR_PATH = '/v1/generator'
/** The most drafts of one call, with the queries and simulations. */
export const MAX_CALL_DRAFTS = 1_000
export const MAX_TYPE_CHARS = 256
export const MAX_LABEL = 999_999_999
const MAX_TYPES = 5_000
const MAX_REASON_CHARS = 512

export const draftActions = ['send', 'simulate', 'query'] as const

/** Any JSON. It comes from a parser of JSON or YAML, whose input has a bound. */
export const draftValue = z.unknown() as z.ZodType<DraftValue, unknown>

const label = z.int().min(0).max(MAX_LABEL)
const typeName = z.string().max(MAX_TYPE_CHARS)
const reason = z.string().overwrite(all => truncated(all, MAX_REASON_CHARS))
const id = z.string().max(MAX_HASH_CHARS)

export const draftSchema = z.object({
  label,
  action: z.enum(draftActions).optional(),
  type: typeName,
  from: z.int().min(0).optional(),
  content: z.record(z.string(), draftValue),
}) satisfies z.ZodType<Draft>

export const transactionTypesSchema = z
  .array(z.object({ name: typeName, whyLeftOut: reason.optional() }))
  .max(MAX_TYPES)

const outcomeSchema = z.object({
  label,
  result: z.enum(['succeeded', 'failed', 'refused', 'dropped']),
  height: z.int().min(0).optional(),
  reason: reason.optional(),
  alsoTypes: z.array(typeName).max(MAX_TYPES).optional(),
})

/**
 * What has last become known of a draft. Besides the outcomes: `sent` to a `node` that has not refused it, `answered` or
 * `unanswered` for a query or a simulation, and `impossible` for one that never reached a node.
 */
export const draftResultSchema = outcomeSchema.extend({
  result: z.enum([...outcomeSchema.shape.result.options, 'sent', 'answered', 'unanswered', 'impossible']),
  node: z.string().max(253).optional(),
  id: id.optional(),
  /** When its node showed that its mempool was full, in milliseconds since the epoch. */
  poolFullAt: z.number().optional(),
})
export type DraftResult = z.infer<typeof draftResultSchema>

/** Returns the reason in the length that a record takes. */
export const recordedReason = (text: string): string => truncated(text, MAX_REASON_CHARS)

const stepSchema = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('signed'), id, raw: z.string() }),
  z.object({ kind: z.literal('asked'), failure: reason.optional() }),
  z.object({ kind: z.literal('waiting'), reason: reason.optional() }),
  z.object({ kind: z.literal('impossible'), reason }),
])

const count = z.int().min(0)

export const fillerReportSchema = z.object({
  signed: count,
  executed: count,
  waiting: count,
  hasLeftSome: z.boolean().optional(),
  isPoolFull: z.boolean().optional(),
  isAtBound: z.boolean().optional(),
  refusal: reason.optional(),
})

const drafts = z.array(draftSchema).max(MAX_CALL_DRAFTS)

export const generatorCalls = {
  prepare: {
    // The options have passed the schema of a Testnet.
    argument: z.object({
      funder: z.int().min(0),
      budget: z
        .string()
        .regex(/^-?\d+$/)
        .optional(),
      maySpend: z.boolean().optional(),
      options: z.looseObject({}),
    }),
    result: walletCalls.prepare.result.extend({ types: transactionTypesSchema.optional() }),
  },
  propose: {
    argument: z.object({ seed: z.string(), count: z.int().min(1).max(MAX_CALL_DRAFTS), firstLabel: label }),
    result: drafts,
  },
  carryOut: { argument: drafts, result: z.array(stepSchema).max(MAX_CALL_DRAFTS) },
  outcomes: {
    argument: z.object({ refused: z.array(z.object({ label, reason })).max(MAX_CALL_DRAFTS) }),
    result: z.array(outcomeSchema).max(10 * MAX_CALL_DRAFTS),
  },
  fill: { argument: z.object({ target: z.enum(['blocks', 'mempool']), most: count }), result: fillerReportSchema },
} satisfies Record<keyof TransactionGenerator, { argument: z.ZodType; result: z.ZodType }>
