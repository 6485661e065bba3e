// The status of a testnet's nodes on this machine, as every command and the dashboard read it.
import { askNodes } from '../../local/ask-nodes.ts'
import type { TestnetRecord } from '../../local/record.ts'
import type { Observation } from '../../testnet/convergence.ts'

/** A node that cannot keep its data still reports why. */
export const observeNodes = (testnet: Pick<TestnetRecord, 'name' | 'nodes'>): Promise<Observation> =>
  askNodes(testnet, { states: ['ready', 'unable'] })
