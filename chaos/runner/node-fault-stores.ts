// Rows, faults of machines and orders for maintenance, held by the nodes themselves, through their administration ports.
import { NodeClient, type NodeEndpoint } from '../target/node-client.ts'
import type { ChaosTarget } from '../target/target.ts'

export function nodeFaultStores(
  nodes: readonly NodeEndpoint[],
): Pick<ChaosTarget, 'links' | 'machines' | 'maintenance'> {
  const clients = new Map(nodes.map(node => [node.name, new NodeClient(node)]))
  const clientOf = (name: string): NodeClient => {
    const client = clients.get(name)
    if (!client) throw new Error('the address of the node is unknown')
    return client
  }
  return {
    links: {
      put: async (node, row, options) => await clientOf(node).putRow(row, options),
      end: async (node, id, options) => {
        const client = clientOf(node)
        // The node keeps a row that expired, with its counters, for a while.
        return (await client.deleteRow(id, options)) ?? (await client.row(id, options))
      },
      inForce: async (node, options) => (await clientOf(node).faults(options)).map(({ id }) => id),
    },
    maintenance: {
      put: async (node, order, options) => await clientOf(node).putMaintenance(order, options),
      report: async (node, id, options) => await clientOf(node).maintenance(id, options),
      end: async (node, id, options) => await clientOf(node).deleteMaintenance(id, options),
    },
    machines: {
      put: async (node, fault, options) => {
        const client = clientOf(node)
        await client.putHostFault(fault, options)
        const report = await client.machine(options).catch(() => undefined)
        return report?.faults.find(({ id }) => id === fault.id)
      },
      end: async (node, id, options) => await clientOf(node).deleteHostFault(id, options),
      inForce: async (node, options) => (await clientOf(node).machine(options)).faults.map(({ id }) => id),
    },
  }
}
