// Finds the endpoints and accounts of a testnet on this machine.

import { isService } from '../../api/testnet/roles.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { required } from '../../foundation/required.ts'
import { readSetupAccounts } from '../../local/start/setup.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import { askNodes } from '../../local/supervisor/ask-nodes.ts'
import { type TestnetAccess, testnetAccess } from '../model/access.ts'
import type { NodeRow } from '../model/node-rows.ts'
import { nodeRows } from '../model/node-rows.ts'
import type { WithNotes } from '../model/with-notes.ts'

/** Returns how programs on this machine use the testnet. */
export async function localAccess(
  folder: string,
  record: TestnetRecord,
  rows: WithNotes<NodeRow[]>,
): Promise<WithNotes<TestnetAccess>> {
  const addresses = new Map(record.nodes.map(({ name, address }) => [name, address]))
  const { value, notes } = await testnetAccess(record.testnet as Testnet, rows, ({ name }) =>
    required(addresses.get(name), 'the address of', name),
  )
  const accounts = readSetupAccounts(folder, required(record.nodes[0], 'the first node').name) ?? value.accounts
  const ready = record.phase === 'running' ? (await askNodes(record, { among: isService })).nodes : undefined
  const nodes = value.nodes.map(node => {
    const outputs = ready?.get(node.name)?.parameters
    return outputs ? { ...node, outputs } : node
  })
  return { value: { ...value, accounts, nodes }, notes }
}

/** Returns the entry of a node that is known to be part of the testnet. */
export const nodeAccessOf = ({ nodes }: TestnetAccess, node: string): TestnetAccess['nodes'][number] =>
  required(
    nodes.find(({ name }) => name === node),
    'the node',
    node,
  )

/** Works like `localAccess`, and first asks the nodes for what only they know. */
export async function askAccess(folder: string, record: TestnetRecord): Promise<TestnetAccess> {
  const rows = nodeRows(record.nodes, (await askNodes(record)).nodes)
  return (await localAccess(folder, record, { value: rows, notes: [] })).value
}
