import type { Testnet } from '../../api/testnet.ts'
import type { TestnetRecord } from '../../local/record.ts'
import { readSetupAccounts } from '../../local/setup.ts'
import { type TestnetAccess, testnetAccess } from '../model/access.ts'
import type { NodeRow } from '../model/node-rows.ts'
import type { WithNotes } from '../model/with-notes.ts'

/** Returns how programs on this machine use the testnet. */
export async function localAccess(
  folder: string,
  record: TestnetRecord,
  rows: WithNotes<NodeRow[]>,
): Promise<WithNotes<TestnetAccess>> {
  const addresses = new Map(record.nodes.map(({ name, address }) => [name, address]))
  const { value, notes } = await testnetAccess(record.testnet as Testnet, rows, ({ name }) => addresses.get(name)!)
  const accounts = readSetupAccounts(folder, record.nodes[0]!.name) ?? value.accounts
  return { value: { ...value, accounts }, notes }
}
