// Orders for maintenance on this machine.
import type { MaintenanceOrders } from '../chaos/target/node.ts'
import { MaintenanceFile } from '../runtime/supervisor/maintenance-file.ts'
import { nodeDataFolder } from './state-folder.ts'

/** Writes the orders into the folder of the node. Without namespaces a node has no token, and any user could reach its port. */
export function ordersInFiles(folder: string, node: string): MaintenanceOrders {
  const file = new MaintenanceFile(nodeDataFolder(folder, node))
  return {
    put: async order => file.write({ order }),
    report: async id => file.reportOn(id),
    end: async id => file.remove(id),
  }
}
