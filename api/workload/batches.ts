// The schemas of the built-in node's answers to the wallet with which a run sends and checks transactions: the results
// of a batch of requests, and the transfers of a block.
import { z } from 'zod'

/** The limits of one request to /v1/batch. */
export const MAX_BATCH_ITEMS = 512
export const MAX_BATCH_BYTES = 4 * 1_024 * 1_024

const count = z.int().min(0)
/** The node cannot answer this item at the moment. */
const busy = z.object({ kind: z.literal('busy'), reason: z.string() })

/** The result for one item of each kind of batch. */
export const batchResultSchemas = {
  submissions: z.discriminatedUnion('kind', [
    z.object({ kind: z.enum(['accepted', 'known']) }),
    z.object({ kind: z.enum(['refused', 'malformed']), reason: z.string() }),
    busy,
  ]),
  accounts: z.union([z.object({ balance: count, nonce: count, head: z.object({ height: count }) }), z.null(), busy]),
  transactions: z.union([
    z.object({ state: z.literal('included'), block: z.string(), height: count }),
    z.object({ state: z.literal('pending') }),
    z.null(),
    busy,
  ]),
}

/** GET /v1/blocks/:hash/transfers: all that the block executed, in order, beginning with those of merged blocks. */
export const blockTransfersSchema = z.object({
  parent: z.string(),
  height: count,
  transfers: z.array(
    z.object({ id: z.string(), sender: z.string(), recipient: z.string(), amount: count, fee: count, nonce: count }),
  ),
})

export type BatchKind = keyof typeof batchResultSchemas
export type BatchResult<Kind extends BatchKind> = z.infer<(typeof batchResultSchemas)[Kind]>
export type BlockTransfers = z.infer<typeof blockTransfersSchema>
