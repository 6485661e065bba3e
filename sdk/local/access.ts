import type { Testnet } from '../../api/testnet.ts'
import type { TestnetRecord } from '../../local/record.ts'
import { type TestnetAccess, testnetAccess } from '../model/access.ts'
import type { NodeRow } from '../model/node-rows.ts'
import type { WithNotes } from '../model/with-notes.ts'

/** Returns how programs on this machine use the testnet. */
export function localAccess(record: TestnetRecord, rows: WithNotes<NodeRow[]>): Promise<WithNotes<TestnetAccess>> {
  const addresses = new Map(record.nodes.map(({ name, address }) => [name, address]))
  return testnetAccess(record.testnet as Testnet, rows, ({ name }) => addresses.get(name)!)
}
