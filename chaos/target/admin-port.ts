// Gives the runner access to the link rules, host faults and maintenance orders that a node stores itself, through the
// node's administration port.
import type { HostFault, HostFaultStatus } from '../../api/control/host-faults.ts'
import type { LinkRow } from '../../api/control/link.ts'
import type { MaintenanceOrders, NodeStore } from './node.ts'
import type { NodeClient } from './node-client.ts'

/** Returns the store of the node's link rules. */
export const adminLinks = (client: NodeClient): NodeStore<LinkRow> => ({
  put: (row, options) => client.putRow(row, options),
  // The node keeps an expired rule and its counters for a while.
  end: async (id, options) => (await client.deleteRow(id, options)) ?? (await client.row(id, options)),
  inForce: async options => (await client.faults(options)).map(({ id }) => id),
})

/** Returns the store of the node's host faults, which are those of its clock, CPU and disk. */
export const adminMachine = (client: NodeClient): NodeStore<HostFault, HostFaultStatus> => ({
  put: async (fault, options) => {
    await client.putHostFault(fault, options)
    const report = await client.machine(options).catch(() => undefined)
    return report?.faults.find(({ id }) => id === fault.id)
  },
  end: (id, options) => client.deleteHostFault(id, options),
  inForce: async options => (await client.machine(options)).faults.map(({ id }) => id),
})

export const adminMaintenance = (client: NodeClient): MaintenanceOrders => ({
  put: (order, options) => client.putMaintenance(order, options),
  report: (id, options) => client.maintenance(id, options),
  end: (id, options) => client.deleteMaintenance(id, options),
})
