// A user's check for the test chain: the balances that each node reports follow from its blocks.
import type { Block } from './chain/block.ts'

const NODES = [0, 1, 2, 3]
const CANNOT_TELL = 125

for (const node of NODES)
  for (const account of NODES.map(index => `miner-${index}`)) {
    const response = await fetch(`${process.env[`TRELLIS_MINER_${node}_RPC_URL`]}/?account=${account}`).catch(() =>
      process.exit(CANNOT_TELL),
    )
    const { balance, chain } = (await response.json()) as { balance: number; chain: Block[] }
    const own = chain.filter(({ producer }) => producer === account)
    const earned = own.reduce((sum, { transactions }) => sum + 1 + transactions.length, 0)
    if (balance === earned) continue
    console.log(`miner-${node} says that ${account} has ${balance} coins, but its blocks paid ${earned}`)
    process.exitCode = 1
  }
