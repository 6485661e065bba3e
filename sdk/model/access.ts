// Describes what applications need to use a testnet. `up`, `nodes`, `env` and the library show it
// (docs/guides/applications.md).

import type { ChainAccess, Endpoints } from '../../api/access.ts'
import { isService, servesApplications } from '../../api/testnet/roles.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { listed } from '../../foundation/text/listed.ts'
import { chainAccess, type NodePorts, nodeEndpoints } from '../../testnet/network/endpoints.ts'
import type { NodeRow } from './node-rows.ts'
import type { WithNotes } from './with-notes.ts'

export interface TestnetAccess extends ChainAccess {
  /** A service's `outputs` are what its `prepare` command has produced. */
  readonly nodes: readonly (NodeRow & { readonly endpoints: Endpoints; readonly outputs?: ChainAccess['parameters'] })[]
}

export async function testnetAccess(
  testnet: Testnet,
  { value: rows, notes }: WithNotes<readonly NodeRow[]>,
  portsOf: (node: NodeRow) => NodePorts | Promise<NodePorts>,
): Promise<WithNotes<TestnetAccess>> {
  const nodes: TestnetAccess['nodes'][number][] = []
  for (const row of rows) nodes.push({ ...row, endpoints: nodeEndpoints(testnet, row, await portsOf(row)) })
  const reported = defaultNode({ nodes })?.parameters ?? rows.find(row => row.parameters)?.parameters ?? {}
  return {
    value: { ...(await chainAccess(testnet, reported)), nodes },
    notes: [...notes, ...closedPortNotes(rows)],
  }
}

/** Returns the result for a testnet whose document cannot be read. */
export const withoutAccess = (testnet: string, { value, notes }: WithNotes<readonly NodeRow[]>) => ({
  value: { testnet, chainId: '', parameters: {}, accounts: [], nodes: value.map(row => ({ ...row, endpoints: {} })) },
  notes,
})

/** Returns the node that applications use when they name none: the first that is ready. */
export function defaultNode({ nodes }: Pick<TestnetAccess, 'nodes'>): TestnetAccess['nodes'][number] | undefined {
  const ready = nodes.filter(node => node.state === 'ready' && !isService(node))
  return ready.find(servesApplications) ?? ready[0] ?? nodes[0]
}

function closedPortNotes(rows: readonly NodeRow[]): string[] {
  const closed = rows.flatMap(({ name, state, closedPorts = [] }) =>
    state === 'ready' ? closedPorts.map(port => ({ name, port })) : [],
  )
  return [...Map.groupBy(closed, ({ port }) => port)].map(
    ([port, nodes]) =>
      `nothing listens at the port \`${port}\` of ${listed(nodes.map(({ name }) => name))}, so its URL is left out; make the client listen at {host}:{port.${port}}`,
  )
}
