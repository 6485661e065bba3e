// Prints the microseconds of processor time that the checkout in the working directory needs to import a transaction.
import { resolve } from 'node:path'

const chainOptions = { blocks: 400, transactionsPerBlock: 100, payloadBytes: 64 }

const ofCheckout = (file: string) => import(resolve('test', file))
const { prepareChain }: typeof import('../../support/prepared-chain.ts') = await ofCheckout('support/prepared-chain.ts')
const { storedBlocks }: typeof import('../stored-blocks.ts') = await ofCheckout('bench/stored-blocks.ts')
const { importAll }: typeof import('../import.ts') = await ofCheckout('bench/import.ts')

const chain = await prepareChain(chainOptions)
try {
  const { cpuSeconds } = await importAll(chain, await storedBlocks(chain))
  console.log(String((1e6 * cpuSeconds) / chainOptions.blocks / chainOptions.transactionsPerBlock))
} finally {
  await chain.remove()
}
