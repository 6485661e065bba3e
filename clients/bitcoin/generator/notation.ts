// The content of a Bitcoin draft, once its placeholders are filled. docs/guides/transactions.md explains it to users. Pure.
import { z } from 'zod'
import { scriptNames } from './scripts.ts'

/** The wallet lists the effects of a transaction only if it has at most 255 inputs. */
export const MAX_INPUTS = 200
const MAX_OUTPUTS = 200
const MAX_DATA_BYTES = 10_000
const MAX_FEE_RATE = 1_000

/** A placeholder such as `{height}` leaves a text. */
const uint32 = z.union([z.number(), z.string().regex(/^\d+$/).transform(Number)]).pipe(z.int().min(0).max(0xffff_ffff))

const inputSchema = z.strictObject({
  /** An output of an earlier draft of the same account, as in `{12.id}:0`. */
  coin: z.string(),
  sighash: z.enum(['all', 'none', 'single']).optional(),
  anyoneCanPay: z.boolean().optional(),
  sequence: uint32.optional(),
})

/** The output is OP_RETURN with that many bytes. */
const dataSchema = z.strictObject({ dataBytes: z.int().min(0).max(MAX_DATA_BYTES) })

export const paymentSchema = z
  .strictObject({
    /** Without these and `replaces`, it spends all confirmed coins of its account. */
    inputs: z.array(inputSchema).min(1).max(MAX_INPUTS).optional(),
    /** The id of an unconfirmed payment, whose coins it spends again. */
    replaces: z.string().optional(),
    /** The scripts get equal shares of what the fee leaves. */
    outputs: z
      .array(z.union([z.enum(scriptNames), dataSchema]))
      .min(1)
      .max(MAX_OUTPUTS),
    /** In satoshi for each virtual byte. The default is below the rate of transfers, which thus come first in a full block. */
    feeRate: z.number().min(0).max(MAX_FEE_RATE).default(1),
    /** By default it is the least that the scripts of its inputs allow, and so is the `sequence` of an input. */
    lockTime: uint32.optional(),
  })
  .refine(({ inputs, replaces }) => !inputs || !replaces, 'write either `inputs` or `replaces`')

export type PaymentContent = z.output<typeof paymentSchema>
export type InputSettings = Omit<z.output<typeof inputSchema>, 'coin'>

/** Stands for the id of a draft as soon as that is signed. `{12.id}` waits until it is in a block. */
export const UNCONFIRMED_ID = 'unconfirmed_id'
