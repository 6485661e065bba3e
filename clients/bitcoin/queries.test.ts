import { expect, test } from 'vitest'
import type { BitcoinDialect } from './dialect.ts'
import { readRawBlock } from './queries.ts'

const HEADER = '00'.repeat(80)

test.each([
  ['only a header', HEADER],
  ['an empty list of transactions', `${HEADER}00`],
])('blames the client for a block that has %s', async (_, block) => {
  const rpc = { ask: async () => block } as unknown as BitcoinDialect
  await expect(readRawBlock(rpc, 'ab')).rejects.toThrow('it serves its block ab without a coinbase transaction')
})
