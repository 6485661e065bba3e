// Clients of other projects: how fast they heal beside our own stacks, and what their relays and their start cost.
import type { Bench, Row } from '../row.ts'
import { cosmosRows } from './cosmos.ts'
import { healRows } from './heal.ts'
import { relayRows } from './relay.ts'
import { startRows } from './start.ts'

export const clientsBench: Bench = async options => {
  const rows: Row[] = await healRows(options)
  for (const [name, measure] of Object.entries({ relay: relayRows, start: startRows }))
    if (options.only.test(name)) rows.push(...(await measure(options)))
  return [...rows, ...(await cosmosRows(options))]
}
