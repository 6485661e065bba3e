// On one machine, a filter of closed methods takes the ports at which applications expect a client's JSON-RPC API. The
// client gets other numbers, which only Trellis uses. In a cluster both have one number, at different addresses. Pure.

import type { RuleViolation } from '../../api/parsing/errors.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { clients } from '../../clients/families/presets.ts'
import type { Client } from '../../clients/presets/client.ts'
import { hasTlsRpc, rpcPortsOf } from '../../clients/presets/endpoints.ts'
import { clientOf } from '../expand.ts'
import type { ExpandedTestnet } from '../spec.ts'

type Ports = Readonly<Record<string, number>>
type PortsOf = (node: string) => Ports | undefined

/** The client's ports count down from this one. They are in the range that no client may use, below the relays. */
const LAST_HIDDEN_PORT = 17_498
const FILTER_OF = 'filter of '

/** Returns the names of the client's ports that have a filter on one machine. */
const filteredPortsOf = (client: Client | undefined): string[] =>
  client?.closedMethods?.length ? rpcPortsOf(client) : []

/** Returns a function like `portsOf`, in whose result the filters have taken the usual numbers. */
export function withFilterPorts({ nodes }: Pick<ExpandedTestnet, 'nodes'>, portsOf: PortsOf): PortsOf {
  const filtered = new Map(nodes.map(({ name, client }) => [name, filteredPortsOf(client?.client)]))
  return node => {
    const ports = portsOf(node)
    const changes = (filtered.get(node) ?? []).flatMap((name, index) => [
      [name, LAST_HIDDEN_PORT - index],
      [`${FILTER_OF}${name}`, ports?.[name]],
    ])
    return ports && { ...ports, ...Object.fromEntries(changes) }
  }
}

/** Returns the ports of the filters among those of a node, each under the name of the client's port behind it. */
export const filterPortsIn = (ports: Ports = {}): Ports =>
  Object.fromEntries(
    Object.entries(ports).flatMap(([name, port]) =>
      name.startsWith(FILTER_OF) ? [[name.slice(FILTER_OF.length), port]] : [],
    ),
  )

/** Returns the ports of a node as applications get them: each that has a filter is replaced with that. */
export const applicationPorts = (ports: Ports = {}): Ports => ({
  ...Object.fromEntries(Object.entries(ports).filter(([name]) => !name.startsWith(FILTER_OF))),
  ...filterPortsIn(ports),
})

/** Returns a violation if a client with closed methods has a TLS server of its own, whose key the filter lacks. */
export function checkFilters(
  { spec }: Pick<Testnet, 'spec'>,
  closedIn: (client: Client) => readonly string[] | undefined = client => client.closedMethods,
): RuleViolation[] {
  const index = spec.groups.findIndex(group => {
    const { client } = clientOf({ spec }, group) ?? {}
    const hasKey = client && client.name !== 'exec' && hasTlsRpc(clients[client.name])
    return client && closedIn(client)?.length && hasTlsRpc(client) && !hasKey
  })
  if (index < 0) return []
  const path = ['spec', 'groups', index, 'client', 'exec', 'closedMethods']
  const fix = "serve it without TLS, or remove your `closedMethods` and open the preset's with `openMethods: ['*']`"
  return [{ path, message: 'cannot filter an API that uses TLS', fix }]
}
