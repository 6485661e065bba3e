// Asks a testnet's pods for the endpoints and chain parameters that `trellis env` shows. The operator passes them to
// the pods of other testnets, and a runner passes them to the user's commands.

import pLimit from 'p-limit'
import type { ServedChain } from '../../../api/access.ts'
import { isService } from '../../../api/testnet/roles.ts'
import type { Testnet } from '../../../api/testnet/testnet.ts'
import { NodeClient, type NodeEndpoint } from '../../../chaos/target/node-client.ts'
import { endpointPorts } from '../../../clients/presets/endpoints.ts'
import { chainAccess, groupClient, nodeEndpoints } from '../../../testnet/network/endpoints.ts'
import type { ProcessSpec } from '../../../testnet/spec.ts'
import { nodeHost, ports } from '../../build/names.ts'

const MAX_CONCURRENT = 16

export type AskedProcess = Pick<ProcessSpec, 'name' | 'group' | 'role'> & Pick<NodeEndpoint, 'statusUrl'>

/**
 * Asks these nodes and services for what only they know. Returns the chain with URLs that name their pods, and lists in
 * `silent` those that did not answer.
 */
export async function readPodAccess(
  testnet: Testnet,
  namespace: string,
  asked: readonly AskedProcess[],
  signal: AbortSignal,
): Promise<ServedChain & { readonly silent: readonly string[] }> {
  const statuses = await pLimit(MAX_CONCURRENT).map(asked, each =>
    new NodeClient({ ...each, adminUrl: '' }).status({ signal }).catch(() => undefined),
  )
  const nodes = asked.map(({ name, group, role }, index) => {
    const { parameters, closedPorts } = statuses[index] ?? {}
    const client = groupClient(testnet, { group })
    const place = {
      host: nodeHost(testnet.metadata.name, name, namespace),
      http: ports.http,
      client: client && endpointPorts(client),
    }
    const endpoints = nodeEndpoints(testnet, { name, group, parameters, closedPorts }, place)
    return isService({ role }) ? { name, endpoints, outputs: parameters } : { name, endpoints, parameters }
  })
  const chain = await chainAccess(testnet, nodes.find(({ parameters }) => parameters)?.parameters ?? {})
  return { ...chain, nodes, silent: asked.flatMap(({ name }, index) => (statuses[index] ? [] : name)) }
}
