import { onchainTable } from 'ponder'

export const ping = onchainTable('ping', column => ({
  id: column.text().primaryKey(),
  height: column.integer().notNull(),
  block: column.hex().notNull(),
  transaction: column.hex().notNull(),
}))
