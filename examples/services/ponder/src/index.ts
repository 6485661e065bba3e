import { ponder } from 'ponder:registry'
import { ping } from 'ponder:schema'

ponder.on('Pinged:Ping', async ({ event: { id, block, transaction }, context }) => {
  await context.db
    .insert(ping)
    .values({ id, height: Number(block.number), block: block.hash, transaction: transaction.hash })
})
