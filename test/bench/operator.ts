// Requests, CPU time and memory of the operator, with one large testnet and with many small ones.
import { largeTestnet } from './operator-large.ts'
import { manyTestnets } from './operator-many.ts'
import type { Bench, Row } from './row.ts'

const sizes = { short: [10, 5_000], long: [10, 100, 1_000, 5_000] }
const TESTNETS = 500

export const operator: Bench = async options => {
  const rows: Row[] = []
  for (const nodes of options.long ? sizes.long : sizes.short) rows.push(...(await largeTestnet(nodes, options)))
  return [...rows, ...(await manyTestnets(TESTNETS, options))]
}
