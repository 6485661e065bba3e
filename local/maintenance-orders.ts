// Orders for maintenance on this machine.
import type { MaintenanceOrders } from '../chaos/target/target.ts'
import { MaintenanceFile } from '../runtime/supervisor/maintenance-file.ts'
import { nodeDataFolder } from './state-folder.ts'

/** Writes the orders into the folders of the nodes. Without namespaces a node has no token, and any user could reach its port. */
export function ordersInFiles(folder: string): MaintenanceOrders {
  const fileOf = (node: string) => new MaintenanceFile(nodeDataFolder(folder, node))
  return {
    put: async (node, order) => fileOf(node).write({ order }),
    report: async (node, id) => fileOf(node).reportOn(id),
    end: async (node, id) => fileOf(node).remove(id),
  }
}
