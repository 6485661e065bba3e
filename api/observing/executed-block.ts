// The results that a node got when it executed a block, such as its state root, in the same form for every chain. The
// runner requests them when nodes seem to disagree, to show where they differ (ADR 13).

import { z } from 'zod'
import { MAX_HASH_CHARS } from '../values/hash.ts'

export const MAX_FIELD_CHARS = 200
export const MAX_STORES = 128
const MAX_TRANSACTIONS = 100_000
/** A node has one block at a height, and may have refused a few others. */
export const MAX_EXECUTED_BLOCKS = 4

/** A node says this, followed by the height and the reason, when its execution client has refused a block. */
export const REFUSED_BLOCK = 'refused block'

const hash = z.string().max(MAX_HASH_CHARS)
const text = z.string().max(MAX_FIELD_CHARS)
/** Values by a name for people, such as `` `gas_used` ``. Those that say most about a difference come first. */
const fields = z.record(text, text)

export const executedBlockSchema = z.object({
  hash,
  height: z.int().min(0),
  /** The node considers the block invalid. */
  isRefused: z.literal(true).optional(),
  /**
   * The root of the state after the block. This field and the following ones are absent if the node does not report
   * them.
   */
  root: hash.optional(),
  /** The root of each part of that state. */
  stores: z.record(text, hash).optional(),
  transactions: z
    .array(z.object({ id: hash, fields }))
    .max(MAX_TRANSACTIONS)
    .optional(),
  /** What the block has done outside its transactions. */
  fields: fields.optional(),
})
export type ExecutedBlock = z.infer<typeof executedBlockSchema>
export type ExecutedFields = z.infer<typeof fields>

/** A request without a height asks for the last block that the node has executed or refused. */
export const executedRequestSchema = z.object({ height: z.int().min(1).optional() })
export type ExecutedRequest = z.infer<typeof executedRequestSchema>
