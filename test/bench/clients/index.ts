// Clients of other projects: how fast they heal beside our own stacks, and what their companions cost.
import type { Bench, Row } from '../row.ts'
import { cosmosRows } from './cosmos.ts'
import { companionRows, relayRows } from './costs.ts'
import { healRows } from './heal.ts'
import { startRows } from './start.ts'

export const clientsBench: Bench = async options => {
  const rows: Row[] = await healRows(options)
  for (const [name, measure] of Object.entries({ companion: companionRows, relay: relayRows, start: startRows }))
    if (options.only.test(name)) rows.push(...(await measure(options)))
  return [...rows, ...(await cosmosRows(options))]
}
