// The schema of the content of a Bitcoin *draft*, which is a generated payment before it is signed. It applies once the
// draft's placeholders are filled. docs/guides/transactions.md explains it to users. Pure.
import { z } from 'zod'
import { scriptNames } from './scripts.ts'

/**
 * A payment has at most this many inputs, because the wallet lists the effects of a transaction only if it has at most
 * 255.
 */
export const MAX_INPUTS = 200
const MAX_OUTPUTS = 200
const MAX_DATA_BYTES = 10_000
const MAX_FEE_RATE = 1_000

/** A number may come as a string, because that is what a placeholder such as `{height}` is replaced by. */
const uint32 = z.union([z.number(), z.string().regex(/^\d+$/).transform(Number)]).pipe(z.int().min(0).max(0xffff_ffff))

const inputSchema = z.strictObject({
  /** An output of an earlier draft of the same account, as in `{12.id}:0`. */
  coin: z.string(),
  sighash: z.enum(['all', 'none', 'single']).optional(),
  anyoneCanPay: z.boolean().optional(),
  sequence: uint32.optional(),
})

/** This output is an OP_RETURN with `dataBytes` bytes. */
const dataSchema = z.strictObject({ dataBytes: z.int().min(0).max(MAX_DATA_BYTES) })

export const paymentSchema = z
  .strictObject({
    /** A payment with neither `inputs` nor `replaces` spends all confirmed coins of its account. */
    inputs: z.array(inputSchema).min(1).max(MAX_INPUTS).optional(),
    /** The id of an unconfirmed payment, whose coins it spends again. */
    replaces: z.string().optional(),
    /** The scripts get equal shares of what the fee leaves. */
    outputs: z
      .array(z.union([z.enum(scriptNames), dataSchema]))
      .min(1)
      .max(MAX_OUTPUTS),
    /**
     * The rate is in satoshi per virtual byte. The default is below the rate of the workload's transfers, so those come
     * first in a full block.
     */
    feeRate: z.number().min(0).max(MAX_FEE_RATE).default(1),
    /**
     * The default is the lowest lock time that the scripts of the inputs allow. The `sequence` of an input has the same
     * default.
     */
    lockTime: uint32.optional(),
  })
  .refine(({ inputs, replaces }) => !inputs || !replaces, 'write either `inputs` or `replaces`')

export type PaymentContent = z.output<typeof paymentSchema>
export type InputSettings = Omit<z.output<typeof inputSchema>, 'coin'>

/**
 * The placeholder `{12.unconfirmed_id}` stands for the transaction id of draft 12 as soon as that draft is signed.
 * `{12.id}` instead waits until the draft is in a block.
 */
export const UNCONFIRMED_ID = 'unconfirmed_id'
